// Decides which failures of a run show one bug. The terminal, the list of accepted findings, `explore` and the summary
// of several runs all use these groups.

import {type DescribedAnomaly, harmRank} from '../base/contracts/anomaly.ts'
import {BROKEN_RULE} from '../base/contracts/raft-story.ts'
import {GENERATED_CALLS} from '../base/contracts/workload-names.ts'
import type {NodeId} from '../base/ids.ts'
import {groupedBy} from '../base/lists.ts'
import {slug} from '../base/slug.ts'
import {NOT_SEEN} from '../checks/timeouts.ts'
import {isFoundBySearch} from '../checks/verdict.ts'
import type {NumberedVerdict, StepReport} from '../lab/results.ts'
import {incidentStepId} from '../lab/schedule/model.ts'

/** One way in which a verdict has failed. */
export interface Failure {
  verdict: NumberedVerdict
  anomaly: DescribedAnomaly
  /** Failures with the same key show the same bug, also in different runs. */
  key: string
  /** A short form of the key, for the names of files. */
  name: string
  step: StepReport
  /** Present if rapid faults or a schedule have led to it. All of their steps count as one. */
  under?: 'rapid faults' | 'a schedule'
}

/** It begins with the failure that explains the others. */
export type FailureGroup = [Failure, ...Failure[]]

const NAME_WORDS_MAX = 10

/** A cluster that does not recover has one or the other of these in each run. */
const NO_RECOVERY: readonly string[] = ['no-leader', 'late-leader', 'no-writes', 'not-caught-up', NOT_SEEN]

/** The failures of these steps, the most serious first. */
export function failuresOf(steps: readonly StepReport[]): Failure[] {
  const firstFault = steps.findIndex(step => step.hasRapidFaults || step.id === incidentStepId(0))
  // The faults need not be the cause if the cluster had failed before them.
  const hasFaults = firstFault >= 0 && !steps.slice(0, firstFault).some(({result}) => result === 'fail')
  const kindOfFaults = steps.some(step => step.hasRapidFaults) ? 'rapid faults' : 'a schedule'
  const all = steps.flatMap(step =>
    step.checks
      .filter(({result}) => result === 'fail')
      .flatMap(verdict =>
        leadingAnomalies(verdict).map(
          (anomaly): Failure => ({
            verdict,
            anomaly,
            ...keyOf(verdict, anomaly),
            step,
            under: hasFaults ? kindOfFaults : undefined,
          }),
        ),
      ),
  )
  const rank = (failure: Failure): number => (explainsDivergence(failure, all) ? -1.5 : rankOf(failure))
  return all.toSorted((a, b) => rank(a) - rank(b))
}

/** A replica that does not catch up differs from the others. That explains no loss and no crash. */
function explainsDivergence({anomaly}: Failure, all: readonly Failure[]): boolean {
  if (anomaly.kind !== 'not-caught-up') return false
  const hasWorse = all.some(other => other.anomaly.harm === 'loss' || other.anomaly.harm === 'crash')
  return !hasWorse && all.some(other => isDivergenceOf(anomaly.nodes, other))
}

function isDivergenceOf(nodes: readonly NodeId[], {anomaly, verdict}: Failure): boolean {
  return anomaly.harm === 'divergence' && verdict.nodes.some(node => nodes.includes(node))
}

/** `failures` are in the order of `failuresOf`. */
export function groupFailures(failures: readonly Failure[]): FailureGroup[] {
  const groups: FailureGroup[] = []
  for (const failure of failures) {
    const group =
      groups.find(some => some.some(other => repeats(failure, other))) ??
      groups.find(([first]) => explains(first, failure))
    if (group) group.push(failure)
    else groups.push([failure])
  }
  return groups
}

export function isNoRecovery({kind}: DescribedAnomaly): boolean {
  return NO_RECOVERY.includes(kind)
}

export function workloadOf({anomaly}: Pick<Failure, 'anomaly'>): unknown {
  return anomaly.facts.workload
}

/** Has it harmed what all workloads rely on? */
export function isSevere(failure: Failure): boolean {
  const {harm, kind} = failure.anomaly
  return workloadOf(failure) === undefined && (kind === BROKEN_RULE || harm === 'loss' || harm === 'divergence')
}

