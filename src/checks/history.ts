import type {GroupName, Offset} from '../base/ids.ts'
import type {Operation} from './evidence.ts'
import {Anomalies, type Anomaly, type AnomalyKind, KEPT} from './history/anomaly.ts'
import {type Columns, eachShown, type PartitionColumns, toColumns} from './history/columns.ts'
import {Compared} from './history/compared.ts'
import {deletions} from './history/deletions.ts'
import {type Drain, finalDrain, isLate} from './history/drain.ts'
import {groupOffsets} from './history/groups.ts'
import {type Found, lostWrites, vanished} from './history/losses.ts'
import {pollOrder, refusedRetries, sendOrder} from './history/order.ts'
import {type Lag, realTime} from './history/real-time.ts'

export type {Anomaly, AnomalyKind, Lag}

/** What a client history shows. */
export interface HistoryReading {
  acknowledged: number
  /** Acknowledged records that the final read lacks, and those that no final read covers. */
  lost: number
  unread: number
  failed: number
  /** Indeterminate operations: timeouts, lost connections, and requests without a response. */
  undecided: number
  /** The number of distinct records in the final reads, or in earlier reads before their deletion was requested. */
  readBack: number
  /** Partitions that were written to, but not read to their end: `topic/partition`. */
  undrained: string[]
  /** The first anomalies of each kind. */
  anomalies: Anomaly[]
  /** The number of anomalies of each kind. */
  counts: Partial<Record<AnomalyKind, number>>
  lag: Lag
  compared: Compared
  /** Values that were sent twice. That is a mistake of the client, after which duplicates prove nothing. */
  sentTwice: string[]
  /** Completed requests for log end offsets and for group offsets. */
  questions: {ends: number; groupOffsets: number}
}

const known = new WeakMap<readonly Operation[], {length: number; settled: number; reading: HistoryReading}>()

/**
 * Finds anomalies in a client history. A partition is an append-only log with unique values, so the offsets give the
 * order of versions. The time is linear in operations and records, except for sorting by time. Several checks use the
 * same history, so the result is kept.
 */
export function readHistory(history: readonly Operation[]): HistoryReading {
  let settled = 0
  for (const o of history) if (o.result !== 'open') settled++
  const before = known.get(history)
  if (before && before.length === history.length && before.settled === settled) return before.reading
  const reading = readAnew(history)
  known.set(history, {length: history.length, settled, reading})
  return reading
}

/** Visits every anomaly of these kinds. If there are more than a reading keeps, the history is analysed again. */
export function eachAnomaly(
  history: readonly Operation[],
  kinds: readonly AnomalyKind[],
  visit: (anomaly: Anomaly) => void,
): void {
  const {anomalies, counts} = readHistory(history)
  const offer = (anomaly: Anomaly): void => {
    if (kinds.includes(anomaly.kind)) visit(anomaly)
  }
  if (kinds.some(kind => (counts[kind] ?? 0) > KEPT)) readAnew(history, new Anomalies(offer))
  else anomalies.forEach(offer)
}

