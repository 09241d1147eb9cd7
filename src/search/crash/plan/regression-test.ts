// The plan of the regression test that is written for a finding. regression.ts has its tasks.
import type {CrashSelector, TestedBug} from '../../../base/contracts/crash-search.ts'
import {isOfTest, patternOf} from '../../../checks/accepted-findings.ts'
import type {Timeline} from '../trace/timeline.ts'
import {
  isEvidenceFor,
  lacksOperationOf,
  PASSES_IF_INTERMITTENT,
  type RegressionOptions,
  regressionGroups,
} from './regression.ts'
import type {SearchPlan} from './search-plan.ts'
import {otherRequiredScripts, selectedSites} from './selected-sites.ts'
import {type PlannedSubject, type PlanRequest, wholeSearch} from './whole-search.ts'

/**
 * Harm that needs no crash at an operation may depend on a race, so its regression test is repeated this many times.
 */
const REPEATS = {cleanRestarts: 6, events: 3}

/** `first`: the trace of the finding's script. */
export function regressionTest(
  subject: PlannedSubject,
  request: PlanRequest,
  selector: CrashSelector,
  first: Timeline,
): SearchPlan {
  const whole = wholeSearch(subject, request)
  const {work, checks, workers, failures} = selectedSites(subject, request, selector)
  const isAtOperation = selector.file !== undefined
  const bug: TestedBug = {
    cause: selector.finding && patternOf(selector.finding),
    call: selector.call,
    file: selector.file,
    harm: selector.finding?.harm,
  }
  // Only the wider search can show that an accepted bug has gone.
  const skipsWiderSearch = request.hasHadWiderSearch && !request.accepted?.entries.some(entry => isOfTest(entry, bug))
  const options = {
    ...request,
    keeps: skipsWiderSearch ? keptAfterWiderSearch(selector) : subject.planner.withSelector.regressionKeeps,
    hasOptional: request.forMs !== undefined,
  }
  // A fix may have moved the operation to another script.
  const looksInOtherScripts = !first.event && lacksOperationOf(first, selector)
  const searchesOtherScripts = looksInOtherScripts || options.keeps === 'all'
  const runs = selector.finding?.after?.fault ? 'recovery' : 'trace'
  return {
    work: {
      ...work,
      scripts: searchesOtherScripts ? otherRequiredScripts(subject, work.firstScript) : work.scripts,
      tasksOf(timeline, contexts) {
        const {groups, extent} = whole.work.tasksOf(timeline, contexts)
        const hasFirstStep = looksInOtherScripts || options.keeps !== 'all' || timeline.script === first.script
        return {groups: regressionGroups(timeline, groups, selector, {...options, hasFirstStep}), extent}
      },
      contextsToTry: whole.work.contextsToTry,
      // Without a time limit, the groups above have only a few optional tasks.
      optional: 'all',
      cleanRestarts: isAtOperation ? 1 : cleanRestartsFor(selector),
      runsOfFirstEvent: () => (isAtOperation ? 1 : REPEATS.events),
      firstStep: {isAtOperation},
      testedBug: skipsWiderSearch ? undefined : bug,
      evidence: {
        counts: group => isEvidenceFor(selector, group),
        isNeeded: () => isAtOperation,
        whyAbsent: `no ${runs} has an operation on ${selector.file} that could be checked, so nothing shows that the bug is fixed`,
      },
    },
    checks: {...checks, usesLoneNodes: false},
    workers,
    failures: {
      ...failures,
      limitsDuplicates: false,
      testedLoss: selector.finding?.lost,
    },
  }
}

function cleanRestartsFor({finding}: CrashSelector): number {
  return finding?.isIntermittent ? PASSES_IF_INTERMITTENT : REPEATS.cleanRestarts
}

/**
 * A test of a second crash always needs the tasks near the bug, because their states lead to the recoveries that are
 * crashed.
 */
function keptAfterWiderSearch(selector: CrashSelector): RegressionOptions['keeps'] {
  return selector.finding?.after?.fault ? 'those near the bug' : 'none'
}
