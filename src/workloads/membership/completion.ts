// An assignment that is reported complete must not count on nodes that are down. A replica may fall out of sync at any
// moment, even between the completion and its observation, so only nodes that were down throughout are evidence.
import type {Anomaly, CallOf, FaultEffects} from '../calls/definition.ts'
import type {MembershipCalls, ReplicaSet} from './client.ts'
import {type Call, isChange, isReached} from './target.ts'

type Assign = CallOf<MembershipCalls, 'assign'>
type Limits = Pick<FaultEffects, 'endOfLimit'>

/** In a longer gap between two observations, a node could have returned and left again. */
const GAP_MS_MAX = 1_000

/** `calls`: those of one topic. */
export function prematureCompletions(calls: readonly Call[], faults: Limits): Anomaly[] {
  const steps = calls.filter(call => !call.final && !call.unsupported && (isChange(call) || call.f === 'describe'))
  // A change with an unknown outcome may replace any later one.
  const doubt = steps.findIndex(call => call.f === 'assign' && call.result === 'info')
  return steps.flatMap((call, at) => {
    if (call.f !== 'assign' || call.result !== 'ok' || at === 0 || (doubt >= 0 && doubt < at)) return []
    const next = steps.findIndex((other, n) => n > at && (other.f !== 'describe' || other.result !== 'ok'))
    return anomalyOf(call, [steps[at - 1], ...steps.slice(at + 1, next < 0 ? undefined : next)], faults) ?? []
  })
}

/** `describes`: the one before the assignment, and those up to the next change. */
function anomalyOf(assign: Assign, describes: readonly Call[], faults: Limits): Anomaly | undefined {
  const states = describes.flatMap(call => (call.f === 'describe' && call.value?.available ? [call.value] : []))
  const end = states.findIndex((state, at) => at > 0 && isReached(assign, state))
  // The observation after the completion rules out that the list of available nodes was stale.
  if (states.length < describes.length || end < 0 || end === states.length - 1 || states[0].isChanging) return undefined
  if (
    describes
      .slice(1, end + 1)
      .some((call, at) => call.endedAtMs > faults.endOfLimit(describes[at].invokedAtMs, GAP_MS_MAX))
  )
    return undefined
  const isAvailable = (node: number, {available}: ReplicaSet): boolean => available?.includes(node) ?? true
  const {nodes: target} = assign.request
  const down = target.filter(node => !states.some(state => isAvailable(node, state) || state.inSync.includes(node)))
  const added = down.filter(node => !states[0].replicas.includes(node))
  const copiesBefore = states[0].inSync.filter(
    node =>
      states.slice(0, end).every(state => state.inSync.includes(node)) &&
      states.every(state => isAvailable(node, state)),
  ).length
  const copiesAfter = target.length - down.length
  if (added.length === 0 && copiesAfter >= Math.min(copiesBefore, target.length)) return undefined
  const text = `was reported moved to ${target.join(' ')} while ${down.join(' ')} was down: ${copiesAfter} of ${target.length} copies are complete, after ${copiesBefore} before`
  return {kind: 'premature', text, calls: [describes[0], assign, describes[end]]}
}