/** The worst anomaly of a verdict, or one of each identity, such as each kind of a workload and each panic. */
function leadingAnomalies(verdict: NumberedVerdict): DescribedAnomaly[] {
  const all = (verdict.anomalies ?? []).toSorted((a, b) => harmRank(a) - harmRank(b))
  const byIdentity = groupedBy(all, anomaly => (anomaly.identity ? keyOf(verdict, anomaly).key : ''))
  return [...byIdentity.values()].map(([first]) => first)
}

function keyOf({check, loss}: NumberedVerdict, anomaly: DescribedAnomaly): Pick<Failure, 'key' | 'name'> {
  const {facts, harm, identity, kind} = anomaly
  const named = (name: string, ...more: unknown[]): Pick<Failure, 'key' | 'name'> => ({
    key: [name, ...more].join('\n'),
    name: slug(name).split('-').slice(0, NAME_WORDS_MAX).join('-'),
  })
  if (harm === 'crash') return named(`node crash ${identity?.[0] ?? ''}`, identity?.[1], facts.callPath)
  // One diverged replica differs in many fields.
  if (facts.workload !== undefined)
    return named(`fails ${facts.workload} ${facts.workload === GENERATED_CALLS ? '' : kind}`)
  if (identity) return named(`fails ${kind === BROKEN_RULE ? `${check} ` : ''}${identity[0]}`, check, ...identity)
  if (loss) return named('lost records')
  if (kind === 'replica-differs') return named('replicas diverge')
  if (harm === 'timeout') return named(isNoRecovery(anomaly) ? 'no recovery' : kind)
  return named(`fails ${check === 'lab-assertion' ? kind : check}`)
}

/**
 * A broken rule comes first. Rapid faults end at their first failure, so whatever else they find is likely to follow
 * from that. Otherwise the harm decides, and a node that does not catch up is the likeliest cause of other timeouts.
 */
function rankOf(failure: Failure): number {
  const {anomaly, under} = failure
  const workload = workloadOf(failure)
  if (anomaly.kind === BROKEN_RULE) return -2
  if (anomaly.harm === 'timeout') return 10 + (workload !== undefined ? 2 : anomaly.kind === 'not-caught-up' ? 0 : 1)
  if (workload !== undefined) return workload === GENERATED_CALLS ? 9 : 5 + harmRank(anomaly)
  return under === 'rapid faults' ? -1 : harmRank(anomaly)
}

/** Each finding of a search is a bug of its own. Losses in different topics are different losses. */
function repeats(one: Failure, other: Failure): boolean {
  if (isOfSearch(one) || isOfSearch(other) || one.key !== other.key) return false
  const [topic, otherTopic] = [one, other].map(({anomaly, verdict}) =>
    verdict.loss ? String(anomaly.facts.group ?? '').split('/')[0] : '',
  )
  return one.step === other.step || topic === otherTopic || topic === '' || otherTopic === ''
}

/** Is `later`, which does not rank before `first`, likely to follow from it? */
function explains(first: Failure, later: Failure): boolean {
  if (isOfSearch(first) || isOfSearch(later)) return false
  if (first.anomaly.kind === BROKEN_RULE) return true
  const isAtOnce = first.under !== undefined || first.step === later.step
  const isInOrder = isAtOnce || first.step.number < later.step.number
  // A node that has lost its state often crashes. Any other crash is a bug of its own.
  if (later.anomaly.harm === 'crash')
    return isInOrder && isSevere(first) && later.anomaly.nodes.some(node => first.verdict.nodes.includes(node))
  if (first.anomaly.kind === 'not-caught-up' && isDivergenceOf(first.anomaly.nodes, later)) return isInOrder
  // Workloads share no data. Generated calls show only that the replicas differ, and another workload may say why.
  if (workloadOf(first) !== undefined) return isAtOnce && workloadOf(later) === GENERATED_CALLS
  if (later.anomaly.harm === 'timeout') return isInOrder
  if (workloadOf(later) === undefined) return isAtOnce
  return isAtOnce && (isSevere(first) || first.anomaly.harm === 'crash' || first.under === 'rapid faults')
}

/** A search has given it a finding or a signature. */
export function isOfSearch({verdict}: Pick<Failure, 'verdict'>): boolean {
  return verdict.finding ? isFoundBySearch(verdict) : verdict.signature !== undefined
}
