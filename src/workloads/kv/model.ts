import type {NodeId} from '../../base/ids.ts'
import {count} from '../../base/plural.ts'
import {formatCount, formatDuration} from '../../base/units.ts'
import {counterexample, isLinearizable, type SearchBudget, type Value} from '../../checks/linearizability.ts'
import {nodeWords, valueWords} from '../../checks/words.ts'
import type {Anomaly, FaultEffects, Findings} from '../calls/definition.ts'
import {lastFinalRead} from '../calls/whole-reads.ts'
import {hasStaleReads, type KvCall, readsAnyReplica} from './bucket.ts'
import {BucketHistory, type KeyHistory, type KeyOperation, PROBE} from './key-history.ts'
import {rollbacksOf} from './rollbacks.ts'

/** For all keys together. This bounds the time, and gives the same verdict on every machine. */
const BUDGET_STATES = 1_000_000
const ANY_REPLICA = 'any replica may have served each read'

export function checkKeys(calls: readonly KvCall[], _about: unknown, faults: FaultEffects): Findings {
  const lagging = permittedLag(calls, faults)
  const {keys} = new BucketHistory(calls, lagging)
  const budget = {states: BUDGET_STATES}
  const verdicts = keys.map(key => isLinearizable(key.all, budget))
  const anomalies = keys.flatMap((key, at) => {
    if (key.nodesDiffer) return anomalyOf(key, calls, budget)
    if (verdicts[at] !== false) return []
    const {rollbacks, lost} = rollbacksOf(key.all, faults)
    verdicts[at] = rollbacks.length > 0 && isLinearizable([...key.all, ...rollbacks], budget)
    return verdicts[at] === undefined ? [] : {...anomalyOf(key, calls, budget), lost: verdicts[at] ? lost : []}
  })
  const undecided = verdicts.filter(verdict => verdict === undefined).length
  const required = calls.filter(call => !lagging.has(call))
  const unknown =
    undecided > 0 ? `the search reached its limit on ${count(undecided, 'key')}` : whyUnknown(keys, required)
  return {
    anomalies: readsAnyReplica(calls) ? anomalies.map(withoutNodes) : anomalies,
    seen: summary(keys, calls),
    unknown,
    insufficient: whyInsufficient(required),
  }
}

function withoutNodes(anomaly: Anomaly): Anomaly {
  return {...anomaly, text: `${anomaly.text} (${ANY_REPLICA})`, nodes: []}
}

/** The calls of final reads through a damaged node that refuses them, or has not received the newest key. */
function permittedLag(calls: readonly KvCall[], faults: FaultEffects): Set<KvCall> {
  const lagging = new Set<KvCall>()
  const current = new Set<NodeId>()
  let newest = ''
  for (const call of calls.filter(({final}) => final)) {
    if (call.f === 'put') {
      newest = call.request.key
      current.clear()
    }
    if (call.node === undefined || !faults.mayStayBehind(call.node, call)) continue
    const hasNewest =
      call.f === 'readReplica' ? call.value?.[newest] : call.f === 'get' && call.request.key === newest && call.value
    if (hasNewest) current.add(call.node)
    if (call.result !== 'ok' || !current.has(call.node)) lagging.add(call)
  }
  return lagging
}

function whyUnknown(keys: readonly KeyHistory[], calls: readonly KvCall[]): string | undefined {
  const final = lastFinalRead(calls).filter(call => call.process !== PROBE && !call.unsupported)
  const lastOfEach = new Map(final.map(call => [`${call.process} ${call.node}`, call]))
  const failed = [...lastOfEach.values()].find(call => call.result !== 'ok')
  if (failed) return `the final ${failed.f} failed: ${failed.error}`
  const unread = keys.filter(key => key.finalReads.length === 0)
  return unread.length > 0 ? `the final read missed ${count(unread.length, 'key')}` : undefined
}

function whyInsufficient(calls: readonly KvCall[]): string | undefined {
  const lacking = ['put', 'get'].find(f => !calls.some(call => call.f === f && call.result === 'ok' && !call.final))
  return lacking && `no ${lacking} succeeded`
}

function summary(keys: readonly KeyHistory[], calls: readonly KvCall[]): string {
  const operations = keys.flatMap(key => key.operations).filter(({call}) => !call.final)
  const unknown = operations.filter(({call}) => call.result === 'info')
  const final = new Set(lastFinalRead(calls))
  const read = keys.filter(key => final.has(key.finalReads[0]?.call))
  const where = readsAnyReplica(calls) ? ` (${ANY_REPLICA})` : on(read.flatMap(key => key.finalReads))
  return [
    `${count(operations.length, 'operation')} on ${count(keys.length, 'key')}`,
    `${formatCount(unknown.length)} with an unknown outcome`,
    `${count(read.length, 'key')} read back${where}`,
    ...(hasStaleReads(calls) ? ['stale reads permitted'] : []),
  ].join(', ')
}

function anomalyOf(history: KeyHistory, calls: readonly KvCall[], budget: SearchBudget): Anomaly {
  const operations = history.operations.filter(({call, writes}) => !call.final || writes !== undefined)
  const failsEarlier = isLinearizable(operations, budget) === false
  return (
    unexpected(history, calls) ??
    (failsEarlier ? nonlinearizable(history.key, operations, budget) : wrongFinalValue(history, operations, budget))
  )
}

