// Injects an error into a reused process first. Only a pass counts, and anything else is tried again in a new process.

import type {FullCheck} from '../check/full-check.ts'
import type {Injector} from '../check/injector.ts'
import type {CheckState, ErrorCheck, OfGroup} from '../check/interfaces.ts'
import type {SearchState} from '../search-state.ts'
import type {Subject} from '../subject.ts'
import type {Injection, Timeline} from '../trace/timeline.ts'
import type {PostponedRecoveries} from './postponed-recoveries.ts'

interface Parts {
  subject: Subject
  search: SearchState
  full: FullCheck
  postponed: PostponedRecoveries
  /** It need not confirm a timeout, because a new process repeats the whole run then. */
  checkState: CheckState
}

/** A new process also repeats the first pass of each error at each site, because a handler may act only once. */
export function reusingProcessesForErrors(injector: Injector, parts: Parts): ErrorCheck {
  const {subject, search} = parts
  const {reuse, results} = search
  if (subject.reusesOnlyRuntime) return injector

  return {
    async run(injection, purpose) {
      const {fault, rule, step} = injection
      const hasPassed = fault === 'error' && reuse.isTrusted && (await passes(injection, purpose, injector, parts))
      if (hasPassed && reuse.acceptsPass([`error ${rule.action} ${rule.value} ${rule.times} at ${step.site}`])) {
        results.add(purpose.group, 'pass')
        return {result: 'pass'}
      }
      const ending = await injector.run(injection, purpose)
      if (hasPassed && ending.result === 'fail') reuse.distrust('it passed an injected error that a new one failed')
      return ending
    },
  }
}

/** Says whether the run in a reused process and all its crashes pass, and need no second crash at once. */
async function passes(injection: Injection, purpose: OfGroup, injector: Injector, parts: Parts): Promise<boolean> {
  const {subject, search, full, postponed, checkState} = parts
  const {equalStates} = search.shared
  const replay = await subject.replay(injection, {reusesProcess: true})
  if ('missed' in replay || replay.failed || replay.whyUndecided !== undefined) return false

  let needsSecondCrashes = false
  // Only the run in a new process can get second crashes, so it must not skip the state that has them.
  const withoutTrace: CheckState = async (state, request) => {
    const secondCrashesAtOnce = postponed.withoutPostponed(request, key => {
      equalStates.forget(state)
      return injector.run(injection, {...purpose, key})
    })
    const secondCrashesOf = (recovery: Timeline): undefined => {
      needsSecondCrashes ||= secondCrashesAtOnce(recovery) !== undefined
    }
    const outcome = await checkState(state, {...request, secondCrashesOf, reusesProcess: true})
    if (needsSecondCrashes) equalStates.forget(state)
    return outcome
  }

  const crashes = injector.crashesOf(replay.timeline, purpose)
  for (const {crash} of crashes) {
    if (!search.hasTime) return false
    const {result} = await full.probe(crash, withoutTrace)
    if (result !== 'pass' || needsSecondCrashes) return false
  }
  return crashes.length > 0
}
