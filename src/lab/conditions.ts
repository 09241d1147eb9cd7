// Conditions and waits that many labs need.

import {nodeNames} from '../base/node-names.ts'
import {anomaly} from '../checks/anomalies/index.ts'
import type {CompletedAction, Condition, LabContext, NodeHandle, NodeId, PushedChange} from './api.ts'
import {described} from './condition-info.ts'

/** Met when a node that is not in `except` reports, after the action, that it leads the metadata group. */
export function electedAfter(action: CompletedAction, except: readonly NodeId[] = []): Condition<PushedChange> {
  const isNewLeader = (c: PushedChange): boolean =>
    c.role === 'leader' && c.atMs > action.atMs && !except.includes(c.node)
  return described(s => s.changes.find(c => c.group === s.snapshot.group && isNewLeader(c)), {awaited: 'an election'})
}

/** Waits until the nodes (default: all) have caught up, and asserts that they have. */
export async function expectCaughtUp(
  {check, cluster}: Pick<LabContext, 'check' | 'cluster'>,
  {
    nodes = cluster.nodes,
    withinMs = cluster.failoverTimeoutMs,
  }: {nodes?: readonly NodeHandle[]; withinMs?: number} = {},
): Promise<void> {
  const seen = await Promise.all(nodes.map(node => cluster.seen(node.caughtUp, {withinMs})))
  const behind = nodes.filter((_, at) => !seen[at])
  const state = cluster.has('replica-state') ? 'caught up' : 'ready'
  check.that(`${nodes.length === cluster.nodes.length ? 'all' : 'restarted'} nodes are ${state}`, seen.every(Boolean), {
    anomalies: behind.map(({id}) => anomaly('not-caught-up', {nodes: [id]}, {})),
    expected: `${nodeNames(nodes.map(n => n.id))} ${state} within ${withinMs / 1_000} s`,
    seen: `${state}: ${nodeNames(nodes.flatMap((n, at) => (seen[at] ? n.id : []))) || 'none'}`,
  })
}
