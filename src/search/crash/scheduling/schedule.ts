// Chooses the next piece of work: required before optional, and breadth first. It is a pure function, and what it
// chooses changes the order of the required work, never its extent.

/** The kinds of activity. They get equal shares of the workers and of the time. */
export type Activity = 'diagnosis' | 'trace' | 'event' | 'screen' | 'check' | 'sensitivity'

/**
 * In order. `broad`: a new script or event, or a state on a lone node. `later`: required, but a single change on the
 * whole cluster, a second crash, or passed in the run that this one continues. `control`: it shows whether a pass could
 * have been a failure, and has as much time as the required work.
 */
const PRIORITIES = ['first', 'broad', 'required', 'later', 'control', 'optional'] as const
export type Priority = (typeof PRIORITIES)[number]

/** Required work precedes all other work. */
export function isRequired(priority: Priority): boolean {
  return priority !== 'control' && priority !== 'optional'
}

/** This work gives the search its breadth, so a worker does not make way for another one while it has some. */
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
  /** It tries what nothing has tried yet, so it precedes the other work of its activity. */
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
 * Among equal candidates, the first is chosen. Optional work waits for all required work, which needs the processors.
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