function readAnew(history: readonly Operation[], anomalies = new Anomalies()): HistoryReading {
  const c = toColumns(history)
  const places = new Places(c)
  const lag: Lag = {answers: 0, records: 0, ms: 0}
  const compared = new Compared()
  const undrained: string[] = []
  const ends = new Map<string, Offset>()
  const drains: Drain[] = []
  for (const p of c.partitions) {
    inconsistentOffsets(p, c, anomalies, compared)
    places.read(p)
    const drain = finalDrain(p, c)
    drains.push(drain)
    if (drain.complete) ends.set(p.key, endOf(p, c, drain))
    if (p.sends.length > 0 && !drain.complete) undrained.push(p.key)
    refusedRetries(p, c, drain, anomalies)
    sendOrder(p, c, drain, anomalies, compared)
    pollOrder(p, c, anomalies, compared)
    realTime(p, c, drain, anomalies, lag, compared)
    deletions(p, c, anomalies)
  }
  // A value may be read at another place than where it was sent, so what is missing is only known at the end.
  const finalCopies = new Uint8ClampedArray(c.values.length)
  for (const {valueAt} of drains) for (const id of valueAt) if (id >= 0) finalCopies[id]++
  const found: Found = {
    byAnyRead: id => places.wasRead(id),
    byFinalRead: id => finalCopies[id] > 0,
    lastSeenMs: id => places.lastSeenMs[id],
  }
  let unread = 0
  for (const [n, p] of c.partitions.entries()) {
    const uncovered = lostWrites(p, c, drains[n], found, anomalies, compared)
    unread += uncovered
    if (!drains[n].complete) continue
    if (uncovered > 0) undrained.push(p.key)
    vanished(p, c, drains[n], found, anomalies, compared)
  }
  places.judge(anomalies, finalCopies, compared)
  groupOffsets(c, ends, anomalies)
  const {counts, list} = anomalies
  const lost = (counts['lost-write'] ?? 0) + (counts.unseen ?? 0)
  return {...countsOf(c, drains), lost, unread, undrained, anomalies: list, counts, lag, compared}
}

function countsOf(c: Columns, drains: readonly Drain[]) {
  let acknowledged = 0
  let failed = 0
  let undecided = 0
  let listed = 0
  for (const p of c.partitions) {
    for (const at of p.sends) {
      const {result, acks} = c.history[at]
      // With acks=0 there is no response.
      if (result === 'ok') acknowledged += acks === 0 ? 0 : 1
      else if (result === 'fail') failed++
      else undecided++
    }
    for (const at of p.lists) if (c.history[at].highWatermark !== undefined) listed++
  }
  const drained = new Uint8Array(c.values.length)
  let readBack = 0
  const found = (id: number): void => {
    if (id < 0 || drained[id] === 1) return
    drained[id] = 1
    readBack++
  }
  for (const {valueAt} of drains) for (const id of valueAt) found(id)
  for (const {deletedTo, reads} of c.partitions.filter(p => p.deletedTo > 0))
    for (const {offset, value} of reads.flatMap(at => c.history[at].records ?? []))
      if (offset < deletedTo) found(c.ids.get(value) as number)
  let groupOffsetsAsked = 0
  for (const places of c.groups.values())
    for (const at of places) if (c.history[at].do === 'committed' && c.history[at].result === 'ok') groupOffsetsAsked++
  return {
    acknowledged,
    failed,
    undecided,
    readBack,
    sentTwice: c.sentTwice,
    questions: {ends: listed, groupOffsets: groupOffsetsAsked},
  }
}

function inconsistentOffsets(p: PartitionColumns, c: Columns, anomalies: Anomalies, compared: Compared): void {
  const others = new Map<number, Map<number, number>>()
  eachShown(p, c.history, (offset, value, at) => {
    const slot = p.slotOf(offset)
    const id = c.ids.get(value) as number
    if (p.shownBy[slot] !== at) compared.offsetsSeenAgain++
    if (p.valueAt[slot] === id) return
    const here = others.get(slot) ?? new Map<number, number>()
    others.set(slot, here)
    if (!here.has(id)) here.set(id, at)
  })
  for (const [slot, more] of others)
    anomalies.add('inconsistent-offsets', () => {
      const values = [p.valueAt[slot], ...more.keys()].slice(0, 3).map(id => c.values[id])
      return {
        key: p.key,
        offset: p.offsetOf(slot),
        facts: {values},
        operations: [p.shownBy[slot], ...[...more.values()].slice(0, 7)].map(at => c.history[at].number),
      }
    })
}

/** Where each value was read: the first place, and any others. */
class Places {
  /** When the latest read of each value began. */
  readonly lastSeenMs: Float64Array
  readonly #c: Columns
  readonly #partition: Int32Array
  readonly #offset: Float64Array
  readonly #by: Int32Array
  readonly #more = new Map<number, Array<{partition: number; offset: Offset; by: number}>>()

