// Turns the anomalies that a workload finds into a verdict. The rules are the same for every workload.

import {inspect} from 'node:util'
import type {AnomalyHarm, DescribedAnomaly} from '../../base/contracts/anomaly.ts'
import {endOfLimit} from '../../base/cpu-waits.ts'
import {groupedBy} from '../../base/lists.ts'
import {oneLine} from '../../base/one-line.ts'
import {formatCount, formatDuration} from '../../base/units.ts'
import {described} from '../../checks/anomalies/index.ts'
import {type Check, nothingToCheck} from '../../checks/check.ts'
import type {About, Call, Evidence} from '../../checks/evidence.ts'
import {permittedLoss} from '../../checks/promise/assess.ts'
import {type Decision, Permissions} from '../../checks/promise/permissions.ts'
import {fail, type Judgement, notApplicable, pass, unknown, type VerdictLine} from '../../checks/verdict.ts'
import {UNREAD_REPLICA, WORKLOAD_ERROR} from './defined-workload.ts'
import type {Anomaly, AnyWorkload, FaultEffects, Findings} from './definition.ts'
import {lastFinalRead} from './whole-reads.ts'

const ANOMALIES_SHOWN = 3
const CALLS_SHOWN = 6
const UNAVAILABLE = 'unavailable'

type Checked = Pick<AnyWorkload, 'name' | 'title' | 'check'>

interface Decided extends Anomaly {
  decision: Decision
}

export function checkNameOf(workload: string): string {
  return `workload-${workload}`
}

/** `mayBeEmpty`: a crash has ended the workload, perhaps before it had written anything that could be read. */
export function checkOf(definition: Checked & {description?: string}, {mayBeEmpty = false} = {}): Check {
  const {name, title, description = title} = definition
  const judge = (evidence: Evidence, about: About): Judgement => judgeCalls(definition, evidence, about, mayBeEmpty)
  return {
    name: checkNameOf(name),
    title,
    description,
    source: 'client history',
    needs: [],
    evidence: ['calls'],
    judge,
  }
}

function judgeCalls(definition: Checked, evidence: Evidence, about: About, mayBeEmpty: boolean): Judgement {
  const {name, title: expected} = definition
  const permissions = new Permissions(evidence, about)
  const recorded = evidence.calls.filter(call => call.workload === name).sort((a, b) => a.number - b.number)
  const calls = recorded.filter(call => !isUnreadReplica(call))
  const error = calls.find(call => call.f === WORKLOAD_ERROR)?.error
  // Without a complete final read, everything would seem lost.
  const whyIncomplete = error ?? (mayBeEmpty || calls.some(call => call.final) ? undefined : 'there was no final read')
  const findings: Findings =
    whyIncomplete === undefined
      ? definition.check(calls as never, about, effectsOf(evidence, about))
      : {anomalies: [], seen: whyIncomplete, unknown: whyIncomplete}
  const isBuiltIn = 'required' in definition
  const decided: Decided[] = [
    ...findings.anomalies.map(anomaly => ({...anomaly, decision: decide(anomaly, calls, permissions, isBuiltIn)})),
    ...unavailableIn(calls, evidence, permissions),
  ]
  const having = (is: Decision['is']): Decided[] => decided.filter(({decision}) => decision.is === is)
  const [violations, undecided, permitted] = [having('violation'), having('undecided'), having('permitted loss')]
  if (violations.length > 0) return failure(definition, violations, calls)
  const why = reasonsOf(permitted)
  const loss = permitted.length > 0 ? permittedLoss(`in ${name}: ${countKinds(permitted)}`, why) : undefined
  if (undecided.length > 0)
    return {
      ...failure(definition, undecided, calls),
      result: 'unknown',
      reason: 'undecided',
      because: reasonsOf(undecided),
      loss,
    }
  const {seen} = findings
  const whyUnknown = findings.unknown ?? unreadReplicaIn(recorded, permissions)
  const because = (mayBeEmpty ? undefined : findings.insufficient) ?? whyUnknown
  if (whyUnknown !== undefined) return {...unknown({reason: 'unreadable', expected, seen, because}), loss}
  if (because !== undefined) return {...nothingToCheck({expected, seen, because}, about), loss}
  return loss
    ? {...notApplicable(why), loss}
    : pass({expected, seen, occasions: calls.filter(call => call.result === 'ok').length})
}

