import {createHash} from 'node:crypto'

export const CHECKSUM_BYTES = 8

export function checksumKey(name: string): Buffer {
  return createHash('sha256').update(name).digest()
}
