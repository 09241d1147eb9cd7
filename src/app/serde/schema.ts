/** A parsed schema file. It converts between JSON data and the bytes that follow Confluent's header. */
export interface Schema {
  type: 'AVRO' | 'PROTOBUF'
  encode(data: unknown): Uint8Array
  decode(bytes: Buffer): unknown
}

/** The field for bytes that the schema does not describe. Without it, different records would compare equal. */
export const UNKNOWN_FIELD = '@unknown'

export function isObject(data: unknown): data is Record<string, unknown> {
  return typeof data === 'object' && data !== null && !Array.isArray(data) && !(data instanceof Uint8Array)
}

/** Adds a field to decoded data, which need not be an object. */
export function withField(data: unknown, name: string, value: unknown): object {
  return {...(isObject(data) ? data : {value: data}), [name]: value}
}
