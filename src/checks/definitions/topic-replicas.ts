// The part of `persisted-state-kept` for topic partitions that are not Raft groups, as in Apache Kafka.

import type {About, DiskReading, Evidence, GroupReading} from '../evidence.ts'
import {Permissions} from '../promise/permissions.ts'
import {isChangedByWorkload} from '../topic-orders.ts'
import {termAt} from './disk.ts'

/**
 * What a replica held below its checkpointed high watermark and has lost or replaced since. Retention and compaction
 * remove old records, so only the end of the log and the offsets that both copies hold are compared.
 */
export function committedRecordsGone(
  before: DiskReading,
  after: DiskReading,
  e: Evidence,
  about: About,
): Array<{group: string; words: string}> {
  const permissions = new Permissions(e, about)
  const between = {fromMs: before.copiedAtMs, toMs: after.copiedAtMs}
  return before.groups.flatMap(was => {
    const {group} = was
    const now = after.groups.find(g => g.group === group)
    const words = now && difference(was, now)
    if (
      !words ||
      isChangedByWorkload(group, e.topicOrders) ||
      permissions.withoutCopy(group, between).includes(before.node)
    )
      return []
    return permissions.whyCopiesAreGone(group, {...between, fromMs: 0}, Infinity) === undefined ? [{group, words}] : []
  })
}

function difference(was: GroupReading, now: GroupReading): string | undefined {
  if (was.highWatermark === undefined || was.entries === 0) return undefined
  const committed = Math.min(was.highWatermark - 1, was.lastIndex)
  const end = Math.max(now.lastIndex + 1, now.lastSegmentOffset ?? 0)
  if (end <= committed) return `offsets ${end} to ${committed} were committed, but are missing`
  if (!was.sums || !now.sums) return undefined
  const to = Math.min(committed, now.lastIndex)
  const from = Math.max(was.firstIndex, now.firstIndex)
  for (const offset of [from, ...[...was.terms, ...now.terms].map(t => t.from)].sort((x, y) => x - y))
    if (offset >= from && offset <= to && termAt(was, offset) !== termAt(now, offset))
      return `committed offset ${offset} changed from leader epoch ${termAt(was, offset)} to ${termAt(now, offset)}`
  const [a, b] = [{...was.sums}, {...now.sums}]
  for (let offset = Math.max(a.from, b.from); offset <= to; offset++)
    if (a.crc32[offset - a.from] !== b.crc32[offset - b.from])
      return `the contents of committed offset ${offset} changed`
  return undefined
}
