import {type Lacks, type Need, unmetNeed} from '../../base/contracts/capabilities.ts'
import type {Check, FailureMeaning} from '../check.ts'
import {nameOfStoredCheck} from '../short-ids.ts'
import type {Verdict} from '../verdict.ts'
import * as all from './all.ts'

type Registered = (typeof all)[keyof typeof all]
export type CheckName = Registered['name']

const ALL: readonly Registered[] = Object.values(all).sort((a, b) => (a.name < b.name ? -1 : 1))

/** Every built-in check by its name, in alphabetical order. */
export const CHECKS: ReadonlyMap<string, Check> = new Map(ALL.map(check => [check.name, check]))

/** Finds the check that a lab asks for. */
export function findCheck(name: string): Check | undefined {
  return CHECKS.get(nameOfStoredCheck(name))
}

/**
 * What it means if this verdict is a failure. Undefined for a lab's own assertion, which can mean anything.
 * The checks of workloads and the combined check of a history are not registered, and judge what clients have seen.
 */
export function meaningOf({check}: Pick<Verdict, 'check'>): FailureMeaning | undefined {
  return check === 'lab-assertion' ? undefined : (CHECKS.get(check)?.failureMeans ?? 'client anomaly')
}

/** A workload's anomalies count too: a lost write may show only as a stale read. */
export function showsLoss(verdict: Verdict): boolean {
  const {anomalies, loss, result} = verdict
  return loss !== undefined || (result === 'fail' && (meaningOf(verdict) === 'data loss' || anomalies !== undefined))
}

/**
 * The checks that an engine with these `lacks` gains by offering all of `added`. Without `lacks`: every check that
 * depends on one of them.
 */
export function checksAddedBy(added: readonly Need[], lacks: Lacks = {}): CheckName[] {
  const withReason = (reason?: string): Lacks => ({...lacks, ...Object.fromEntries(added.map(need => [need, reason]))})
  const [before, after] = [withReason('not offered'), withReason(undefined)]
  return ALL.filter(({needs}) => unmetNeed(before, needs) && !unmetNeed(after, needs)).map(check => check.name)
}
