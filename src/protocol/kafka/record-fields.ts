import {WireReader} from './wire.ts'

/** Reads fields for display: UUIDs in Kafka's notation (base64url), and 64-bit integers without rounding. */
export class FieldReader extends WireReader {
  override uuid(): string {
    return Buffer.from(super.uuid(), 'hex').toString('base64url')
  }

  override noUuid(): string {
    return Buffer.alloc(16).toString('base64url')
  }

  /** A value beyond 2^53, such as a hash, is returned as a decimal string. */
  override int64(): number {
    const high = this.int32()
    const low = this.uint32()
    const value = high * 2 ** 32 + low
    return Number.isSafeInteger(value) ? value : (String((BigInt(high) << 32n) + BigInt(low)) as unknown as number)
  }
}

/** JSON with byte arrays in base64, as kafka-dump-log prints them. */
export function fieldsJson(fields: object): string {
  return JSON.stringify(fields, function (this: Record<string, unknown>, key: string, value: unknown) {
    // `value` has already been through Buffer's toJSON.
    const original = this[key]
    return original instanceof Uint8Array ? Buffer.from(original).toString('base64') : value
  })
}
