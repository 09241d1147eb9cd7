// Conditions and waits that many labs need.

import type {Cluster, CompletedAction, Condition, LabContext, NodeId, PushedChange} from './api.ts'
import type {CatchUpOptions, ClusterHooks} from './cluster-hooks.ts'
import {described} from './condition-info.ts'

/** Met when a node that is not in `except` reports, after the action, that it leads the metadata group. */
export function electedAfter(action: CompletedAction, except: readonly NodeId[] = []): Condition<PushedChange> {
  const isNewLeader = (c: PushedChange): boolean =>
    c.role === 'leader' && c.atMs > action.atMs && !except.includes(c.node)
  return described(s => s.changes.find(c => c.group === s.snapshot.group && isNewLeader(c)), {awaited: 'an election'})
}

/**
 * Waits until the nodes have caught up, and adds a verdict. Returns the time at which they had, or undefined if one has
 * not.
 */
export function expectCaughtUp(
  {cluster}: Pick<LabContext, 'cluster'>,
  options: CatchUpOptions = {},
): Promise<number | undefined> {
  return (cluster as Cluster & {hooks: ClusterHooks}).hooks.awaitCatchUp(options)
}
