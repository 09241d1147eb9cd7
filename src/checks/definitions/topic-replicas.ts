// The part of `persisted-state-kept` for topic partitions that are not Raft groups, as in Apache Kafka.

import type {NodeId} from '../../base/ids.ts'
import {anomaly, type KnownAnomaly} from '../anomalies/index.ts'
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
): KnownAnomaly[] {
  const permissions = new Permissions(e, about)
  const between = {fromMs: before.copiedAtMs, toMs: after.copiedAtMs}
  return before.groups.flatMap(was => {
    const {group} = was
    const now = after.groups.find(g => g.group === group)
    const found = now && difference(was, now, {nodes: [before.node], atMs: after.copiedAtMs})
    if (
      !found ||
      isChangedByWorkload(group, e.topicOrders) ||
      permissions.withoutCopy(group, between).includes(before.node)
    )
      return []
    return permissions.whyCopiesAreGone(group, {...between, fromMs: 0}, Infinity) === undefined ? [found] : []
  })
}

function difference(
  was: GroupReading,
  now: GroupReading,
  where: {nodes: NodeId[]; atMs: number},
): KnownAnomaly | undefined {
  const {group} = was
  if (was.highWatermark === undefined || was.entries === 0) return undefined
  const committed = Math.min(was.highWatermark - 1, was.lastIndex)
  const end = Math.max(now.lastIndex + 1, now.lastSegmentOffset ?? 0)
  if (end <= committed) return anomaly('offsets-missing', where, {group, from: end, to: committed})
  if (!was.sums || !now.sums) return undefined
  const to = Math.min(committed, now.lastIndex)
  const from = Math.max(was.firstIndex, now.firstIndex)
  for (const offset of [from, ...[...was.terms, ...now.terms].map(t => t.from)].sort((x, y) => x - y))
    if (offset >= from && offset <= to && termAt(was, offset) !== termAt(now, offset))
      return anomaly('offset-replaced', where, {group, offset, epochs: [termAt(was, offset), termAt(now, offset)]})
  const [a, b] = [{...was.sums}, {...now.sums}]
  for (let offset = Math.max(a.from, b.from); offset <= to; offset++)
    if (a.crc32[offset - a.from] !== b.crc32[offset - b.from]) return anomaly('offset-replaced', where, {group, offset})
  return undefined
}
