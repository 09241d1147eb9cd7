import type {Signature} from '../base/contracts/accepted-findings.ts'
import type {DescribedAnomaly, UnknownReason} from '../base/contracts/anomaly.ts'
import type {Need, UnmetNeed} from '../base/contracts/capabilities.ts'
import type {CrashFinding} from '../base/contracts/crash-search.ts'
import type {Finding} from '../base/contracts/finding.ts'
import type {KillTrace} from '../base/contracts/kill-trace.ts'
import type {Limit} from '../base/contracts/limits.ts'
import type {RaftStory} from '../base/contracts/raft-story.ts'
import type {RestartCounts, RestartFinding} from '../base/contracts/restart-case.ts'
import type {WorkItem} from '../base/contracts/work.ts'
import {distinct, groupedBy, some} from '../base/lists.ts'
import {describeAnomaly, type ReportedAnomaly} from './anomalies/index.ts'
import type {Cite} from './evidence.ts'

/** The result of a check. `unknown`: the required events did not happen, or were not recorded. */
export type Result = 'pass' | 'fail' | 'unknown' | 'not applicable'

/** One line of a verdict with its columns: `disk  term 3 vote 1 commit 31   wal_0_0.log@3496`. */
export interface VerdictLine {
  label: string
  text: string
  /** It says where the failure happened, such as the lab's line, and not what was found. */
  context?: true
}

/** Lines that belong together. Only the first one shows the label. */
export function labelled(label: string, texts: readonly string[] = []): VerdictLine[] {
  return texts.map((text, at) => ({label: at === 0 ? label : '', text}))
}

/** A line without a label continues the one before it. */
export function labelledGroups(lines: readonly VerdictLine[]): VerdictLine[][] {
  const groups: VerdictLine[][] = []
  for (const line of lines) {
    const last = line.label === '' ? groups.at(-1) : undefined
    if (last) last.push(line)
    else groups.push([line])
  }
  return groups
}

/** The texts of each group of lines that has this label. */
export function linesWith(label: string, lines: readonly VerdictLine[]): string[][] {
  return labelledGroups(lines).flatMap(group => (group[0].label === label ? [group.map(({text}) => text)] : []))
}

/** Data that clients wrote and that is gone. */
export interface DataLoss {
  /** The injected faults exceed what the engine promises to survive. */
  permitted: boolean
  /** `LOST 2,000 of 2,000 (permitted: no fsync before the ack; flush.messages=1 prevents it)` */
  summary: string
}

/** A replica that a failure concerns, with the Raft `indexes` or the record's `offset` if the check knows them. */
export interface FaultyEntries {
  group: string
  node: number
  indexes?: {from: number; to: number}
  offset?: number
  note?: string
}

export interface Verdict {
  /**
   * The check's name. `lab-assertion` is a comparison that the lab made itself, and `history` combines all checks of
   * the client history.
   */
  check: string
  title: string
  result: Result
  /** The nodes in the verdict, sorted. */
  nodes: number[]
  expected: string
  seen: string
  because: string
  /** Details for display, in this order: disk, node, cause, see. */
  lines: VerdictLine[]
  cites: Cite[]
  /** With `pass`: how many times the check could have failed, such as the number of writes that it has looked for. */
  occasions?: number
  /** What the report's diagram shows. */
  entries?: FaultyEntries[]
  /** For a failure on a cluster: the events that led to it. */
  story?: RaftStory
  /** The calls of a workload that show its first anomaly. */
  calls?: Array<{number: number; text: string}>
  /** Never present with `pass`: a permitted loss has the result `not applicable`, and is shown as LOST. */
  loss?: DataLoss
  /** With `not applicable`: the capability or fault that the cluster does not offer. */
  lacks?: Need
  /** What a pass of the run does not cover because of this verdict. */
  limit?: Limit
  /** With `unknown`: why the check cannot tell. */
  reason?: UnknownReason
  /** With `unknown`: the part of the reason that other verdicts may share. Absent: all of `because`. */
  cause?: string
  /** The code of the error that ended the step, if this verdict reports one. */
  errorCode?: string
  /** Present if it is the failure with which a finding begins. */
  finding?: Finding
  /** For `verify restart`: the totals of its search. */
  restartCounts?: RestartCounts
  /** With `not applicable`: it would be a failure on another file system than the run's, and is shown as WARNING. */
  warning?: true
  /** With `warning`: the reason for which `--accepted` lists this failure. It is shown as ACCEPTED. */
  accepted?: string
  /** What an entry in that list must name. Absent: it cannot be accepted. */
  signature?: Signature
  /** The entries that `finding accept` writes, if one entry with `signature` would not accept all of its failures. */
  acceptedBy?: Signature[]
  /** For a loss on tracked disks: the kills that may have caused it. */
  kills?: KillTrace[]
  /** What a failure has found: the first anomaly of each kind and node. docs/checks.md lists the kinds. */
  anomalies?: DescribedAnomaly[]
  /** For a crash search: its required work, which takes the place of this verdict in the run's list. */
  work?: WorkItem[]
  /** With `unknown`: the flags accept all of its open work, so it is shown as PARTIAL. */
  partial?: true
  /** With `E`: what it examined, if chronik collected that. */
  source?: 'client history'
  /** The command that repeats it. */
  again: string
}

