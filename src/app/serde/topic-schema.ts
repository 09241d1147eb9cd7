import {readFileSync} from 'node:fs'
import {viewOf} from '../../base/bytes.ts'
import {messageOf} from '../../base/errors.ts'
import {savedText} from '../../base/saved-text.ts'
import type {SchemaSpec} from '../spec.ts'
import {avroSchema} from './avro.ts'
import {parseWithLongs} from './json.ts'
import {protobufSchema} from './protobuf.ts'
import {registeredId, registeredSchema} from './registry.ts'
import {type Schema, withField} from './schema.ts'

/** Confluent's header: a zero byte, then the schema id as a big-endian int32. */
const HEADER_BYTES = 5

/** The values of one topic: their schema, with or without Confluent's header. */
export class TopicSchema {
  readonly #schema: Schema
  readonly #header: Buffer
  readonly #registry: string | undefined
  /** By schema id: the schemas that records were written with, or why the registry did not provide one. */
  readonly #writers = new Map<number, {schema?: Schema; problem?: string}>()
  #firstId: number | undefined

  private constructor(schema: Schema, header: Buffer, registry: string | undefined) {
    this.#schema = schema
    this.#header = header
    this.#registry = registry
  }

  static async load(
    {topic, file, message, id}: SchemaSpec,
    registry: string | undefined,
    isInput: boolean,
  ): Promise<TopicSchema> {
    const text = savedText(readFileSync(file), file)
    const isFramed = id !== undefined || registry !== undefined
    const schema = await (file.endsWith('.proto')
      ? protobufSchema(file, message, isFramed)
      : avroSchema(text, isFramed))
    const header = Buffer.alloc(isFramed ? HEADER_BYTES : 0)
    if (id !== undefined) header.writeInt32BE(id, 1)
    else if (registry !== undefined && isInput)
      header.writeInt32BE(await registeredId(registry, topic, schema.type, text), 1)
    return new TopicSchema(schema, header, registry)
  }

  encode(json: string): Buffer {
    return Buffer.concat([this.#header, this.#schema.encode(parseTemplate(json))])
  }

  /** Avro data has no field tags, so it needs the schema that it was written with. */
  async fetchWriter(value: Uint8Array): Promise<void> {
    const id = schemaIdOf(value)
    if (id === undefined || this.#registry === undefined || this.#schema.type !== 'AVRO' || this.#writers.has(id))
      return
    try {
      this.#writers.set(id, {schema: await avroSchema(await registeredSchema(this.#registry, id), true)})
    } catch (error) {
      this.#writers.set(id, {problem: messageOf(error)})
    }
  }

  decode(value: Buffer): unknown {
    if (this.#header.length === 0) return this.#schema.decode(value)
    const id = schemaIdOf(value)
    if (id === undefined) throw new Error("it does not start with Confluent's magic byte")
    this.#firstId ??= id
    const {schema = this.#schema, problem = 'is that the one in --schema?'} = this.#writers.get(id) ?? {}
    try {
      const data = schema.decode(value.subarray(HEADER_BYTES))
      // Records of two types may have the same fields.
      return id === this.#firstId ? data : withField(data, '@schemaId', id)
    } catch (error) {
      throw new Error(`${messageOf(error)}. It was written with schema ${id}; ${problem}`)
    }
  }
}

function schemaIdOf(value: Uint8Array): number | undefined {
  return value.length >= HEADER_BYTES && value[0] === 0 ? viewOf(value).getInt32(1) : undefined
}

function parseTemplate(json: string): unknown {
  try {
    return parseWithLongs(json)
  } catch (error) {
    throw new Error(`with --schema, the template of --value must be JSON (${messageOf(error)})`)
  }
}
