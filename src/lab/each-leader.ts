// Makes each replica of a partition its leader in turn, so that a workload can read the copy of each.

import type {GroupName, NodeId, Term} from '../base/ids.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {replicasOf} from '../checks/replicas.ts'
import {findLeader, termOf} from '../cluster/faults/leader.ts'
import type {Cluster, ClusterState} from './api.ts'

/** In failover timeouts: for so long, a replica gets further attempts. */
const RETRY_FAILOVERS = 2

export type TransferResult = 'done' | 'failed' | 'unsupported'

export interface EachLeaderContext {
  cluster: Pick<Cluster, 'snapshot' | 'seen'>
  group: GroupName
  failoverTimeoutMs: number
  transferTo(node: NodeId): Promise<TransferResult>
  signal: AbortSignal
}

/**
 * Yields each replica whose node is up, once it has become the leader. Without `onUnread`, a replica gets one attempt.
 * With it, a replica is yielded again if it has lost the leadership while the caller used it, because another one may
 * have served the caller. `onUnread` gets those that never led throughout, although the brokers can move leaders.
 */
export async function* eachLeader(
  context: EachLeaderContext,
  onUnread?: (node: NodeId) => void,
): AsyncGenerator<NodeId> {
  const {cluster, group, failoverTimeoutMs} = context
  // The nodes may report a change of the replicas only after the caller has seen it, so they are asked each time.
  const replicas = async (): Promise<NodeId[]> =>
    (await cluster.seen(state => replicasOf(state.readings, group), {withinMs: failoverTimeoutMs})) ?? []
  const visited = new Set<NodeId>()
  for (;;) {
    const node = (await replicas()).find(id => !visited.has(id))
    if (node === undefined) return
    visited.add(node)
    if (!cluster.snapshot().nodes.some(({id, state}) => id === node && state === 'up')) continue
    if (!onUnread) {
      if ((await context.transferTo(node)) === 'done') yield node
      continue
    }
    const result = yield* untilLedThroughout(context, node)
    if (result === 'failed' && (await replicas()).includes(node)) onUnread(node)
  }
}

async function* untilLedThroughout(context: EachLeaderContext, node: NodeId): AsyncGenerator<NodeId, TransferResult> {
  const {cluster, group, failoverTimeoutMs, signal} = context
  const within = {withinMs: failoverTimeoutMs}
  const timeout = timeoutClock.start(RETRY_FAILOVERS * failoverTimeoutMs)
  do {
    const transfer = await context.transferTo(node)
    if (transfer === 'unsupported') return transfer
    if (transfer === 'failed') continue
    const before = await cluster.seen(state => {
      const leadership = leadershipOf(state, group)
      return leadership?.leader === node && leadership
    }, within)
    if (!before) continue
    yield node
    const after = await cluster.seen(state => leadershipOf(state, group), within)
    // In a later term, another node may have led in between.
    if (after?.leader === node && after.term === before.term) return 'done'
  } while (!timeout.isOver && !signal.aborted)
  return 'failed'
}

function leadershipOf({readings}: ClusterState, group: GroupName): {leader: NodeId; term?: Term} | undefined {
  const leader = findLeader(readings, group, 'serving') ?? findLeader(readings, group, 'metadata')
  return leader === undefined ? undefined : {leader, term: termOf(readings, leader, group)}
}