/** What a check returns. The runner adds the check's id and how to repeat it. */
export type Judgement = Omit<Verdict, 'check' | 'title' | 'again'>

/** A result as it is displayed. */
export type Outcome = Result | 'lost' | 'warning' | 'accepted' | 'partial' | 'missed'

/** A verdict, a step or a run. */
export type WithResult = Pick<Verdict, 'result' | 'loss' | 'warning' | 'accepted' | 'partial'> & {
  checks?: readonly WithResult[]
  /** Of a step: its fault came at another moment than it intended. */
  missed?: string
}

/** A permitted loss is shown as LOST, never as PASS. A step that has nothing but warnings is shown as WARNING. */
export function outcomeOf({result, loss, warning, accepted, partial, checks, missed}: WithResult): Outcome {
  if (result === 'not applicable' && accepted) return 'accepted'
  const unknowns = checks?.filter(c => c.result === 'unknown') ?? []
  if (result === 'unknown' && (partial || (unknowns.length > 0 && unknowns.every(c => c.partial)))) return 'partial'
  if (result === 'not applicable' && (warning || (!loss && checks?.some(c => c.warning)))) return 'warning'
  if (result === 'pass' && !loss && missed !== undefined) return 'missed'
  return loss && (result === 'pass' || result === 'not applicable') ? 'lost' : result
}

/** A failure, an accepted finding or a warning: they are shown with all of their evidence. */
export function isViolation(verdict: WithResult): boolean {
  return verdict.result === 'fail' || ['warning', 'accepted'].includes(outcomeOf(verdict))
}

/** Undefined unless the verdict is a finding of the crash search. */
export function crashOf({finding}: Pick<Verdict, 'finding'>): CrashFinding | undefined {
  return finding?.of === 'crash' ? finding.details : undefined
}

/** Undefined unless the verdict is a finding of `verify restart`. */
export function restartOf({finding}: Pick<Verdict, 'finding'>): RestartFinding | undefined {
  return finding?.of === 'restart' ? finding.details : undefined
}

/** Those two searches start programs of their own, so the lab's cluster has no part in their findings. */
export function isFoundBySearch(verdict: Pick<Verdict, 'finding'>): boolean {
  return (crashOf(verdict) ?? restartOf(verdict)) !== undefined
}

/** What a warning lost would be lost only on another file system, so it is no loss of the run. */
export function lossOf({loss, warning}: Pick<Verdict, 'loss' | 'warning'>): DataLoss | undefined {
  return warning ? undefined : loss
}

const WORST_FIRST: readonly Outcome[] = [
  'fail',
  'unknown',
  'partial',
  'lost',
  'accepted',
  'warning',
  'missed',
  'pass',
  'not applicable',
]

