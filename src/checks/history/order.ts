import type {Anomalies} from './anomaly.ts'
import {type Columns, isAcknowledged, type PartitionColumns, promised} from './columns.ts'
import type {Compared} from './compared.ts'
import {type Drain, survived} from './drain.ts'

/** All client libraries name the error like this. */
const OUT_OF_ORDER = 'OUT_OF_ORDER_SEQUENCE_NUMBER'

/**
 * Finds batches that the broker has rejected as out of order. An idempotent producer numbers its batches, and waits for
 * each response. So every batch is either a retry or the next in sequence, and the broker must accept it (KIP-98).
 */
export function refusedRetries(p: PartitionColumns, c: Columns, drain: Drain, anomalies: Anomalies): void {
  /** The last acknowledged send of each process. A broker that rejects the next batch has forgotten this send. */
  const acknowledged = new Map<string, number>()
  for (const at of p.sends) {
    const {acks, error, idempotent, number, process, result, value} = c.history[at]
    if (!idempotent || acks !== -1) continue
    if (result === 'ok') acknowledged.set(process, at)
    if (error !== OUT_OF_ORDER) continue
    const before = acknowledged.get(process)
    anomalies.add('retry-refused', () => ({
      key: p.key,
      value,
      facts: {process},
      operations: before === undefined ? [number] : [c.history[before].number, number],
      isWithoutLoss: before !== undefined && survived(c.history[before], p, c, drain),
    }))
  }
}

/** Within one process, a later send must not get a lower offset. A lost acks=1 record has no place in the order. */
export function sendOrder(
  p: PartitionColumns,
  c: Columns,
  drain: Drain,
  anomalies: Anomalies,
  compared: Compared,
): void {
  const last = new Map<string, number>()
  for (const at of p.sends) {
    const o = c.history[at]
    if (!isAcknowledged(o) || o.offset === undefined || !(promised(o) || survived(o, p, c, drain))) continue
    const place = last.get(o.process)
    const before = place === undefined ? undefined : c.history[place]
    // The sends of a transaction are recorded as ending together, but each send waits for the response to the previous
    // send.
    const follows =
      (before?.endedAtMs ?? 0) <= o.invokedAtMs || (o.transaction && o.transaction === before?.transaction)
    if (before && follows) compared.sendPairs++
    if (before?.offset !== undefined && o.offset <= before.offset && follows)
      anomalies.add('nonmonotonic-send', () => ({
        key: p.key,
        value: o.value,
        offset: o.offset,
        facts: {process: o.process, earlier: {value: before.value, offset: before.offset}},
        operations: [before.number, o.number],
        inFinalLog: survived(before, p, c, drain) && survived(o, p, c, drain),
        isWithoutLoss: survived(before, p, c, drain),
      }))
    last.set(o.process, at)
  }
}

/**
 * Checks that a process reads a partition in order, so that each record is the next one that exists. A member of a
 * group may jump between two polls, because partitions move between members. Within a poll, no reader may jump.
 */
export function pollOrder(p: PartitionColumns, c: Columns, anomalies: Anomalies, compared: Compared): void {
  const last = new Map<string, {rank: number; slot: number; at: number}>()
  const gone = rankBelow(p, p.deletedTo)
  for (const at of p.reads) {
    const o = c.history[at]
    if (!o.records) continue
    let before = o.reassigned ? undefined : last.get(o.process)
    for (const {offset} of o.records) {
      const slot = p.slotOf(offset)
      const rank = p.rank[slot]
      const within = before?.at === at
      // Deleted records may be skipped.
      const jumped = before && rank > before.rank && rank <= gone
      const mustFollow = !jumped && (within || o.group === undefined)
      if (before && mustFollow) compared.readPairs++
      if (before && mustFollow && rank !== before.rank + 1) {
        const {rank: lower, slot: from, at: earlier} = before
        const operations = within ? [o.number] : [c.history[earlier].number, o.number]
        const facts = {process: o.process, from: p.offsetOf(from)}
        if (rank <= lower)
          anomalies.add(within ? 'int-nonmonotonic-poll' : 'nonmonotonic-poll', () => ({
            key: p.key,
            offset,
            facts,
            operations,
          }))
        else
          anomalies.add(within ? 'int-poll-skip' : 'poll-skip', () => ({
            key: p.key,
            offset,
            facts: {...facts, skipped: rank - lower - 1, firstSkipped: recordAfter(from, p, c)},
            operations,
          }))
      }
      before = {rank, slot, at}
    }
    if (before) last.set(o.process, before)
  }
}

/** The next record that was observed. The caller knows that there is one. */
function recordAfter(slot: number, p: PartitionColumns, c: Columns): {offset: number; value: string} {
  let next = slot + 1
  while (p.valueAt[next] < 0) next++
  return {offset: p.offsetOf(next), value: c.values[p.valueAt[next]]}
}

/** The number of observed offsets below this one. */
function rankBelow(p: PartitionColumns, offset: number): number {
  if (offset === 0) return 0
  let exist = 0
  for (let slot = 0; slot < p.slots && p.offsetOf(slot) < offset; slot++) if (p.valueAt[slot] >= 0) exist++
  return exist
}
