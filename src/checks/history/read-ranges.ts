import type {Offset} from '../../base/ids.ts'
import {partitionPoint} from '../../base/lists.ts'
import type {Columns, PartitionColumns} from './columns.ts'

/**
 * Returns a function that says whether some read has covered an offset. A response holds every record from the
 * requested offset to the response's last record. For example, a read from 5 that returns 6 and 8 covers 5 to 8, and so
 * shows that 7 does not exist. A record at an offset that no read has covered may still exist.
 */
export function coveredByReads(p: PartitionColumns, c: Columns): (offset: Offset) => boolean {
  const ranges: Array<{from: Offset; to: Offset}> = []
  for (const at of p.reads) {
    const {from, records = []} = c.history[at]
    if (records.length > 0) ranges.push({from: from ?? records[0].offset, to: records[records.length - 1].offset})
  }
  ranges.sort((a, b) => a.from - b.from)
  const joined: typeof ranges = []
  for (const {from, to} of ranges) {
    const last = joined.at(-1)
    if (last && from <= last.to + 1) last.to = Math.max(last.to, to)
    else joined.push({from, to})
  }
  return offset => {
    const range = joined.at(partitionPoint(joined, ({to}) => to < offset))
    return range !== undefined && range.from <= offset
  }
}
