// A node that cannot start is the most common bug, and the cheapest to find. So a lone node is started at each site,
// even if it does not show its records.

import {coversSite, type Task, type TaskGroup} from '../plan/task.ts'
import {categoriesOf, type Job, type Jobs} from '../scheduling/jobs.ts'
import type {SearchState} from '../search-state.ts'
import type {Checks} from '../shortcuts/checks.ts'

/** A start says nothing about the data, so it closes no item. If it fails, the cluster checks that state at once. */
export function addStartJobs(group: TaskGroup, search: SearchState, jobs: Jobs, checks: Checks): void {
  const {ledger} = search
  const screen = checks.screenFor(group)
  if (!screen || screen.showsWrites || !coversSite(group) || group.timeline.origin) return

  const run = async (task: Task): Promise<undefined> => {
    if (!ledger.isWaiting(task.key) || (await screen.startsAlone(group, task)) !== false) return
    if (!ledger.claim(task.key)) return
    const ending = search.addEnding(task.key, group, task, await checks.full.run(group, task, true))
    if (ending) ledger.end(task.key, ending)
    if (ending?.result === 'pass') screen.noteNeededPeers(task)
  }
  jobs.add({
    priority: 'broad',
    activity: 'screen',
    categories: categoriesOf(group),
    group,
    jobs: group.required.map((task): Job => ({key: `start ${task.key}`, run: () => run(task)})),
    claimedIn: 'pool',
  })
}
