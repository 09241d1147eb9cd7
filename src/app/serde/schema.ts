/** A parsed schema file. It converts between JSON data and the bytes that follow Confluent's header. */
export interface Schema {
  type: 'AVRO' | 'PROTOBUF'
  encode(data: unknown): Uint8Array
  decode(bytes: Buffer): unknown
}