  constructor(c: Columns) {
    this.#c = c
    this.lastSeenMs = new Float64Array(c.values.length).fill(-Infinity)
    this.#partition = new Int32Array(c.values.length)
    this.#offset = new Float64Array(c.values.length)
    this.#by = new Int32Array(c.values.length).fill(-1)
  }

  read(p: PartitionColumns): void {
    const {history, ids, partitions} = this.#c
    const partition = partitions.indexOf(p)
    for (const at of p.reads)
      for (const {offset, value} of history[at].records ?? []) {
        const id = ids.get(value) as number
        this.lastSeenMs[id] = Math.max(this.lastSeenMs[id], history[at].invokedAtMs)
        if (this.#by[id] < 0) {
          this.#partition[id] = partition
          this.#offset[id] = offset
          this.#by[id] = at
        } else if (this.#offset[id] !== offset || this.#partition[id] !== partition) {
          const more = this.#more.get(id) ?? []
          if (!more.some(m => m.partition === partition && m.offset === offset)) more.push({partition, offset, by: at})
          this.#more.set(id, more)
        }
      }
  }

  wasRead(id: number): boolean {
    return this.#by[id] >= 0
  }

  judge(anomalies: Anomalies, finalCopies: Uint8ClampedArray, compared: Compared): void {
    const {values, history, partitions, sentBy} = this.#c
    const nobodySent = sentBy.every(at => at < 0)
    for (let id = 0; id < values.length; id++) {
      const by = this.#by[id]
      if (by < 0) continue
      compared.valuesRead++
      const value = values[id]
      const key = partitions[this.#partition[id]].key
      const offset = this.#offset[id]
      const send = sentBy[id] < 0 ? undefined : history[sentBy[id]]
      const more = this.#more.get(id)
      const elsewhere =
        send?.result === 'ok' &&
        send.offset !== undefined &&
        (send.offset !== offset || `${send.topic}/${send.partition}` !== key)
      if (more || elsewhere)
        anomalies.add('duplicate', () => ({
          key,
          value,
          facts: {places: this.#where(id, send)},
          inFinalLog: finalCopies[id] > 1,
          // Only an idempotent producer sends a lost record again.
          isWithoutLoss: finalCopies[id] > (send?.idempotent || send?.transaction ? 1 : 0),
          operations: [
            ...(send ? [send.number] : []),
            history[by].number,
            ...(more ?? []).slice(0, 3).map(m => history[m.by].number),
          ],
        }))
      if (send?.result === 'fail')
        anomalies.add('aborted-read', () => ({
          key,
          value,
          offset,
          facts: {error: send.error},
          operations: [send.number, history[by].number],
        }))
      if (!send && !nobodySent)
        anomalies.add('phantom-read', () => ({
          key,
          value,
          offset,
          facts: {},
          operations: [history[by].number],
        }))
    }
  }

  #where(id: number, send: Operation | undefined): Array<{group: GroupName; offset: Offset}> {
    const read = [{partition: this.#partition[id], offset: this.#offset[id]}, ...(this.#more.get(id) ?? [])]
    const places = read.map(({offset, partition}) => ({group: this.#c.partitions[partition].key, offset}))
    if (send?.result !== 'ok' || send.offset === undefined) return places
    const sent = {group: `${send.topic}/${send.partition}`, offset: send.offset}
    return places.some(({group, offset}) => group === sent.group && offset === sent.offset) ? places : [...places, sent]
  }
}

/** The log end, from the final reads and from operations after them. */
function endOf(p: PartitionColumns, c: Columns, drain: Drain): Offset {
  let {end} = drain
  eachShown(p, c.history, (offset, _value, at) => {
    if (offset >= end && isLate(c.history[at], c, drain)) end = offset + 1
  })
  return end
}
