import type {Offset} from '../../base/ids.ts'
import {partitionPoint} from '../../base/lists.ts'
import type {Operation} from '../evidence.ts'
import type {Anomalies} from './anomaly.ts'
import type {Columns, PartitionColumns} from './columns.ts'

/**
 * Checks DeleteRecords (KIP-107): the broker removes no more than was requested, and acknowledged deletions are
 * permanent.
 */
export function deletions(p: PartitionColumns, c: Columns, anomalies: Anomalies): void {
  if (p.deletes.length === 0) return
  const {history} = c
  const asked = p.deletes.map(at => history[at])
  const begun = steps(asked, d => d.invokedAtMs)
  const done = steps(
    asked.filter(d => d.result === 'ok'),
    d => d.endedAtMs,
  )
  /** The deletion that removed this offset before the operation began. */
  const took = (offset: Offset, {invokedAtMs}: Operation): Operation | undefined => {
    const last: Step | undefined = done[partitionPoint(done, ({atMs}) => atMs < invokedAtMs) - 1]
    return last && last.offset > offset ? last.by : undefined
  }

  for (const o of [...asked, ...p.lists.map(at => history[at])]) {
    const {logStart, endedAtMs = Infinity} = o
    if (logStart === undefined) continue
    const most = begun[partitionPoint(begun, ({atMs}) => atMs <= endedAtMs) - 1]?.offset ?? 0
    if (logStart > most)
      anomalies.add('deleted-too-much', () => ({
        key: p.key,
        offset: logStart,
        facts: {requested: most},
        operations: [o.number],
      }))
    const before = took(logStart, o)
    if (before)
      anomalies.add('deleted-read', () => ({
        key: p.key,
        offset: logStart,
        facts: {process: o.process, deletedBelow: before.offset},
        operations: [before.number, o.number],
      }))
  }
  for (const at of p.reads) {
    const o = history[at]
    const first = o.records?.[0]
    const before = first && took(first.offset, o)
    if (before)
      anomalies.add('deleted-read', () => ({
        key: p.key,
        value: first.value,
        offset: first.offset,
        facts: {process: o.process, deletedBelow: before.offset},
        operations: [before.number, o.number],
      }))
  }
}

/** From this time on, the deletion of everything below the offset was requested, or acknowledged. */
interface Step {
  atMs: number
  offset: Offset
  by: Operation
}

/** Returns the deletions in the order of time, without those that go no further than an earlier deletion. */
function steps(deletions: readonly Operation[], timeOf: (deletion: Operation) => number | undefined): Step[] {
  const all = deletions.flatMap(by => {
    const atMs = timeOf(by)
    return atMs === undefined || by.offset === undefined ? [] : {atMs, offset: by.offset, by}
  })
  const rising: Step[] = []
  for (const step of all.sort((a, b) => a.atMs - b.atMs))
    if (step.offset > (rising.at(-1)?.offset ?? 0)) rising.push(step)
  return rising
}
