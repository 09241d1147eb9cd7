// Repeats a check whose first outcome cannot be used.
import type {SearchState} from '../search-state.ts'
import type {CheckOutcome, Subject} from '../subject.ts'
import type {Timeline} from '../trace/timeline.ts'
import type {CheckState} from './interfaces.ts'

/** A kill between an operation and its record makes one trace inexact, but hardly so many in a row. */
const RECOVERIES_MAX = 6

/** A slow machine can cause a timeout, or leave a check without a verdict. That state gets its whole time limit. */
export function confirmingTimeouts(check: CheckState, {findings, results}: SearchState): CheckState {
  const isNewTimeout = (outcome: CheckOutcome): boolean =>
    outcome.result === 'fail' && outcome.violations.every(one => one.harm === 'unavailable' && !findings.hasSeen(one))

  return async (state, request) => {
    const outcome = await check(state, request)
    if (outcome.result !== 'unknown' && !isNewTimeout(outcome)) return outcome
    const again = await check(state, {...request, isThorough: true})
    if (again.result === 'pass') results.counts.slow++
    return again
  }
}

/**
 * Checks a state in a new process. If its recovery has required second crashes, the check is repeated until that
 * recovery has an exact trace. Without such a trace, the search cannot pass.
 */
export function inNewProcess(subject: Subject, {budget, ledger}: Pick<SearchState, 'budget' | 'ledger'>): CheckState {
  return async (state, {secondCrashesOf, ...options}) => {
    for (let tried = 1; ; tried++) {
      let isTraceRequired = false
      const wantsTrace = (recovery: Timeline): boolean => {
        const secondCrashes = secondCrashesOf?.(recovery)
        isTraceRequired = secondCrashes === 'required'
        return secondCrashes !== undefined
      }
      const outcome = await subject.check(state, {
        ...options,
        reusesProcess: false,
        wantsTrace: secondCrashesOf && wantsTrace,
      })
      if (outcome.result !== 'pass' || outcome.recovery || !isTraceRequired) return outcome
      if (tried < RECOVERIES_MAX && budget.allows('required')) continue

      const reason = tried === RECOVERIES_MAX ? 'inexact trace' : 'out of time'
      const detail = 'recovery changes files in a way that the trace does not show, so it had no second crash'
      ledger.note(`recovery ${reason}`, {kind: 'trace', name: 'a recovery'}, {result: 'open', reason, detail})
      return outcome
    }
  }
}
