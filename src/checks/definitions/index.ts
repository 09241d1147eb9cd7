import {type Lacks, type Need, unmetNeed} from '../../base/contracts/capabilities.ts'
import type {Check} from '../check.ts'
import {nameOfStoredCheck} from '../short-ids.ts'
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
 * The checks that an engine with these `lacks` gains by offering all of `added`. Without `lacks`: every check that
 * depends on one of them.
 */
export function checksAddedBy(added: readonly Need[], lacks: Lacks = {}): CheckName[] {
  const withReason = (reason?: string): Lacks => ({...lacks, ...Object.fromEntries(added.map(need => [need, reason]))})
  const [before, after] = [withReason('not offered'), withReason(undefined)]
  return ALL.filter(({needs}) => unmetNeed(before, needs) && !unmetNeed(after, needs)).map(check => check.name)
}
