import type {Index, Offset} from '../../base/ids.ts'
import {ProtobufReader, ProtobufWriter} from '../protobuf.ts'

/** The leader's command to compact a partition's log up to an index. */
export interface CompactionOrder {
  /** The last entry that is compacted, and the offset after its records. */
  index: Index
  offset: Offset
  /** Tombstones below this offset are removed. */
  tombstonesBelow: Offset
  /** The time of the leader's decision. */
  atMs: number
}

/** The data of a compaction entry: {1 index, 2 offset, 3 tombstones below, 4 at ms}. */
export function encodeCompactionOrder(order: CompactionOrder): Uint8Array {
  const w = new ProtobufWriter(32)
  w.numberField(1, order.index)
  w.numberField(2, order.offset)
  w.numberField(3, order.tombstonesBelow)
  w.numberField(4, order.atMs)
  return w.finish()
}

/** Throws ProtobufError when the bytes are not such data. */
export function decodeCompactionOrder(bytes: Uint8Array): CompactionOrder {
  const r = new ProtobufReader(bytes)
  const order = {index: 0, offset: 0, tombstonesBelow: 0, atMs: 0}
  while (r.next()) {
    if (r.field === 1) order.index = r.number()
    else if (r.field === 2) order.offset = r.number()
    else if (r.field === 3) order.tombstonesBelow = r.number()
    else if (r.field === 4) order.atMs = r.number()
    else r.skip()
  }
  return order
}
