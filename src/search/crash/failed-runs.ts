// Makes findings of the runs that have done harm without any fault.
import {FILE_SYSTEM_MODELS} from '../../base/contracts/power-loss.ts'
import type {SearchState} from './search-state.ts'
import type {Subject} from './subject.ts'
import {endOf, type Timeline} from './trace/timeline.ts'

const NO_CRASHES = 'the program fails without any fault, so no crash was tried'

export function reportFailedRuns(traced: Timeline, subject: Subject, search: SearchState): void {
  for (const timeline of traced.failedRuns) {
    if (!timeline.failure) continue
    const {violations, evidence, repeats} = timeline.failure
    const end = endOf(timeline)
    search.addFinding({
      // The folder of the finding gets the disk on which the run began, because its script repeats every request.
      state: {...end, cuts: new Map([[end.node, 0]]), step: undefined},
      violation: violations[0],
      evidence,
      subject,
      scope: {skipped: []},
      fileSystems: [...FILE_SYSTEM_MODELS],
      repeats,
      undecided: 'no crash',
      isOptional: repeats.failed < repeats.tried || undefined,
    })
  }
  if (!traced.failure) return
  const {script} = traced
  search.traces.addUntraceable(script, NO_CRASHES)
  const ending = {result: 'open', reason: 'no verdict', detail: NO_CRASHES} as const
  search.ledger.note(`failed ${script}`, {kind: 'trace', name: script}, ending)
}
