import {endOfLimit} from '../base/cpu-waits.ts'
import {anomaly, type KnownAnomaly} from './anomalies/index.ts'
import type {Evidence, Operation} from './evidence.ts'

/** The transaction timeout of the workload's abandoned transactions. */
export const LEFT_OPEN_MS = 1_500

/** `unknown`: committed or aborted, but atomically. `open`: still in progress when the run ended. */
type TransactionOutcome = 'committed' | 'aborted' | 'unknown' | 'open'

/** One value that a client wrote to several partitions in one transaction. */
export interface WrittenTransaction {
  value: string
  partitions: readonly number[]
  /** The value written to each element of `partitions`, which may then repeat. Absent: `valueIn` of each. */
  values?: readonly string[]
  outcome: TransactionOutcome
}

/** What transactional clients did, and what a consumer of committed records saw afterwards, by partition. */
export interface SeenTransactions {
  written: WrittenTransaction[]
  read: Map<number, string[]>
}

type TornTransaction = KnownAnomaly<
  'torn-transaction' | 'reordered-transaction' | 'offset-without-output' | 'output-without-offset'
>

/** What a transaction writes to one of its partitions. */
export function valueIn(partition: number, {value}: Pick<WrittenTransaction, 'value'>): string {
  return `${value}/${partition}`
}

/** The transactions that were not atomic: a committed one must be read completely, an aborted one not at all. */
export function tornTransactions({read, written}: SeenTransactions): TornTransaction[] {
  const seen = new Map([...read].map(([partition, values]) => [partition, placesOf(values)]))
  return written.flatMap((one): TornTransaction[] => {
    const {outcome, partitions, value} = one
    const places = partitions.map((p, i) => seen.get(p)?.get(one.values?.[i] ?? valueIn(p, one)) ?? [])
    const times = places.map(at => at.length)
    const [first] = times
    const whole = times.every(n => n === first) && first <= 1
    const right = outcome === 'committed' ? first === 1 : outcome === 'aborted' ? first === 0 : true
    const facts = {transaction: value, outcome}
    if (!whole || !right) return [anomaly('torn-transaction', {}, {...facts, reads: times, partitions})]
    const reordered = partitions.find((p, i) => i > 0 && partitions[i - 1] === p && places[i][0] < places[i - 1][0])
    return reordered === undefined ? [] : [anomaly('reordered-transaction', {}, {...facts, partition: reordered})]
  })
}

function placesOf(values: readonly string[]): Map<string, number[]> {
  const places = new Map<string, number[]>()
  for (const [at, value] of values.entries()) places.set(value, [...(places.get(value) ?? []), at])
  return places
}

/**
 * Compares the offsets of a transaction whose commit got no response with its output: both take effect, or neither.
 * The final read shows the output. The offset must show in a response that the workload requested for that purpose, or
 * in the group's last response if that came `settleMs` or more after the commit.
 */
export function offsetsApartFromOutput(
  {history, cpuWaits = []}: Pick<Evidence, 'history' | 'cpuWaits'>,
  settleMs: number,
): TornTransaction[] {
  const read = new Set(history.flatMap(o => (o.final ? (o.records ?? []).map(r => r.value) : [])))
  const hasOutput = new Map<string | undefined, boolean>()
  for (const {do: what, transaction, value = ''} of history)
    if (what === 'send' && transaction) hasOutput.set(transaction, hasOutput.get(transaction) || read.has(value))
  const endOf = (o: Operation): number => o.endedAtMs ?? Infinity
  const undecided = history.filter(o => o.do === 'commit' && o.result === 'info' && hasOutput.has(o.transaction))
  return undecided.flatMap((commit): TornTransaction[] => {
    const {group, offset, partition, topic, transaction: value = ''} = commit
    const own = history.filter(o => o.group === group && o.topic === topic && o.partition === partition)
    const responses = own.filter(o => o.do === 'committed' && o.result === 'ok')
    const others = own.filter(
      o => o.do === 'commit' && o !== commit && o.result !== 'fail' && hasOutput.get(o.transaction) !== false,
    )
    const explains = (other: Operation, response: Operation): boolean =>
      other.offset === response.offset && (other.commitAskedAtMs ?? other.invokedAtMs) <= endOf(response)
    const [when, facts] = [{atMs: commit.endedAtMs}, {transaction: value, group, offset}]
    if (!hasOutput.get(value)) {
      const moved = responses.some(r => r.offset === offset && !others.some(other => explains(other, r)))
      return moved ? [anomaly('offset-without-output', when, facts)] : []
    }
    const later = others.filter(o => o.invokedAtMs > commit.invokedAtMs)
    const isSettled = (r: Operation): boolean =>
      r.transaction === value ||
      (r === responses.at(-1) && r.invokedAtMs >= endOfLimit(cpuWaits, endOf(commit), settleMs))
    const stale = responses.find(r => isSettled(r) && r.offset !== offset && !later.some(other => explains(other, r)))
    return stale ? [anomaly('output-without-offset', when, {...facts, found: stale.offset})] : []
  })
}

const OUTCOMES: Record<Operation['result'], TransactionOutcome> = {
  ok: 'committed',
  fail: 'aborted',
  info: 'unknown',
  open: 'open',
}

/** The transactions of a client history by their topics, and what its final reads found of them. */
export function transactionsIn(history: readonly Operation[]): Map<string, SeenTransactions> {
  const topics = new Map<string, {written: Map<string, WrittenTransaction>; read: Map<number, string[]>}>()
  for (const {do: what, partition, result, topic, transaction, value = ''} of history) {
    if (what !== 'send' || transaction === undefined) continue
    const of = topics.get(topic) ?? {written: new Map(), read: new Map()}
    topics.set(topic, of)
    const partitions = [...(of.written.get(transaction)?.partitions ?? []), partition]
    const values = [...(of.written.get(transaction)?.values ?? []), value]
    of.written.set(transaction, {value: transaction, partitions, values, outcome: OUTCOMES[result]})
  }
  for (const {final, partition, records = [], topic} of history) {
    const read = final ? topics.get(topic)?.read : undefined
    read?.set(partition, [...(read.get(partition) ?? []), ...records.map(r => r.value)])
  }
  return new Map([...topics].map(([topic, {read, written}]) => [topic, {read, written: [...written.values()]}]))
}