export function isWorse(outcome: Outcome, than: Outcome): boolean {
  return WORST_FIRST.indexOf(outcome) < WORST_FIRST.indexOf(than)
}

/** The worst result wins: fail, then unknown, then pass. No result, or only "not applicable", is unknown. */
export function worst(results: readonly Result[]): Result {
  let found: Result = 'not applicable'
  for (const result of results) if (isWorse(result, found)) found = result
  return found === 'not applicable' ? 'unknown' : found
}

type Counted = Pick<Verdict, 'result' | 'loss' | 'lacks' | 'warning'> & Partial<Pick<Verdict, 'check'>>

/**
 * An injected fault (`fault-happened`) is not a pass if every check of its effect needs something that the cluster
 * lacks.
 */
export function nothingApplies(checks: readonly Counted[]): boolean {
  const isVoid = (c: Counted): boolean =>
    c.result === 'not applicable' || (c.check === 'fault-happened' && c.result === 'pass')
  return checks.some(c => c.lacks) && checks.every(c => isVoid(c) && !lossOf(c))
}

/** `endedEarly`: the checks that were not reached might have failed, so the result is at best unknown. */
type Ending = {endedEarly?: boolean}

/** The worst result of a step's checks. It is "not applicable" when all are, or when a loss was permitted. */
export function worstOfStep(checks: readonly Counted[], {endedEarly}: Ending = {}): Result {
  if (endedEarly) return worst([worstOfStep(checks), 'unknown'])
  if (checks.length > 0 && checks.every(c => c.result === 'not applicable')) return 'not applicable'
  if (nothingApplies(checks)) return 'not applicable'
  const result = worst(checks.map(c => c.result))
  return result === 'pass' && checks.some(lossOf) ? 'not applicable' : result
}

/** The loss to show for several verdicts, steps or runs: the first that is not permitted, or else the first. */
export function worstLoss(all: ReadonlyArray<Pick<Verdict, 'loss' | 'warning'>>): DataLoss | undefined {
  const losses = all.flatMap(one => lossOf(one) ?? [])
  return losses.find(loss => !loss.permitted) ?? losses[0]
}

export interface Parts {
  expected: string
  seen: string
  because?: string
  nodes?: number[]
  lines?: VerdictLine[]
  cites?: Cite[]
  entries?: FaultyEntries[]
}

export function pass(parts: Parts & {occasions: number}): Judgement {
  return {...judgement('pass', parts), occasions: parts.occasions}
}

/** `seen` and `nodes` are those of the anomalies, unless they are given. */
export function fail(parts: Omit<Parts, 'seen'> & {seen?: string; anomalies: readonly ReportedAnomaly[]}): Judgement {
  const all = parts.anomalies.map(anomaly => ({...anomaly, text: describeAnomaly(anomaly)}))
  const sentences = distinct(all.map(({text}) => text))
  const {seen = some(sentences, 3, '; '), nodes = distinct(all.flatMap(one => one.nodes))} = parts
  const alike = groupedBy(all, ({kind, nodes: own, identity, facts}) =>
    JSON.stringify([kind, own, identity, facts.callPath]),
  )
  return {...judgement('fail', {...parts, seen, nodes}), anomalies: [...alike.values()].map(([first]) => first)}
}

export function unknown(parts: Parts & {reason: UnknownReason}): Judgement {
  return {...judgement('unknown', parts), reason: parts.reason}
}

export function notApplicable(because: string): Judgement {
  return judgement('not applicable', {expected: '', seen: '', because})
}

/** The check does not apply, and the last line names that as a limit of the run's verdict. */
export function notTested(limit: Limit): Judgement {
  return {...notApplicable(limit.why), limit}
}

export function notOffered({need, reason}: UnmetNeed): Judgement {
  return {...notApplicable(reason), lacks: need}
}

function judgement(result: Result, p: Parts): Judgement {
  return {
    result,
    nodes: p.nodes ?? [],
    expected: p.expected,
    seen: p.seen,
    because: p.because ?? '',
    lines: p.lines ?? [],
    cites: p.cites ?? [],
    ...(p.entries && {entries: p.entries}),
  }
}
