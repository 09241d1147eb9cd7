// The content of `msgs/index.db` (`_writeFullState` in filestore.go), which consists of varints.

import {CHECKSUM_BYTES} from './checksum.ts'
import {VarintReader} from './varints.ts'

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
  const reader = new VarintReader(body, 2)
  const [, , first] = reader.unsigned(3)
  const firstTimeNs = reader.signed()
  const [last] = reader.unsigned(2)
  const index: StoreIndex = {first, last, lastChecksum: body.readBigUInt64LE(body.length - CHECKSUM_BYTES), blocks: []}
  if (version > VERSION_MAX) return index

  for (let [subjects] = reader.unsigned(1); subjects > 0 && reader.hasMore; subjects--) {
    const [length] = reader.unsigned(1)
    reader.at += length
    const [total] = reader.unsigned(2)
    if (total > 1 || version >= 4) reader.unsigned(1)
  }
  for (let [count] = reader.unsigned(1); count > 0 && reader.hasMore; count--) {
    const [number, bytes, from, , to] = reader.unsigned(5)
    const lastTimeNs = firstTimeNs + reader.signed()
    const [deleted] = reader.unsigned(Math.min(version, 3))
    if (deleted > 0 && reader.at + SET_HEADER_BYTES <= body.length)
      reader.at += SET_HEADER_BYTES + SET_NODE_BYTES * body.readUInt32LE(reader.at + 2)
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
  reader.unsigned(1)
  return reader.at === body.length - CHECKSUM_BYTES ? index : {...index, blocks: []}
}
