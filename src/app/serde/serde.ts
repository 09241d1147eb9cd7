import {isUtf8} from 'node:buffer'
import {utf8} from '../../base/bytes.ts'
import {EXIT, messageOf} from '../../base/errors.ts'
import type {KafkaRecord} from '../../protocol/kafka/record-batch.ts'
import type {AppFunctions, AppInput} from '../config.ts'
import {type AppSpec, cannotTest} from '../spec.ts'
import {canonicalJson} from './json.ts'
import {TopicSchema} from './topic-schema.ts'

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
  readonly #schemas = new Map<string, TopicSchema>()
  readonly #functions: AppFunctions
  readonly #ignored: ReadonlySet<string>

  private constructor(functions: AppFunctions, ignore: readonly string[]) {
    this.#functions = functions
    this.#ignored = new Set(ignore)
  }

  static async load({schemas, registry, inputs, ignore}: SerdeSpec, functions: AppFunctions): Promise<Serde> {
    const serde = new Serde(functions, ignore)
    for (const one of schemas)
      try {
        serde.#schemas.set(one.topic, await TopicSchema.load(one, registry, inputs.includes(one.topic)))
      } catch (error) {
        throw cannotTest(`--schema ${one.file}: ${messageOf(error)}`, EXIT.usage)
      }
    return serde
  }

  encode({topic, key, value, headers}: AppInput): Content {
    try {
      const own = synchronous(this.#functions.encode?.({topic, key, value, headers}))
      const usual = (): Uint8Array | string => this.#schemas.get(topic)?.encode(value) ?? value
      return {
        key: bytesOf(own?.key === undefined ? key || null : own.key),
        value: bytesOf(own?.value === undefined ? usual() : own.value),
        headers: Object.entries(headers).map(([name, text]) => ({key: name, value: utf8(text)})),
      }
    } catch (error) {
      throw cannotTest(`the input "${value}" cannot be encoded: ${messageOf(error)}`, EXIT.usage)
    }
  }

  /** Fetches the schemas that `decode` needs for these records. */
  async prepare(topic: string, records: Iterable<Content>): Promise<void> {
    const known = this.#schemas.get(topic)
    if (known) for (const {value} of records) if (value) await known.fetchWriter(value)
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
      return canonicalJson(text, this.#ignored)
    } catch {
      return text
    }
  }

  #bySchema(topic: string, value: Buffer): unknown {
    const known = this.#schemas.get(topic)
    return known ? known.decode(value) : value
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
