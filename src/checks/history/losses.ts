// Measures which records are lost. Nothing here depends on the engine, the faults or the `acks` of a write.
import type {Offset} from '../../base/ids.ts'
import type {Operation} from '../evidence.ts'
import type {Anomalies} from './anomaly.ts'
import {type Columns, eachShown, isAcknowledged, type PartitionColumns} from './columns.ts'
import type {Compared} from './compared.ts'
import {type Drain, isLate} from './drain.ts'
import {coveredByReads} from './read-ranges.ts'

/** Says, by a value's id, which reads of any partition have returned the value. */
export interface Found {
  byAnyRead(id: number): boolean
  byFinalRead(id: number): boolean
  lastSeenMs(id: number): number
}

/**
 * Finds acknowledged records that the final read lacks, whether or not a consumer saw them earlier. Returns how many
 * acknowledged records no final read covers.
 */
export function lostWrites(
  p: PartitionColumns,
  c: Columns,
  drain: Drain,
  found: Found,
  anomalies: Anomalies,
  compared: Compared,
): number {
  let highest = -1
  let unread = 0
  let isCovered: ((offset: Offset) => boolean) | undefined
  const goneAt = goneAtIn(p, c)
  for (const at of p.reads) for (const {offset} of c.history[at].records ?? []) if (offset > highest) highest = offset
  for (const at of p.sends) {
    const o = c.history[at]
    const {offset, value} = o
    if (!isAcknowledged(o) || value === undefined) continue
    const id = c.ids.get(value) as number
    if (offset !== undefined && offset < p.deletedTo) continue
    if (found.byFinalRead(id)) {
      compared.writes++
      continue
    }
    const wasRead = found.byAnyRead(id)
    if (!drain.complete || isLate(o, c, drain)) {
      if (wasRead && drain.complete) continue
      isCovered ??= coveredByReads(p, c)
      if (wasRead || offset === undefined || !isCovered(offset)) {
        unread++
        continue
      }
    }
    compared.writes++
    const isBelowRead = offset !== undefined && offset <= highest
    const final: Partial<Operation> = c.history[drain.last] ?? {}
    const {topicMissing, unreadable} = final
    const isUnreadable = unreadable !== undefined
    anomalies.add(isBelowRead ? 'lost-write' : 'unseen', () => ({
      key: p.key,
      value,
      offset,
      facts: {wasRead, highestRead: isBelowRead ? highest : undefined, topicMissing, unreadable},
      operations: [o.number],
      lost: {
        acknowledged: true,
        wasRead,
        topicMissing,
        isUnreadable,
        lastSeenMs: found.lastSeenMs(id),
        goneAtMs: goneAt(o, offset, value, drain),
      },
    }))
  }
  return unread
}

/** Finds records that a consumer saw and that the final read does not find at that offset. Each counts once. */
export function vanished(
  p: PartitionColumns,
  c: Columns,
  drain: Drain,
  found: Found,
  anomalies: Anomalies,
  compared: Compared,
): void {
  const reported = new Set<number>()
  const goneAt = goneAtIn(p, c)
  for (const at of p.reads) {
    const o = c.history[at]
    if (o.final && at >= drain.first) continue
    for (const {offset, value} of o.records ?? []) {
      const id = c.ids.get(value) as number
      const there = drain.valueAt[p.slotOf(offset)]
      if ((there < 0 && offset < p.deletedTo) || (offset >= drain.end && isLate(o, c, drain))) continue
      compared.earlierReads++
      if (there === id || reported.has(id)) continue
      reported.add(id)
      const send: Operation | undefined = c.history[c.sentBy[id]]
      const acknowledged = send !== undefined && isAcknowledged(send)
      const {topicMissing, unreadable} = c.history[drain.last]
      const isUnreadable = unreadable !== undefined
      anomalies.add('vanished', () => ({
        key: p.key,
        value,
        offset,
        facts: {
          instead: there >= 0 ? c.values[there] : undefined,
          isLost: !found.byFinalRead(id),
          wasAcknowledged: acknowledged,
          topicMissing,
          unreadable,
        },
        operations: [...(acknowledged ? [send.number] : []), o.number, c.history[drain.first].number],
        lost: found.byFinalRead(id)
          ? undefined
          : {
              acknowledged,
              wasRead: true,
              topicMissing,
              isUnreadable,
              lastSeenMs: found.lastSeenMs(id),
              goneAtMs: goneAt(o, offset, value, drain),
            },
      }))
    }
  }
}

type GoneAt = (seenBy: Operation, offset: Offset | undefined, value: string, drain: Drain) => number

/**
 * Returns a function that gives the time at which a record was first known to be gone: when its offset held another
 * value, or else at the final read. A fault after that time cannot explain the loss.
 */
function goneAtIn(p: PartitionColumns, c: Columns): GoneAt {
  const others = new Map<Offset, Array<{value: string; atMs: number}>>()
  let isIndexed = false
  return (seenBy, offset, value, drain) => {
    if (!isIndexed)
      eachShown(p, c.history, (at, shown, place) => {
        if (c.values[p.valueAt[p.slotOf(at)]] === shown) return
        others.set(at, [...(others.get(at) ?? []), {value: shown, atMs: c.history[place].endedAtMs ?? Infinity}])
      })
    isIndexed = true
    const later = (others.get(offset ?? -1) ?? []).filter(o => o.value !== value && o.atMs > (seenBy.endedAtMs ?? 0))
    const finalMs = drain.complete ? c.history[drain.last].endedAtMs : undefined
    return Math.min(finalMs ?? Infinity, ...later.map(o => o.atMs))
  }
}
