// Turns the anomalies that a workload finds into a verdict. The rules are the same for every workload.
import {inspect} from 'node:util'
import {oneLine} from '../../base/one-line.ts'
import {formatCount, formatDuration} from '../../base/units.ts'
import {removedAnything} from '../../contracts/power-loss.ts'
import type {Check} from '../../judge/check.ts'
import {isDamage} from '../../judge/damage.ts'
import type {About, Call, Evidence} from '../../judge/evidence.ts'
import {permittedLoss} from '../../judge/promise/assess.ts'
import {Permissions} from '../../judge/promise/permissions.ts'
import {fail, type Judgement, notApplicable, pass, unknown, type VerdictLine} from '../../judge/verdict.ts'
import {WORKLOAD_ERROR} from './defined-workload.ts'
import type {Anomaly, AnyWorkload, FaultEffects} from './definition.ts'

const ANOMALIES_SHOWN = 3
const CALLS_SHOWN = 6

export function checkIdOf(workload: string): string {
  return `W-${workload}`
}

export function checkOf(definition: AnyWorkload & {description?: string}): Check {
  const {name, title, description = title} = definition
  const judge = (evidence: Evidence, about: About): Judgement => judgeCalls(definition, evidence, about)
  return {
    id: checkIdOf(name),
    name,
    title,
    description,
    source: 'client history',
    needs: [],
    evidence: ['calls'],
    judge,
  }
}

function judgeCalls(definition: AnyWorkload, evidence: Evidence, about: About): Judgement {
  const {name, title: expected} = definition
  const calls = evidence.calls.filter(call => call.workload === name).sort((a, b) => a.number - b.number)
  const error = calls.find(call => call.f === WORKLOAD_ERROR)?.error
  const whyForgets = whyMayForget(evidence, about)
  const unavailable = unavailableIn(calls, evidence)
  // Without a complete final read, everything would seem lost.
  const whyIncomplete = error ?? (calls.some(call => call.final) ? undefined : 'there was no final read')
  if (whyIncomplete !== undefined && unavailable.length === 0)
    return unknown({expected, seen: whyIncomplete, because: whyIncomplete})
  const findings =
    whyIncomplete === undefined
      ? definition.check(calls as never, about, effectsOf(evidence, about))
      : {anomalies: [], seen: ''}
  const anomalies = [...findings.anomalies, ...unavailable]
  const violations = anomalies.filter(anomaly => whyForgets === undefined || anomaly.isNeverPermitted)
  if (violations.length > 0) return failure(expected, violations, calls)
  if (whyForgets !== undefined && anomalies.length > 0)
    return {...notApplicable(whyForgets), loss: permittedLoss(`in ${name}: ${countKinds(anomalies)}`, whyForgets)}
  const {seen, unknown: because} = findings
  return because === undefined ? pass({expected, seen}) : unknown({expected, seen, because})
}

function failure(expected: string, violations: readonly Anomaly[], calls: readonly Call[]): Judgement {
  const [first] = violations
  const failed = fail({
    expected,
    seen: `${countKinds(violations)}: ${first.text}`,
    because: first.text,
    nodes: [...new Set(violations.flatMap(anomaly => anomaly.nodes ?? []))].sort((a, b) => a - b),
    lines: violations.slice(0, ANOMALIES_SHOWN).flatMap(anomaly => linesOf(anomaly, calls)),
  })
  const texts = new Map<string, string>()
  for (const {kind, text} of violations) if (!texts.has(kind)) texts.set(kind, text)
  const anomalies = [...texts].map(([kind, text]) => ({kind, text}))
  return {...failed, anomalies, calls: citedBy(first, calls).map(({number, text}) => ({number, text}))}
}

export function effectsOf(evidence: Evidence, about: About): FaultEffects {
  const permissions = new Permissions(evidence, about)
  return {
    hasClockChanged: (evidence.runFaults ?? evidence.faults).some(fault => fault.what === 'clock'),
    mayForgetLogStart: ({topic, partition}, deletion, read) =>
      permissions.mayForgetLogStart(`${topic}/${partition}`, deletion.endedAtMs, read.endedAtMs),
  }
}

/** A fault after which the broker need not remember what it has acknowledged. */
function whyMayForget({faults, runFaults = faults}: Evidence, {promise}: About): string | undefined {
  if (runFaults.some(fault => isDamage(fault) && !fault.restored)) return 'the lab damaged a disk'
  const hasLostData = runFaults.some(fault => fault.removed?.some(removedAnything))
  return hasLostData && promise?.unsynced ? `a power loss without ${promise.unsynced.setting}` : undefined
}

/** Final reads that a healed cluster did not serve. They count only if it served others. */
function unavailableIn(calls: readonly Call[], {history, calls: all}: Evidence): Anomaly[] {
  const servesOthers = [...history, ...all].some(one => one.final && one.result === 'ok')
  return calls.flatMap(call => {
    if (call.unavailableMs === undefined || !servesOthers) return []
    const text = `${call.f} failed for ${formatDuration(call.unavailableMs)} on a healed cluster: ${call.error}`
    return {kind: 'unavailable', text, calls: [call], nodes: call.node === undefined ? [] : [call.node]}
  })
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
