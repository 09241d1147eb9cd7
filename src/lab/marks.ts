// Where the evidence of a step begins.
import type {Mark} from './evidence/evidence-book.ts'
import type {Judged} from './evidence/stored-evidence.ts'

/** Checks look at the faults, copies, restarts and windows of their step, and at everything else of the whole run. */
export function fromOf(mark: Mark): Judged['from'] {
  const {disks, faults, starts, windows, metadata, replicas} = mark
  return {
    disks,
    faults,
    starts,
    windows,
    metadata,
    replicas,
    topicOrders: 0,
    calls: 0,
    readings: 0,
    changes: 0,
    events: 0,
    exits: 0,
  }
}

export function emptyMark(mark: Mark): Mark {
  for (const key of Object.keys(mark) as Array<keyof Mark>) mark[key] = 0
  return mark
}
