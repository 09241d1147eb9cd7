// Chooses among the three plans.
import type {CrashSelector} from '../../../base/contracts/crash-search.ts'
import type {Timeline} from '../trace/timeline.ts'
import {addingXfs} from './file-systems.ts'
import {regressionTest} from './regression-test.ts'
import type {SearchPlan} from './search-plan.ts'
import {selectedSites} from './selected-sites.ts'
import {type PlannedSubject, type PlanRequest, wholeSearch} from './whole-search.ts'

/** `first`: the first trace of the search. */
export function choosePlan(
  {planner, scripts, events}: PlannedSubject,
  request: PlanRequest,
  selector: CrashSelector | undefined,
  first: Timeline,
): SearchPlan {
  const subject = {planner: addingXfs(planner), scripts, events}
  if (!selector) return wholeSearch(subject, request)
  if (selector.finding) return regressionTest(subject, request, selector, first)
  return selectedSites(subject, request, selector)
}
