// Recognises, without a diagnosis, that a failure comes from a missing fsync which the user has accepted. Most power
// losses of such a program fail, so diagnosing each one would take most of the search's time.
import {reasonFor} from '../../../checks/accepted-findings.ts'
import {isSync} from '../../../disk/tracer/sites.ts'
import {injectedStep} from '../diagnosis/error.ts'
import type {SearchState} from '../search-state.ts'
import type {Failed} from '../subject.ts'
import {keeping, lostSteps} from '../trace/state-losses.ts'
import {type CrashState, cutOf} from '../trace/timeline.ts'
import {isMissingSync, signatureOf} from './signature.ts'

/**
 * Returns the same crash, except that the accepted site loses nothing. That state must pass; otherwise the program has
 * another bug too. Returns undefined unless the lost write belongs to a request that the site has left unsynced, and
 * the list accepts the missing fsync for that kind of request.
 */
export function withoutAcceptedLoss(
  state: CrashState,
  {violations}: Failed,
  {findings, severity, options: {accepted}}: Pick<SearchState, 'findings' | 'severity' | 'options'>,
): CrashState | undefined {
  const [violation, ...others] = violations
  if (!accepted || others.length > 0 || !violation.lost || followsFailedSync(state)) return undefined
  for (const finding of findings.diagnosed) {
    const {culprit, lost} = finding
    if (!culprit || !lost || !isMissingSync(culprit) || severity.whyWarning(finding) !== 'accepted') continue
    const isAccepted = lostSteps(state).some(({step}) => {
      if (step.site !== lost.site) return false
      const signature = signatureOf({state, violation, culprit: {...culprit, step}})
      return signature?.requests?.length && reasonFor(signature, accepted)
    })
    if (isAccepted) return keeping(state, ({step}) => step.site === lost.site)
  }
  return undefined
}

/** After a failed fsync, data may be unsynced because the program has ignored the error, which is another bug. */
function followsFailedSync(state: CrashState): boolean {
  const failed = injectedStep(state)
  const {timeline, node} = state
  if (failed && isSync(failed.operation)) return true
  return timeline.disk(node).failedWritesAt(cutOf(state, node)).length > 0
}
