import type {Placement} from '../../checks/promise/lost-write.ts'
import {OBSERVATION_LAG_MS} from '../../checks/promise/timeline.ts'
import type {Call} from './target.ts'

/**
 * Where the copies of a topic were, by the calls for it. A description may have held from the one before it until the
 * one after it. An assignment may have been reached without any description showing it.
 */
export function placementsOf(calls: readonly Call[], hasIsr: boolean): Placement[] {
  const placements: Placement[] = []
  let described: Placement | undefined
  let assigned: Placement[] = []
  let previousMs = -Infinity
  for (const call of calls) {
    if (call.f === 'assign' && call.result !== 'fail') {
      const placement = {nodes: call.request.nodes, fromMs: call.invokedAtMs, toMs: Infinity, copiedByMs: Infinity}
      assigned.push(placement)
      placements.push(placement)
    }
    if (call.f !== 'describe' || !call.value) continue
    const {inSync, isChanging, replicas} = call.value
    const nodes = (hasIsr ? inSync : replicas).toSorted((a, b) => a - b)
    if (nodes.length === 0) continue
    if (!described || `${described.nodes}` !== `${nodes}`) {
      if (described) described.toMs = call.endedAtMs
      described = {nodes, fromMs: previousMs - OBSERVATION_LAG_MS, toMs: Infinity, copiedByMs: Infinity}
      placements.push(described)
    }
    if (nodes.every(node => inSync.includes(node)))
      described.copiedByMs = Math.min(described.copiedByMs, call.endedAtMs)
    previousMs = call.invokedAtMs
    if (isChanging) continue
    for (const placement of assigned) placement.toMs = call.endedAtMs
    assigned = []
  }
  return placements
}
