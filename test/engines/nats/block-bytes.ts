import {checksumKey} from '../../../src/engines/nats/disk/checksum.ts'
import {highwayHash} from '../../../src/engines/nats/disk/highway-hash.ts'

export const SKIPPED = 1n << 63n
export const TOMBSTONE = 1n << 62n

export interface Message {
  sequence: bigint
  subject?: string
  headers?: string
  payload?: Buffer
}

export function littleEndian(value: number | bigint, bytes = 8): Buffer {
  return Buffer.from(BigUint64Array.of(BigInt(value)).buffer).subarray(0, bytes)
}

/** The content of the file `msgs/NUMBER.blk` of the stream or Raft group `name`. */
export function blockBytes(name: string, number: number, messages: readonly Message[]): Buffer {
  const key = checksumKey(`${name}-${number}`)
  const records = messages.flatMap(({sequence, subject = '', headers = '', payload = Buffer.alloc(0)}) => {
    const [head, body] = [Buffer.concat([littleEndian(sequence), littleEndian(0)]), [Buffer.from(headers), payload]]
    const checksum = highwayHash(key, Buffer.concat([head, Buffer.from(subject), ...body]))
    const names = [littleEndian(subject.length, 2), Buffer.from(subject), littleEndian(headers.length, headers ? 4 : 0)]
    const record = Buffer.concat([head, ...names, ...body, littleEndian(checksum)])
    return [littleEndian(4 + record.length + (headers ? 2 ** 31 : 0), 4), record]
  })
  return Buffer.concat(records)
}
