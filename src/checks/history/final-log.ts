// What the final read of each partition returned, as the reference that its replicas are compared with.
import type {GroupName, Offset} from '../../base/ids.ts'
import type {Operation, ReplicaDifference} from '../evidence.ts'
import {promised} from './columns.ts'

export interface FinalLog {
  group: GroupName
  /** The number of the last operation of the final read. */
  operation: number
  /** The offsets to compare, without `end`. They include acknowledged records that the final read lacks. */
  from: Offset
  end: Offset
  records: ReadonlyMap<Offset, string>
  /** A replica may hold more than consumers get: aborted records, or values that it has not compacted yet. */
  kind: 'plain' | 'transactional' | 'compacted'
  /** The records that compaction may have removed from a replica. */
  superseded: ReadonlySet<Offset>
}

/** The partitions that have records and were read to their end. */
export function finalLogs(history: readonly Operation[]): FinalLog[] {
  const byGroup = new Map<GroupName, Operation[]>()
  for (const o of history) {
    const group = `${o.topic}/${o.partition}`
    if (!byGroup.get(group)?.push(o)) byGroup.set(group, [o])
  }
  return [...byGroup].flatMap(([group, operations]) => finalLog(group, operations) ?? [])
}

function finalLog(group: GroupName, operations: readonly Operation[]): FinalLog | undefined {
  const all = operations.filter(o => o.final && o.result === 'ok')
  const reads = all.slice(
    Math.max(
      0,
      all.findLastIndex(o => o.reassigned),
    ),
  )
  const last = reads.at(-1)
  if (last?.highWatermark === undefined || nextAfter(last) < last.highWatermark) return undefined
  if (last.topicMissing || last.unreadable) return undefined
  let from = reads[0].from ?? 0
  let end = nextAfter(last)
  for (const o of operations) {
    if (o.do === 'delete') from = Math.max(from, o.offset ?? 0)
    const isBeforeRead = (o.endedAtMs ?? Infinity) < last.invokedAtMs
    if (o.do === 'send' && promised(o) && isBeforeRead) end = Math.max(end, (o.offset ?? -1) + 1)
  }
  if (end <= from) return undefined
  const read = reads.flatMap(o => o.records ?? []).filter(({offset}) => offset >= from)
  const newest = new Map(read.map(record => [record.key, record]))
  // A tombstone has no value, and is itself removed after a while.
  const superseded = last.table ? read.filter(record => newest.get(record.key) !== record || !record.value) : []
  return {
    group,
    operation: last.number,
    from,
    end,
    records: new Map(read.map(({offset, value}) => [offset, value])),
    kind: last.table ? 'compacted' : last.lastStable === undefined ? 'plain' : 'transactional',
    superseded: new Set(superseded.map(({offset}) => offset)),
  }
}

function nextAfter({from = 0, next, records}: Operation): Offset {
  return next ?? (records?.at(-1)?.offset ?? from - 1) + 1
}

/** Where a replica differs from the final read, by offset. */
export function differencesFrom(log: FinalLog, replica: ReadonlyMap<Offset, string>): ReplicaDifference[] {
  const found: ReplicaDifference[] = []
  for (const [offset, final] of log.records) {
    const value = replica.get(offset)
    if (value !== final && (value !== undefined || !log.superseded.has(offset))) found.push({offset, value, final})
  }
  if (log.kind === 'plain')
    for (const [offset, value] of replica)
      if (offset >= log.from && offset < log.end && !log.records.has(offset)) found.push({offset, value})
  return found.sort((a, b) => a.offset - b.offset)
}

/** Does the replica only lack records after its last one? */
export function isBehind(differences: readonly ReplicaDifference[], replica: ReadonlyMap<Offset, string>): boolean {
  let last = -1
  for (const offset of replica.keys()) last = Math.max(last, offset)
  return differences.length > 0 && differences[0].offset > last
}
