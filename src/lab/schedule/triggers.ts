import {isDown} from '../../base/contracts/supervisor-protocol.ts'
import type {GroupName, NodeId} from '../../base/ids.ts'
import {majorityOf} from '../../base/majority.ts'
import {type GroupView, groupView} from '../../cluster/faults/roles.ts'
import type {ClusterSnapshot, LabContext} from '../api.ts'
import type {Trigger} from './model.ts'
import type {ScheduleMonitor} from './monitor.ts'

/** More than the producers of a partition have in flight, so that some were sent after the previous step. */
const WRITES = 10

/** The cluster just before the previous step, and the nodes that were started last. */
export interface Baseline {
  atMs: number
  snapshot: ClusterSnapshot
  started: readonly NodeId[]
}

/** A trigger has fired, on this node if that is known. */
export interface Fired {
  node: NodeId | undefined
}

/** Is the event seen in the state that the nodes report? */
export function dependsOnQueries(on: Trigger): boolean {
  return ['election', 'leader-changed', 'isr-changed', 'caught-up'].includes(on)
}

/** Can the event not occur until a later step changes the cluster? A fault that ends by itself may still allow it. */
export function isImpossible(
  on: Trigger,
  snapshot: ClusterSnapshot,
  group: GroupName,
  started: readonly NodeId[],
): boolean {
  if (snapshot.faults?.some(fault => fault.endsWallMs !== undefined)) return false
  if (snapshot.nodes.every(node => isDown(node) || node.state === 'paused')) return true
  const {replicas} = groupView(snapshot, group)
  const running = replicas.filter(({status}) => status === 'up' || status === 'isolated').length
  switch (on) {
    case 'recovering':
    case 'caught-up':
      return started.length === 0 || snapshot.nodes.some(node => started.includes(node.id) && isDown(node))
    case 'leader-changed': {
      const needsQuorum = replicas.every(replica => replica.raft)
      return running < (needsQuorum ? majorityOf(replicas.length) : 1)
    }
    default:
      return false
  }
}

/** A condition that is met once the event has occurred. */
export function triggerCondition(
  {on, partition}: {on: Trigger; partition?: number},
  baseline: Baseline,
  {cluster, load, logs}: Pick<LabContext, 'cluster' | 'load' | 'logs'>,
  monitor: Pick<ScheduleMonitor, 'group' | 'view' | 'latest'>,
): () => Fired | undefined | false {
  const group = monitor.group(partition)
  const before = groupView(baseline.snapshot, group)
  const view = (): GroupView => monitor.view(partition)
  switch (on) {
    case 'writes':
    case 'acknowledged': {
      const count = (): number => load.progress()[partition ?? 0] ?? load.progress()[0]
      const wanted = count() + (on === 'writes' ? WRITES : 1)
      return () => count() >= wanted && {node: monitor.view(partition ?? 0).leader}
    }
    case 'election': {
      const raftGroup = cluster.has('partition-raft') ? group : baseline.snapshot.group
      return () =>
        monitor.latest?.changes.findLast(
          c => c.atMs >= baseline.atMs && c.group === raftGroup && c.role === 'candidate',
        )
    }
    case 'leader-changed':
      return () => {
        const {leader} = view()
        return leader !== undefined && leader !== before.leader && {node: leader}
      }
    case 'isr-changed':
      return () => {
        const {leader, replicas} = view()
        return replicas.some(r => r.inIsr !== before.replicas.find(b => b.node === r.node)?.inIsr) && {node: leader}
      }
    case 'snapshot': {
      const indexOn = (node: NodeId): number => logs.extent(node, baseline.snapshot.group)?.snapshotIndex ?? 0
      const known = cluster.nodes.map(({id}) => ({node: id, index: indexOn(id)}))
      return () => known.find(({node, index}) => indexOn(node) > index)
    }
    // A start returns when the process is ready, without waiting for it to catch up.
    case 'recovering':
      return () => baseline.started.length > 0 && {node: baseline.started[0]}
    case 'caught-up': {
      const conditions = baseline.started.map(id => cluster.node(id).caughtUp)
      return () => {
        const state = monitor.latest
        const isFresh = state !== undefined && state.atMs > baseline.atMs
        return isFresh && conditions.every(caughtUp => caughtUp(state)) && {node: baseline.started[0]}
      }
    }
  }
}
