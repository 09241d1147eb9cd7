import type {Offset} from '../../base/ids.ts'
import {partitionPoint} from '../../base/lists.ts'
import type {Columns, PartitionColumns} from './columns.ts'

/**
 * Has a read covered this offset? A response holds every record from the requested offset to its last record. A record
 * at an offset that no read covered may exist.
 */
export function passedIn(p: PartitionColumns, c: Columns): (offset: Offset) => boolean {
  const stretches: Array<{from: Offset; to: Offset}> = []
  for (const at of p.reads) {
    const {from, records = []} = c.history[at]
    if (records.length > 0) stretches.push({from: from ?? records[0].offset, to: records[records.length - 1].offset})
  }
  stretches.sort((a, b) => a.from - b.from)
  const joined: typeof stretches = []
  for (const {from, to} of stretches) {
    const last = joined.at(-1)
    if (last && from <= last.to + 1) last.to = Math.max(last.to, to)
    else joined.push({from, to})
  }
  return offset => {
    const stretch = joined.at(partitionPoint(joined, ({to}) => to < offset))
    return stretch !== undefined && stretch.from <= offset
  }
}