function unexpected({key, all}: KeyHistory, calls: readonly KvCall[]): Anomaly | undefined {
  const written = new Set([null, undefined, ...all.map(({writes}) => writes)])
  const reads = all.filter(one => one.writes === undefined && !written.has(one.reads))
  if (reads.length === 0) return undefined
  const refused = calls.filter(
    ({request}) => 'value' in request && request.key === key && reads.some(read => read.reads === request.value),
  )
  const sent = refused.length > 0 ? `only a refused ${refused[0].f} has sent` : 'no accepted call wrote'
  const text = `${key} ${states(reads)}, which ${sent}`
  return {kind: 'unexpected', text, calls: [...refused.map(describeRefused), ...callsOf(reads)], nodes: nodesOf(reads)}
}

function describeRefused({number, error, f, node, request}: KvCall): {number: number; text: string} {
  const value = 'value' in request ? ` ${show(request.value)}` : ''
  return {
    number,
    text: `${f}${value}${node === undefined ? '' : ` on n${node}`} -> refused${error === undefined ? '' : `: ${error}`}`,
  }
}

function nonlinearizable(key: string, operations: readonly KeyOperation[], budget: SearchBudget): Anomaly {
  const proof = counterexample(operations, budget)
  const observers = proof.filter(one => one.reads !== undefined || one.differsFrom !== undefined)
  const last = observers.slice(-1)
  const [read] = last
  const missed = missedBy(read, operations)
  const text = missed
    ? `${read.call.f}${on(last)} found that ${key} is ${show(read.reads)}${although(missed, read)}`
    : `no order of the operations on ${key} explains the result of ${read.call.f}${on(last)}`
  return {kind: 'nonlinearizable', text, calls: callsOf(missed ? [...proof, missed] : proof), nodes: nodesOf(last)}
}

/**
 * The operation that alone shows a read to be stale: it wrote or read another value before the read began, and after
 * every write of the value that the read has found. A write is preferred to a read.
 */
function missedBy(read: KeyOperation, operations: readonly KeyOperation[]): KeyOperation | undefined {
  if (read.reads === undefined) return undefined
  const sources = operations.filter(one => one.writes === read.reads && one.startMs <= read.endMs)
  const later = operations.filter(
    one =>
      ![undefined, read.reads].includes(valueAfter(one)) &&
      one.endMs < read.startMs &&
      sources.every(source => source.endMs < one.startMs),
  )
  return later.findLast(({writes}) => writes !== undefined) ?? later.at(-1)
}

function valueAfter({reads, writes}: KeyOperation): Value | undefined {
  return writes === undefined ? reads : writes
}

/** `, although n3 had acknowledged the write of "b" 12 ms earlier` */
function although(missed: KeyOperation, read: KeyOperation): string {
  const {writes, reads, call, endMs} = missed
  const who = call.node === undefined ? 'the store' : `n${call.node}`
  const write = writes === null ? 'its deletion' : `the write of ${show(writes)}`
  const what = writes === undefined ? `reported it as ${show(reads)}` : `acknowledged ${write}`
  return `, although ${who} had ${what} ${formatDuration(read.call.invokedAtMs - endMs)} earlier`
}

/** Names the nodes whose value `operations` rule out, or else those outside the majority. */
function wrongFinalValue(history: KeyHistory, operations: readonly KeyOperation[], budget: SearchBudget): Anomaly {
  const {key, finalReads, nodesDiffer} = history
  const impossible = finalReads.filter(read => isLinearizable([...operations, read], budget) === false)
  if (impossible.length === 0 && !nodesDiffer) return nonlinearizable(key, history.all, budget)
  const hasMajority = ({reads}: KeyOperation): boolean =>
    finalReads.filter(other => other.reads === reads).length > finalReads.length / 2
  const wrong = impossible.length > 0 ? impossible : finalReads.filter(read => !hasMajority(read))
  const proof =
    impossible.length > 0
      ? counterexample([...operations, wrong[0]], budget)
      : operations.filter(({writes}) => finalReads.some(({reads}) => reads === writes))
  const missed = missedBy(wrong[0], operations)
  const found = `${key} ${states([...wrong, ...finalReads])}${missed ? although(missed, wrong[0]) : ''}`
  return {
    kind: nodesDiffer ? 'diverged' : 'lost',
    text: nodesDiffer ? found : `${found}: a committed write is lost`,
    calls: callsOf([...proof, ...wrong]),
    nodes: nodesOf(wrong),
  }
}

/** `is absent on n2 and "v1" on n1 n3` */
function states(reads: readonly KeyOperation[]): string {
  const parts = [...new Set(reads.map(read => read.reads))].map(
    value => show(value) + on(reads.filter(read => read.reads === value)),
  )
  return `is ${parts.join(' and ')}`
}

function on(operations: readonly KeyOperation[]): string {
  const nodes = nodesOf(operations)
  return nodes.length > 0 ? ` on ${nodeWords(nodes)}` : ''
}

function nodesOf(operations: readonly KeyOperation[]): NodeId[] {
  return [...new Set(operations.flatMap(({call}) => call.node ?? []))].sort((a, b) => a - b)
}

function callsOf(operations: readonly KeyOperation[]): Anomaly['calls'] {
  return operations.map(one => ({number: one.call.number, text: describe(one)}))
}

/** `put "a" on n1 -> ok`, `get on n2 -> absent` */
function describe(operation: KeyOperation): string {
  const {f, request, result, value} = operation.call
  const where = on([operation])
  if (f === 'get' || f === 'readReplica') return `${f}${where} -> ${show(operation.reads)}`
  const outcome = result === 'info' ? 'unknown' : f === 'compareAndSet' ? value : 'ok'
  const from = 'expected' in request ? ` ${show(request.expected)} to` : ''
  return `${f}${from}${'value' in request ? ` ${show(request.value)}` : ''}${where} -> ${outcome}`
}

function show(value: string | null | undefined): string {
  if (typeof value !== 'string') return 'absent'
  const words = valueWords(value)
  return words === value ? JSON.stringify(value) : words
}