function isUnreadReplica({f, process}: Call): boolean {
  return f === WORKLOAD_ERROR && process === UNREAD_REPLICA
}

/** Why the last final read has left out a replica. One whose files are damaged need not be able to lead. */
function unreadReplicaIn(calls: readonly Call[], permissions: Permissions): string | undefined {
  return lastFinalRead(calls)
    .filter(isUnreadReplica)
    .find(({leader, endedAtMs}) => leader === undefined || !permissions.mayStayBehind(leader, endedAtMs))?.error
}

/** A built-in workload names the lost writes wherever a loss can explain an anomaly. A user's need not. */
function decide(anomaly: Anomaly, calls: readonly Call[], permissions: Permissions, isBuiltIn: boolean): Decision {
  if (anomaly.isNeverPermitted) return {is: 'violation'}
  if (anomaly.lost || isBuiltIn) return permissions.decideLostWrites(anomaly.lost ?? [])
  const numbers = new Set(anomaly.calls.map(call => call.number))
  const acknowledged = calls.filter(call => call.result === 'ok')
  const cited = acknowledged.filter(call => numbers.has(call.number))
  const missedBy = cited.at(-1) ?? calls[calls.length - 1]
  const earlier = cited.filter(call => call !== missedBy && !call.final)
  for (const write of earlier.length > 0 ? earlier : acknowledged.filter(call => call.number < missedBy.number)) {
    const decision = permissions.decideLostWrites([{write, missedBy}])
    if (decision.is === 'violation') continue
    const why = 'the faults permit a loss, and the anomaly does not say in `lost` whether one explains it'
    return anomaly.kind === 'lost' ? decision : {is: 'undecided', why}
  }
  return {is: 'violation'}
}

function reasonsOf(decided: readonly Decided[]): string {
  return [...new Set(decided.flatMap(({decision}) => ('why' in decision ? decision.why : [])))].join('; ')
}

function failure({name, title}: Checked, violations: readonly Anomaly[], calls: readonly Call[]): Judgement {
  const [first] = violations
  const failed = fail({
    expected: title,
    anomalies: [...groupedBy(violations, ({kind}) => kind).values()].map(ofKind => anomalyOf(name, ofKind, calls)),
    seen: `${countKinds(violations)}: ${first.text}`,
    because: first.text,
    nodes: [...new Set(violations.flatMap(anomaly => anomaly.nodes ?? []))].sort((a, b) => a - b),
    lines: violations.slice(0, ANOMALIES_SHOWN).flatMap(anomaly => linesOf(anomaly, calls)),
  })
  return {...failed, calls: citedBy(first, calls).map(({number, text}) => ({number, text}))}
}

export function harmOfWorkload(kind: string): AnomalyHarm {
  if (kind === 'lost') return 'loss'
  return kind === 'diverged' ? 'divergence' : 'wrong result'
}

/** The first anomaly of a kind stands for all of them. */
function anomalyOf(workload: string, ofKind: readonly Anomaly[], calls: readonly Call[]): DescribedAnomaly {
  const [first] = ofKind
  const {kind, text, nodes} = first
  const cited = citedBy(first, calls)
  const undone = new Set(ofKind.flatMap(one => one.undone || []))
  const isUnavailable = kind === UNAVAILABLE && cited.some(call => call.unavailableMs !== undefined)
  return described(kind, isUnavailable ? 'timeout' : harmOfWorkload(kind), text, {
    nodes,
    atMs: (kind === 'lost' ? cited.at(0) : cited.at(-1))?.endedAtMs,
    facts: {workload, count: ofKind.length, calls: cited.map(({number}) => number)},
    identity: [kind],
    // The cluster has served other reads meanwhile.
    ...(isUnavailable && {isConfirmed: true}),
    ...(undone.size > 0 && {undone: [...undone]}),
  })
}

