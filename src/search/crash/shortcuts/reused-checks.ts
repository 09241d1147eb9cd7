// Checks a state in a reused process first. Only its pass counts: everything that is reported comes from a new process.

import {PAGE_BYTES} from '../../../disk/power-loss/states/sparse-file.ts'
import type {Step} from '../../../disk/power-loss/states/step.ts'
import type {CheckState} from '../check/interfaces.ts'
import {withoutAcceptedLoss} from '../finding/accepted-loss.ts'
import type {SearchState} from '../search-state.ts'
import type {CheckOutcome, Scope, Subject} from '../subject.ts'
import {asKill, lostSteps} from '../trace/state-losses.ts'
import {type CrashState, faultOf, killAt, type Timeline} from '../trace/timeline.ts'
import {PASSED_FAILING_STATE} from './process-reuse.ts'
import {isBehindSuspicion} from './suspicious-states.ts'

/** How far the passes of a reused process are trusted. */
interface Policy {
  /** A new process repeats the first pass of each kind, and one in `sample` of all passes. */
  kindOfCrash(state: CrashState, scope: Scope): string
  sample?: number
  /** The program may have cached what an earlier state held. */
  hasCaches: boolean
  /** The machine may have caused this outcome. */
  isTimeout(outcome: CheckOutcome): boolean
  timeoutsPerPass?: number
}

const OF_PROGRAM: Policy = {
  kindOfCrash,
  hasCaches: true,
  isTimeout: outcome =>
    outcome.result === 'fail' && outcome.violations.every(({anomalies}) => anomalies?.includes('hang')),
}

/** A cluster has about one required state for each site, so the site is no part of a kind. */
const OF_RUNTIME: Policy = {
  kindOfCrash: (state, {startsOnce}) => {
    const {origin, event} = state.timeline
    return [faultOf(state), state.losses.size > 0, !origin, !event, startsOnce].join()
  },
  sample: 32,
  hasCaches: false,
  isTimeout: outcome =>
    outcome.result === 'unknown' ||
    (outcome.result === 'fail' && outcome.violations.every(({harm}) => harm === 'unavailable')),
  timeoutsPerPass: 1 / 16,
}

/** Only a request with `reusesProcess` goes to a reused process. */
export function reusingProcesses(
  inNewProcess: CheckState,
  subject: Subject,
  search: Pick<SearchState, 'reuse' | 'findings' | 'severity' | 'options'>,
): CheckState {
  const {reuse} = search
  const policy = subject.reusesOnlyRuntime ? OF_RUNTIME : OF_PROGRAM

  return async (state, request) => {
    if (!request.reusesProcess || request.isThorough) return inNewProcess(state, request)
    if (!reuse.isTrusted) {
      await subject.stopReusedProcesses?.()
      return inNewProcess(state, request)
    }

    const kinds = [policy.kindOfCrash(state, request)]
    if (policy.hasCaches && reuse.isNew(kinds[0])) await fillCaches(subject, state, request)
    // The trace of a reused process has no stacks, so a recovery that gets second crashes is made again.
    let hasSecondCrashes = false
    const wantsTrace = (recovery: Timeline): boolean => {
      if (policy.hasCaches) kinds.push(shapeOfRecovery(recovery))
      hasSecondCrashes = request.secondCrashesOf?.(recovery) !== undefined
      return false
    }
    const reused = await subject.check(state, {...request, wantsTrace})
    const needsNew = hasSecondCrashes || (policy.hasCaches && isBehindSuspicion(state))
    if (reused.result === 'pass' && reuse.acceptsPass(kinds, policy.sample) && !needsNew) return reused
    // A new process need not confirm a failure that the run accepts.
    if (reused.result === 'fail' && withoutAcceptedLoss(state, reused, search)) return reused

    let outcome = await inNewProcess(state, request)
    // A new process starts far more slowly, so its timeout is a disagreement only after the whole time limit.
    if (reused.result === 'pass' && subject.reusesOnlyRuntime && policy.isTimeout(outcome))
      outcome = await inNewProcess(state, {...request, isThorough: true})
    if (reused.result === 'pass' && outcome.result !== 'pass') {
      await subject.stopReusedProcesses?.()
      reuse.distrust(PASSED_FAILING_STATE)
      // The new process may not have started only because the reused one held a port, or a lock outside the directory.
      if (!showsDamage(outcome) && !subject.reusesOnlyRuntime) outcome = await inNewProcess(state, request)
    }
    if (outcome.result !== 'pass') return outcome
    if (reused.result === 'pass') {
      if (reused.responses !== outcome.responses) reuse.distrust('it read other data than a new one')
    } else if (policy.isTimeout(reused)) reuse.noteTimeout(policy.timeoutsPerPass)
    else reuse.distrust('it failed a state that a new one passed')
    return outcome
  }
}

/** The site of the crash, and those of the changes that it has lost or torn. */
function kindOfCrash(state: CrashState): string {
  const lost = new Set(lostSteps(state).map(({step, isTorn}) => `${isTorn ? 'torn' : 'lost'} ${nameOf(step)}`))
  return [`crash after ${state.step?.site}`, ...[...lost].sort()].join('|')
}

/** Which operations follow each other. It does not depend on how often a loop runs. */
function shapeOfRecovery(recovery: Timeline): string {
  const names = [...recovery.disks.keys()].flatMap(node => recovery.ownSteps(node)).map(nameOf)
  const successions = new Set(names.map((name, at) => `${names[at - 1]} > ${name}`))
  return ['recovery', ...[...successions].sort()].join('|')
}

/** Stores often treat large values differently. */
function nameOf({site, operation: {kind, length}}: Step): string {
  return kind === 'write' && length > PAGE_BYTES ? `large ${site}` : site
}

/**
 * Lets the reused process read the data that a state lacks. If it has a cache, it then disagrees with a new process,
 * whichever states it has checked before.
 */
async function fillCaches(subject: Subject, state: CrashState, {skipped}: Scope): Promise<void> {
  const {timeline, node, atMs, losses} = state
  const next = timeline.acknowledgements().find(one => one.atMs > atMs)
  const intact = [...(next ? [killAt(timeline, node, next.atMs)] : []), ...(losses.size > 0 ? [asKill(state)] : [])]
  for (const one of intact) await subject.check(one, {skipped, reusesProcess: true})
}

function showsDamage(outcome: CheckOutcome): boolean {
  return outcome.result === 'fail' && outcome.violations.some(({harm}) => harm === 'loss' || harm === 'wrong-data')
}
