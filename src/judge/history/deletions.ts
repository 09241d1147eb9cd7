import type {Offset} from '../../base/ids.ts'
import type {Operation} from '../evidence.ts'
import type {Anomalies} from './anomaly.ts'
import type {Columns, PartitionColumns} from './columns.ts'

/**
 * Checks deletions that were asked for (DeleteRecords, KIP-107): no more than that is removed, and after the
 * acknowledgement it stays removed.
 */
export function deletions(p: PartitionColumns, c: Columns, anomalies: Anomalies): void {
  if (p.deletes.length === 0) return
  const {history} = c
  const asked = p.deletes.map(at => history[at])
  const done = asked
    .filter(o => o.result === 'ok' && o.endedAtMs !== undefined && o.offset !== undefined)
    .sort((a, b) => (a.endedAtMs as number) - (b.endedAtMs as number))
  /** The deletion that had taken this offset away before the operation began. */
  const took = (offset: Offset, {invokedAtMs}: Operation): Operation | undefined =>
    done.findLast(d => (d.endedAtMs as number) < invokedAtMs && (d.offset as number) > offset)

  for (const o of [...asked, ...p.lists.map(at => history[at])]) {
    const {logStart, endedAtMs = Infinity} = o
    if (logStart === undefined) continue
    const most = asked.reduce((high, d) => (d.invokedAtMs <= endedAtMs ? Math.max(high, d.offset ?? 0) : high), 0)
    if (logStart > most)
      anomalies.add('deleted-too-much', () => ({
        key: p.key,
        offset: logStart,
        text: `${p.key} was to lose what lies below ${most} at most, and begins at ${logStart}`,
        operations: [o.number],
      }))
    const before = took(logStart, o)
    if (before)
      anomalies.add('deleted-read', () => ({
        key: p.key,
        offset: logStart,
        text: `${o.process} was told that ${p.key} begins at ${logStart}, after everything below ${before.offset} had been deleted`,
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
        text: `${first.value} was read at ${p.key} offset ${first.offset}, after everything below ${before.offset} had been deleted`,
        operations: [before.number, o.number],
      }))
  }
}
