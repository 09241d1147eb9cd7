// The plan of a search without a selector.
import type {AcceptedList} from '../../../base/contracts/accepted-findings.ts'
import type {CrashCoverage} from '../../../base/contracts/crash-search.ts'
import type {Subject} from '../subject.ts'
import {MAIN_SCRIPT} from '../trace/timeline.ts'
import {contextsOf} from './contexts.ts'
import type {FailurePolicy, SearchPlan} from './search-plan.ts'
import type {PlanOptions} from './task.ts'

/** What a plan needs to know about the subject. Its scripts are known once it has been traced. */
export type PlannedSubject = Pick<Subject, 'planner' | 'scripts' | 'events'>

/** The user's flags. */
export interface PlanRequest extends PlanOptions {
  forMs?: number
  shard?: CrashCoverage['shard']
  failFast?: boolean
  accepted?: AcceptedList
  allowsDataLoss?: boolean
  noShortcuts?: boolean
  /** For a regression test: the search that follows its own crash has passed in an earlier test of the same command. */
  hasHadWiderSearch?: boolean
}

export function wholeSearch({planner, scripts = [], events = []}: PlannedSubject, request: PlanRequest): SearchPlan {
  const {forMs, shard, failFast = false, noShortcuts = false} = request
  const optional = forMs === undefined ? planner.optional : 'all'
  const options = {...request, omitsWarnings: optional !== 'all'}
  return {
    work: {
      firstScript: MAIN_SCRIPT,
      scripts,
      events,
      tasksOf: (timeline, contexts) => planner.plan(timeline, contexts, options),
      tasksAfterError: timeline =>
        planner.plan(timeline, [...contextsOf(timeline, request.fileSystem).values()], {
          ...request,
          omitsWarnings: true,
        }),
      contextsToTry: (_timeline, ofSite) => ofSite,
      priorityOf: planner.priorityOf,
      optional,
      cleanRestarts: 1,
      coversProgram: true,
      // All sites may belong to other shards.
      evidence: {counts: () => true, isNeeded: ({hasSites}) => hasSites || shard === undefined},
    },
    checks: {
      usesLoneNodes: !noShortcuts,
      samples: planner.checks.samples && !noShortcuts,
      sensitivityStatesMax: planner.checks.sensitivityStatesMax,
      secondCrashGoesTo: planner.checks.hasDigests ? 'earliest crash' : 'first traced',
    },
    workers: planner.workers,
    failures: {
      endsAtFirstFailure: failFast,
      skipsKnownBugs: skipsKnownBugsWith(request),
      limitsDuplicates: true,
      treatsSiblingsAlike: true,
      warnsOfDirectories: false,
    },
  }
}

/** A list that is being written must get every finding, even after the first failure. */
function skipsKnownBugsWith({accepted, noShortcuts}: PlanRequest): FailurePolicy['skipsKnownBugs'] {
  if (!accepted) return noShortcuts ? 'after a failure' : 'always'
  return accepted.isWritten ? 'never' : 'after a failure'
}
