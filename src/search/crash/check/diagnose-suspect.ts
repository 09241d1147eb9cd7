// Diagnoses a state that has failed, and revises the verdict of its item in the ledger.

import {type Ending, OUT_OF_TIME} from '../../../base/contracts/work.ts'
import {siteOf} from '../../../disk/tracer/sites.ts'
import {investigate} from '../diagnosis/investigation.ts'
import type {Finding, Suspect} from '../finding/finding.ts'
import type {Crash} from '../plan/task.ts'
import type {SearchState} from '../search-state.ts'
import {keeping, lostSteps} from '../trace/state-losses.ts'
import {faultOf} from '../trace/timeline.ts'
import type {Checker} from './checker.ts'
import type {FullCheck} from './full-check.ts'

/** Explains a failure, and checks its state again without that bug. Returns false if the time has run out first. */
export async function diagnoseSuspect(
  suspect: Suspect,
  {checker, full}: {checker: Checker; full: FullCheck},
  search: SearchState,
): Promise<boolean> {
  const {findings, severity, knownBugs, results, ledger} = search
  const {state, group, crash, key} = suspect
  let ending: Ending = {result: 'fail'}
  let rest: Crash | undefined
  if (!knownBugs.hasKnownLoss(suspect) && !knownBugs.explains(suspect)) {
    const finding = await investigate(suspect, checker, search)
    if (finding.undecided === 'no time') return false
    blame(finding, search)
    if (group) findings.addCell(finding, group)
    ending = severity.endingOf(finding)
    if (!knownBugs.areSkipped) rest = withoutLoss(suspect, finding)
  } else if (group && knownBugs.explains(suspect)) {
    for (const finding of findings.failingLike(suspect)) findings.addCell(finding, group)
  }
  findings.suspects.delete(suspect)
  if (knownBugs.hasKnownLoss(suspect)) rest = crash
  if (rest) {
    // The known bug may have hidden another one in this state.
    if (group && severity.isPossible(state)) results.coverage.withdraw(group)
    ending = search.hasTime ? await full.check(rest) : OUT_OF_TIME
  } else if (group) knownBugs.addDuplicate(group)
  // If the search has started again since the failure, the item gets a new check instead.
  if (key !== undefined && ledger.hasEnded(key)) ledger.end(key, ending)
  return true
}

/** Marks the site of the cause in the coverage. */
function blame(finding: Finding, {severity, results, findings}: SearchState): void {
  const {culprit, state} = finding
  if (!culprit || ![undefined, 'accepted'].includes(severity.whyWarning(finding))) return
  const cell = {site: siteOf(culprit.step.operation), fault: faultOf(state)}
  results.coverage.blame(cell)
  findings.addCell(finding, cell)
}

/**
 * The same crash, in which the operations survive whose loss the finding explains. It is undefined if none was lost.
 */
function withoutLoss({state, crash}: Suspect, {lost}: Finding): Crash | undefined {
  const kill = keeping(state, ({step, isTorn}) => step.site === lost?.site && (isTorn || !lost.isTorn))
  return lostSteps(kill).length < lostSteps(state).length ? {...crash, kill, variant: undefined} : undefined
}
