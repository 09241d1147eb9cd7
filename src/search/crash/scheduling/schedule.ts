// Chooses the next piece of work: required before optional, and breadth first. The choice is a pure function. It
// changes the order of the required work, but never which work is required.

/** The kinds of activity. Each kind gets an equal share of the workers and of the time. */
export type Activity = 'diagnosis' | 'trace' | 'event' | 'screen' | 'check' | 'sensitivity'

/**
 * The priorities, the highest first.
 *
 * - `first`: essential states, and the diagnosis of a new symptom.
 * - `broad`: a new script or event, or a state on a lone node.
 * - `required`: the other required work.
 * - `later`: required work that is slow or seldom fails: a single change on the whole cluster, a second crash, or a
 * task that has passed in the run which this search continues.
 * - `control`: a check of whether the test would have noticed a loss. It has the time limit of the required work.
 * - `optional`: work that a pass does not need.
 */
const PRIORITIES = ['first', 'broad', 'required', 'later', 'control', 'optional'] as const
export type Priority = (typeof PRIORITIES)[number]

/** Required work precedes all other work. */
export function isRequired(priority: Priority): boolean {
  return priority !== 'control' && priority !== 'optional'
}

/** Urgent work gives the search its breadth. A worker that has such work does not let a waiting worker go first. */
export function isUrgent(priority: Priority): boolean {
  return PRIORITIES.indexOf(priority) < PRIORITIES.indexOf('later')
}

export interface Candidate {
  priority: Priority
  activity: Activity
  /**
   * The categories of the work, such as its kind of crash and its site. Work in categories that have had few turns
   * comes first.
   */
  categories: readonly string[]
  /** The work tries a call path or a fault for the first time, so it precedes the other work of its activity. */
  isNew?: boolean
}

export interface Progress {
  /** Required work is waiting or running, on any worker. */
  isRequiredPending: boolean
  running: Readonly<Record<Activity, number>>
  spentMs: Readonly<Record<Activity, number>>
  turns: ReadonlyMap<string, number>
}

/**
 * Among equal candidates, the first is chosen. Optional work waits until all required work has ended, because the
 * required work needs the CPUs.
 */
export function choose<T extends Candidate>(candidates: Iterable<T>, progress: Progress): T | undefined {
  const {isRequiredPending, running, spentMs, turns} = progress
  let best: {candidate: T; rank: number[]} | undefined
  for (const candidate of candidates) {
    const {priority, activity, categories, isNew} = candidate
    if (!isRequired(priority) && isRequiredPending) continue
    let taken = 0
    for (const category of categories) taken += turns.get(category) ?? 0
    const rank = [PRIORITIES.indexOf(priority), running[activity], spentMs[activity], isNew ? 0 : 1, taken]
    if (!best || isLower(rank, best.rank)) best = {candidate, rank}
  }
  return best?.candidate
}

function isLower(a: readonly number[], b: readonly number[]): boolean {
  const at = a.findIndex((value, nth) => value !== b[nth])
  return at >= 0 && a[at] < b[at]
}