export function effectsOf(evidence: Evidence, about: About): FaultEffects {
  const permissions = new Permissions(evidence, about)
  return {
    hasClockChanged: (evidence.runFaults ?? evidence.faults).some(fault => fault.what === 'clock'),
    endOfLimit: (fromMs, limitMs) => endOfLimit(evidence.cpuWaits ?? [], fromMs, limitMs),
    recordOverheadBytes: permissions.recordOverheadBytes,
    mayExpireEarly: ({topic, partition}, read) => permissions.mayExpireEarly(`${topic}/${partition}`, read.endedAtMs),
    lossPeriods: write => [...permissions.causesOf(write)],
    mayStayBehind: (node, call) => permissions.mayStayBehind(node, call.endedAtMs),
    mayForgetLogStart: ({topic, partition}, deletion, read) =>
      permissions.mayForgetLogStart(`${topic}/${partition}`, deletion.endedAtMs, read.endedAtMs),
    mayUndoDeletion: ({topic, partition}, read, append) =>
      permissions.mayUndoDeletion(`${topic}/${partition}`, {fromMs: read.invokedAtMs, toMs: append.endedAtMs}),
  }
}

/** Final reads that a healed cluster did not serve. They count only if it served others. */
function unavailableIn(calls: readonly Call[], {history, calls: all}: Evidence, permissions: Permissions): Decided[] {
  const servesOthers = [...history, ...all].some(one => one.final && one.result === 'ok')
  const lastCreation = calls.findLast(call => call.f === 'create' && call.result === 'ok' && !call.final)
  const oneNodeReads = isReadOnOneNode(calls)
  return calls.flatMap(call => {
    const {node, unavailableMs, endedAtMs} = call
    if (unavailableMs === undefined || !servesOthers) return []
    if (node !== undefined && permissions.mayStayBehind(node, endedAtMs)) return []
    const text = `${call.f} failed for ${formatDuration(unavailableMs)} on a healed cluster: ${call.error}`
    const decided = permissions.decideUnavailable({write: lastCreation ?? calls[0], missedBy: call})
    const isOfFollower = decided.is === 'violation' && call.f === 'get' && oneNodeReads
    const decision = isOfFollower ? permissions.decideReadsOnOneNode() : decided
    return {kind: UNAVAILABLE, text, calls: [call], nodes: node === undefined ? [] : [node], decision}
  })
}

/** Has one node served the final gets, while at least two others have failed them, all with one error? */
function isReadOnOneNode(calls: readonly Call[]): boolean {
  const gets = calls.filter(call => call.final && call.f === 'get' && call.node !== undefined)
  const failed = gets.filter(call => call.unavailableMs !== undefined)
  const nodesOf = (some: readonly Call[]): number => new Set(some.map(call => call.node)).size
  const isAlike = failed.every(call => call.error === failed[0].error)
  return isAlike && nodesOf(failed) >= 2 && nodesOf(gets.filter(call => call.result === 'ok')) === 1
}

/** `3 lost, 1 duplicate` */
function countKinds(anomalies: readonly Anomaly[]): string {
  const counts = new Map<string, number>()
  for (const {kind} of anomalies) counts.set(kind, (counts.get(kind) ?? 0) + 1)
  return [...counts].map(([kind, n]) => `${formatCount(n)} ${kind}`).join(', ')
}

function linesOf(anomaly: Anomaly, calls: readonly Call[]): VerdictLine[] {
  const seconds = (ms: number): string => (ms / 1_000).toFixed(3)
  const cited = citedBy(anomaly, calls).map(({invokedAtMs, endedAtMs, text}) => ({
    label: '',
    text: `${seconds(invokedAtMs)} to ${seconds(endedAtMs)} s  ${text}`,
  }))
  return [{label: 'client', text: anomaly.text}, ...cited]
}

function citedBy(anomaly: Anomaly, calls: readonly Call[]): Array<Call & {text: string}> {
  const texts = new Map(anomaly.calls.map(call => [call.number, call.text]))
  const cited = calls.filter(call => texts.has(call.number)).slice(-CALLS_SHOWN)
  return cited.map(call => ({...call, text: oneLine(texts.get(call.number) ?? describeCall(call))}))
}

/** `purge { before: 40 } -> ok` */
function describeCall({f, request, node, result, value, error}: Call): string {
  const show = (json: unknown): string =>
    inspect(json, {depth: 1, maxArrayLength: 5, maxStringLength: 40, breakLength: Infinity})
  const detail = error ?? (value === undefined ? '' : show(value))
  const through = node === undefined ? '' : ` on n${node}`
  return `${f}${through} ${show(request)} -> ${result} ${detail}`.trim()
}
