// The content of `msgs/index.db` (`_writeFullState` in filestore.go), which consists of varints.
import {CHECKSUM_BYTES} from './checksum.ts'

/** NATS writes it every two minutes and when it stops. */
export interface StoreIndex {
  first: number
  last: number
  /** The checksum of the last record at that time. */
  lastChecksum: bigint
  /** Empty for a version that is not known. */
  blocks: IndexedBlock[]
}

interface IndexedBlock {
  number: number
  /** Of the messages that are not deleted. */
  bytes: number
  messages: number
  first: number
  last: number
  lastTimeNs: number
}

const VERSION_MAX = 4
/** A set of deleted sequences has a header with its number of nodes at byte 2, and nodes of one size. */
const [SET_HEADER_BYTES, SET_NODE_BYTES] = [10, 266]

/** `body`: the file without its own checksum. Large numbers are rounded. */
export function decodeIndex(body: Buffer): StoreIndex {
  const version = body[1]
  let at = 2
  const unsigned = (): bigint => {
    let value = 0n
    for (let shift = 0n; at < body.length; shift += 7n) {
      value |= BigInt(body[at] & 0x7f) << shift
      if (body[at++] < 0x80) break
    }
    return value
  }
  const numbers = (count: number): number[] => Array.from({length: count}, () => Number(unsigned()))
  const signed = (): number => {
    const value = unsigned()
    return Number((value >> 1n) ^ -(value & 1n))
  }
  const [, , first] = numbers(3)
  const firstTimeNs = signed()
  const [last] = numbers(2)
  const index: StoreIndex = {first, last, lastChecksum: body.readBigUInt64LE(body.length - CHECKSUM_BYTES), blocks: []}
  if (version > VERSION_MAX) return index

  for (let [subjects] = numbers(1); subjects > 0 && at < body.length; subjects--) {
    const [length] = numbers(1)
    at += length
    const [total] = numbers(2)
    if (total > 1 || version >= 4) numbers(1)
  }
  for (let [count] = numbers(1); count > 0 && at < body.length; count--) {
    const [number, bytes, from, , to] = numbers(5)
    const lastTimeNs = firstTimeNs + signed()
    const [deleted] = numbers(Math.min(version, 3))
    if (deleted > 0 && at + SET_HEADER_BYTES <= body.length)
      at += SET_HEADER_BYTES + SET_NODE_BYTES * body.readUInt32LE(at + 2)
    index.blocks.push({
      number,
      bytes,
      messages: Math.max(0, to - from + 1 - deleted),
      first: from,
      last: to,
      lastTimeNs,
    })
  }
  // The number of the last block precedes the checksum.
  numbers(1)
  return at === body.length - CHECKSUM_BYTES ? index : {...index, blocks: []}
}
