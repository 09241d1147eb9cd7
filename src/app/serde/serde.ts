import {isUtf8} from 'node:buffer'
import {readFileSync} from 'node:fs'
import {utf8} from '../../base/bytes.ts'
import {EXIT, messageOf} from '../../base/errors.ts'
import {savedText} from '../../base/saved-text.ts'
import type {KafkaRecord} from '../../formats/record-batch.ts'
import type {AppFunctions, AppInput} from '../config.ts'
import {type AppSpec, cannotTest} from '../spec.ts'
import {avroSchema} from './avro.ts'
import {protobufSchema} from './protobuf.ts'
import {registeredId} from './registry.ts'
import type {Schema} from './schema.ts'

/** Confluent's header: a zero byte, then the schema id as a big-endian int32. */
const HEADER_BYTES = 5

export type Content = Pick<KafkaRecord, 'key' | 'value' | 'headers'>

export interface Decoded {
  key?: string
  /** For comparisons: JSON has sorted fields, and lacks the ignored ones. */
  value?: string
  /** Key, value and headers, to be searched for ids. */
  searchable: string
}

type SerdeSpec = Pick<AppSpec, 'schemas' | 'registry' | 'inputs' | 'ignore'>

/** Serializes inputs and deserializes outputs: with the user's functions, with a schema, or as UTF-8. */
export class Serde {
  readonly #schemas = new Map<string, {schema: Schema; header: Buffer}>()
  readonly #functions: AppFunctions
  readonly #ignored: ReadonlySet<string>

  private constructor(functions: AppFunctions, ignore: readonly string[]) {
    this.#functions = functions
    this.#ignored = new Set(ignore)
  }

  static async load({schemas, registry, inputs, ignore}: SerdeSpec, functions: AppFunctions): Promise<Serde> {
    const serde = new Serde(functions, ignore)
    for (const {topic, file, message, id} of schemas)
      try {
        const text = savedText(readFileSync(file))
        const isFramed = id !== undefined || registry !== undefined
        const schema = await (file.endsWith('.proto') ? protobufSchema(file, message, isFramed) : avroSchema(text))
        const header = Buffer.alloc(isFramed ? HEADER_BYTES : 0)
        if (id !== undefined) header.writeInt32BE(id, 1)
        else if (registry !== undefined && inputs.includes(topic))
          header.writeInt32BE(await registeredId(registry, topic, schema.type, text), 1)
        serde.#schemas.set(topic, {schema, header})
      } catch (error) {
        throw cannotTest(`--schema ${file}: ${messageOf(error)}`, EXIT.usage)
      }
    return serde
  }

  encode({topic, key, value, headers}: AppInput): Content {
    try {
      const own = synchronous(this.#functions.encode?.({topic, key, value, headers}))
      const known = this.#schemas.get(topic)
      const usual = (): Uint8Array | string =>
        known ? Buffer.concat([known.header, known.schema.encode(JSON.parse(value))]) : value
      return {
        key: bytesOf(own?.key === undefined ? key || null : own.key),
        value: bytesOf(own?.value === undefined ? usual() : own.value),
        headers: Object.entries(headers).map(([name, text]) => ({key: name, value: utf8(text)})),
      }
    } catch (error) {
      throw cannotTest(`the input "${value}" cannot be encoded: ${messageOf(error)}`, EXIT.usage)
    }
  }

  decode(topic: string, record: Content): Decoded {
    const [key, value] = [record.key, record.value].map(bytes => bytes && Buffer.from(bytes))
    try {
      const own = synchronous(this.#functions.decode?.({topic, key, value}))
      const parts = [own?.key ?? key, own?.value ?? (value && this.#bySchema(topic, value))]
      const searchable = [...parts, ...record.headers.map(h => h.value)]
        .map(part => (part instanceof Uint8Array ? Buffer.from(part).toString('latin1') : textOf(part)))
        .join('\n')
      const [keyText, valueText] = parts.map(textOf)
      return {key: keyText, value: valueText && this.comparable(valueText), searchable}
    } catch (error) {
      throw cannotTest(`a record of ${topic} cannot be decoded: ${messageOf(error)}`, EXIT.usage)
    }
  }

  /** Sorts the fields of JSON and removes the ignored ones, at any depth. Other text is returned as it is. */
  comparable(text: string): string {
    if (!/^\s*[[{]/.test(text)) return text
    try {
      return JSON.stringify(JSON.parse(text), (_, part: unknown) => {
        if (typeof part !== 'object' || part === null || Array.isArray(part)) return part
        const kept = Object.entries(part).filter(([name]) => !this.#ignored.has(name))
        return Object.fromEntries(kept.sort(([a], [b]) => (a < b ? -1 : 1)))
      })
    } catch {
      return text
    }
  }

  #bySchema(topic: string, value: Buffer): unknown {
    const known = this.#schemas.get(topic)
    if (!known) return value
    if (known.header.length > 0 && value[0] !== 0) throw new Error("it does not start with Confluent's magic byte")
    return known.schema.decode(value.subarray(known.header.length))
  }
}

function synchronous<T extends object | undefined>(result: T): T {
  if (result === undefined || (typeof result === 'object' && ('key' in result || 'value' in result))) return result
  if (result instanceof Promise) result.catch(() => undefined)
  throw new Error('the function in the config file must return {key, value} or undefined, and cannot be async')
}

function bytesOf(part: Uint8Array | string | null): Uint8Array | undefined {
  if (part === null || part instanceof Uint8Array) return part ?? undefined
  if (typeof part === 'string') return utf8(part)
  throw new Error('a key or value must be a string, bytes or null')
}

/** Binary data is shown in hex. */
function textOf(part: unknown): string | undefined {
  if (part === undefined || typeof part === 'string') return part
  if (typeof part === 'bigint') return String(part)
  if (!(part instanceof Uint8Array))
    return JSON.stringify(part, (_, v: unknown) => (typeof v === 'bigint' ? String(v) : v))
  const bytes = Buffer.from(part)
  return isUtf8(bytes) && !bytes.includes(0) ? bytes.toString() : `0x${bytes.toString('hex')}`
}
