// A write has a higher revision than any that a call had returned before it began.
import type {WatchAnomaly} from './anomaly.ts'
import type {Step} from './group.ts'
import type {WatchCall} from './keys.ts'

type Numbered = Pick<Step, 'by' | 'call' | 'proof'>

export interface Reuse<Write extends Numbered = Step> extends WatchAnomaly {
  step: Write
}

/** The first of each anomaly's calls is the earliest that had returned the revision, or a later one. */
export function reusedRevisions<Write extends Numbered>(
  steps: readonly Write[],
  calls: readonly WatchCall[],
): Array<Reuse<Write>> {
  const rises: Array<{revision: number; call: WatchCall}> = []
  for (const call of calls.toSorted((a, b) => a.endedAtMs - b.endedAtMs)) {
    const revision = revisionOf(call)
    if (revision > (rises.at(-1)?.revision ?? 0)) rises.push({revision, call})
  }
  const committed = steps.filter(step => step.proof).sort((a, b) => a.by - b.by)
  let next = 0
  return committed.flatMap((step): Reuse<Write> | [] => {
    const {by, call, proof = call} = step
    while (rises[next]?.revision < by) next++
    const first = rises[next]
    if (!first || first.call.endedAtMs >= call.invokedAtMs) return []
    const text = `the store had reached revision ${first.revision}, and then gave a write revision ${by}`
    return {kind: 'reused', text, calls: [first.call, call, proof], conditions: [{lost: [{call: first.call}]}], step}
  })
}

function revisionOf({f, value}: WatchCall): number {
  if (f === 'watch') return value && 'events' in value ? (value.events.at(-1)?.revision ?? 0) : 0
  const hasRevision = f === 'write' || f === 'transact' || f === 'deleteRange' || f === 'revokeLease' || f === 'read'
  return hasRevision ? (value?.revision ?? 0) : 0
}
