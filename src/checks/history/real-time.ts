import type {Offset} from '../../base/ids.ts'
import {partitionPoint} from '../../base/lists.ts'
import type {Operation} from '../evidence.ts'
import type {Anomalies} from './anomaly.ts'
import {type Columns, type PartitionColumns, promised} from './columns.ts'
import type {Compared} from './compared.ts'
import {type Drain, survived} from './drain.ts'

/**
 * How far reads lagged behind writes that completed before them. Fetch may lag, because it does not contact a quorum.
 */
export interface Lag {
  /** The number of reads that missed an acknowledged record. */
  answers: number
  /** The most records that a single read missed. */
  records: number
  /** The longest time for which a missed record had been acknowledged. This is a lower bound on the lag. */
  ms: number
}

/** The highest value so far of a series, by time. */
class Heights {
  readonly #times: number[] = []
  readonly #heights: number[] = []
  readonly #places: number[] = []

  add(atMs: number, height: number, place: number): void {
    // The newest operation with the highest value is the one that a later, lower value contradicts.
    if (height < (this.#heights.at(-1) ?? Number.NEGATIVE_INFINITY)) return
    this.#times.push(atMs)
    this.#heights.push(height)
    this.#places.push(place)
  }

  /** The highest value before `atMs`; undefined when there was none. */
  before(atMs: number): {height: number; place: number} | undefined {
    const n = partitionPoint(this.#times, time => time < atMs) - 1
    return n < 0 ? undefined : {height: this.#heights[n], place: this.#places[n]}
  }

  /** When `height` was first reached or exceeded. */
  reached(height: number): number | undefined {
    return this.#times[partitionPoint(this.#heights, one => one < height)]
  }
}

/**
 * Checks that an operation sees what completed before it began: acknowledged sends are in real-time order, the high
 * watermark never decreases and is above the records in its response, and log end offsets are current. Only for
 * acks=all, because other settings promise less.
 */
export function realTime(
  p: PartitionColumns,
  c: Columns,
  drain: Drain,
  anomalies: Anomalies,
  lag: Lag,
  compared: Compared,
): void {
  const sent = heightsOf(p.sends, c, o => (promised(o) ? o.offset : undefined))
  for (const at of p.sends) {
    const o = c.history[at]
    if (!promised(o) || o.offset === undefined) continue
    const before = sent.before(o.invokedAtMs)
    if (before) compared.inRealTime++
    if (before && before.height >= o.offset) {
      const earlier = c.history[before.place]
      anomalies.add('realtime-order', () => ({
        key: p.key,
        value: o.value,
        offset: o.offset,
        facts: {earlier: {value: earlier.value, offset: earlier.offset}},
        operations: [earlier.number, o.number],
        isWithoutLoss: survived(earlier, p, c, drain),
      }))
    }
  }
  const asked = [...p.reads, ...p.lists]
  const highWatermarkOf = (o: Operation): Offset | undefined => (o.result === 'ok' ? o.highWatermark : undefined)
  // A read that was sent to a chosen node may be permitted to be stale. Such reads are compared separately, so that a
  // permitted anomaly cannot hide a violation.
  const reported = [
    heightsOf(asked, c, o => (o.node === undefined ? highWatermarkOf(o) : undefined)),
    heightsOf(asked, c, o => (o.node === undefined ? undefined : highWatermarkOf(o))),
  ]
  for (const at of asked) {
    const o = c.history[at]
    if (o.result !== 'ok' || o.highWatermark === undefined) continue
    const high = o.highWatermark
    const above = o.records?.findLast(r => r.offset >= high)
    if (above)
      anomalies.add('read-above-high-watermark', () => ({
        key: p.key,
        value: above.value,
        offset: above.offset,
        facts: {process: o.process, highWatermark: high},
        operations: [o.number],
      }))
    const acked = sent.before(o.invokedAtMs)
    const isKept = acked !== undefined && survived(c.history[acked.place], p, c, drain)
    const earlierEnds = reported.map(ends => ends.before(o.invokedAtMs))
    if (acked || o.records?.length || earlierEnds.some(Boolean)) compared.inRealTime++
    const earlier = earlierEnds.find(end => end && end.height > high)
    if (earlier)
      anomalies.add('stale-high-watermark', () => ({
        key: p.key,
        offset: high,
        facts: {process: o.process, earlier: {process: c.history[earlier.place].process, end: earlier.height}},
        operations: [c.history[earlier.place].number, o.number],
        isWithoutLoss: isKept && acked.height >= high,
      }))
    if (!acked || acked.height < high) continue
    lag.answers++
    lag.records = Math.max(lag.records, acked.height + 1 - high)
    lag.ms = Math.max(lag.ms, o.invokedAtMs - (sent.reached(high) ?? o.invokedAtMs))
    // A record that is lost is not stale.
    if (o.do === 'read' && drain.complete && !isKept) continue
    anomalies.add(o.do === 'list' ? 'stale-end' : 'stale-read', () => ({
      key: p.key,
      offset: high,
      facts: {process: o.process, acknowledged: acked.height},
      operations: [c.history[acked.place].number, o.number],
      isWithoutLoss: isKept,
    }))
  }
  if (!drain.complete) return
  const highest = sent.before(c.history[drain.last].invokedAtMs)
  if (highest && highest.height >= drain.end)
    anomalies.add('high-watermark-regress', () => ({
      key: p.key,
      offset: highest.height,
      facts: {end: drain.end},
      operations: [c.history[highest.place].number, c.history[drain.last].number],
    }))
}

function heightsOf(places: readonly number[], c: Columns, heightOf: (o: Operation) => Offset | undefined): Heights {
  const ended = places.filter(at => c.history[at].endedAtMs !== undefined && heightOf(c.history[at]) !== undefined)
  const endOf = (at: number): number => c.history[at].endedAtMs as number
  // Operations end in almost the same order as they begin, so this is fast.
  ended.sort((a, b) => endOf(a) - endOf(b))
  const heights = new Heights()
  for (const at of ended) heights.add(endOf(at), heightOf(c.history[at]) as number, at)
  return heights
}
