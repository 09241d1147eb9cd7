import {minimize} from '../../base/minimize.ts'
import type {Schedule, Scheduled} from './schedule.ts'

/** Does this schedule still fail in the same way? */
export type StillFails = (schedule: Schedule) => Promise<boolean>

/**
 * Finds the smallest schedule that fails in the same way. It leaves out parts of the list, first halves, then smaller
 * parts, then single entries, and then shortens the times. That does not change anything else, because delays do not
 * depend on the list.
 */
export async function shrink(schedule: Schedule, fails: StillFails, report: (text: string) => void): Promise<Schedule> {
  let best = schedule
  for (;;) {
    const before = JSON.stringify(best)
    best = await fewer(best, fails, report)
    best = await shorter(best, fails)
    if (JSON.stringify(best) === before) return best
  }
}

async function fewer(schedule: Schedule, fails: StillFails, report: (text: string) => void): Promise<Schedule> {
  const list = await minimize(schedule.list, async list => {
    const stillFails = await fails({...schedule, list})
    if (stillFails) report(`${list.length} of ${schedule.list.length} entries`)
    return stillFails
  })
  return {...schedule, list}
}

/** Halves each time as long as it fails, and cuts the time after the last entry. */
async function shorter(schedule: Schedule, fails: StillFails): Promise<Schedule> {
  let best = schedule
  for (const forMs of [(best.list.at(-1)?.atMs ?? 0) + 500, Math.ceil(best.forMs / 2), Math.ceil((best.forMs * 3) / 4)])
    if (forMs < best.forMs && (await fails({...best, forMs}))) best = {...best, forMs}
  for (const [at, one] of best.list.entries())
    for (const name of ['downMs', 'forMs', 'stallMs', 'afterMs'])
      for (;;) {
        const now = (best.list[at] as unknown as Record<string, unknown>)[name]
        if (typeof now !== 'number' || now < 2) break
        const changed = {...best.list[at], [name]: Math.floor(now / 2)} as Scheduled
        const list = [...best.list]
        list[at] = changed
        if (one.atMs !== changed.atMs || !(await fails({...best, list}))) break
        best = {...best, list}
      }
  return best
}
