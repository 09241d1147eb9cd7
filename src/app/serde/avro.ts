import type {Schema} from './schema.ts'

export async function avroSchema(text: string): Promise<Schema> {
  const {default: avro} = await import('avsc')
  const definition = JSON.parse(text)
  const type = avro.Type.forSchema(definition)
  return {
    type: 'AVRO',
    encode(data) {
      try {
        // Cloning fills in the defaults, and converts strings for fields of type bytes.
        return type.toBuffer(type.clone(data, {coerceBuffers: true, wrapUnions: true}))
      } catch {
        // Avro's own JSON encoding names the branch of each union.
        return type.toBuffer(type.fromString(JSON.stringify(data)))
      }
    },
    decode: bytes => type.fromBuffer(bytes),
  }
}
