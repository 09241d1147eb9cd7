import type {Offset} from '../../base/ids.ts'
import type {Operation} from '../evidence.ts'
import type {Columns, PartitionColumns} from './columns.ts'

/**
 * The final reads of a partition. Together, the reads must cover every offset from their first one to the high
 * watermark.
 */
export interface Drain {
  /** For each slot, the id of the value that the final reads returned at that offset, or -1 if they returned none. */
  valueAt: Int32Array
  complete: boolean
  /** The high watermark that was reached. */
  end: Offset
  /** Index of the first final read; -1 if there was none. */
  first: number
  last: number
}

export function finalDrain(p: PartitionColumns, c: Columns): Drain {
  const drain: Drain = {valueAt: new Int32Array(p.slots).fill(-1), complete: false, end: 0, first: -1, last: -1}
  let next: Offset | undefined
  for (const at of p.reads) {
    const o = c.history[at]
    if (!o.final) continue
    if (o.result !== 'ok') {
      // A new pass has begun, so an earlier pass no longer shows what the partition holds.
      if (o.reassigned) drain.complete = false
      continue
    }
    if (o.reassigned) {
      // The partition is read from its start again, and the newest pass counts.
      Object.assign(drain, {valueAt: drain.valueAt.fill(-1), end: 0, first: -1})
      next = undefined
    }
    if (next !== undefined && o.from !== undefined && o.from !== next) return {...drain, complete: false}
    if (drain.first < 0) drain.first = at
    drain.last = at
    next = o.from ?? next ?? 0
    for (const {offset, value} of o.records ?? []) {
      drain.valueAt[p.slotOf(offset)] = c.ids.get(value) as number
      next = offset + 1
    }
    next = o.next ?? next
    drain.end = Math.max(drain.end, o.highWatermark ?? 0)
    drain.complete = o.highWatermark !== undefined && next >= o.highWatermark
  }
  return drain
}

/**
 * Says whether an operation completed after the last final read began. The final read need not show such an operation,
 * because a write may be acknowledged long after the lab has stopped waiting for the client.
 */
export function isLate(o: Operation, c: Columns, {complete, last}: Drain): boolean {
  return complete && (o.endedAtMs ?? Number.POSITIVE_INFINITY) > c.history[last].invokedAtMs
}

/** Did the final read find this send's record at the offset that was acknowledged? */
export function survived({offset, value}: Operation, p: PartitionColumns, c: Columns, drain: Drain): boolean {
  return offset !== undefined && value !== undefined && c.values[drain.valueAt[p.slotOf(offset)]] === value
}
