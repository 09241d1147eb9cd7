// Restarts a damaged node and makes it the leader of a partition.
import {termOf} from '../../cluster/faults/leader.ts'
import type {ClusterState, GroupName, LabContext, NodeHandle, NodeId} from '../api.ts'

/** With three replicas and random elections, a node loses this many in a row once in 256 runs. */
const FAILOVERS_MAX = 8

/** How a node keeps damaged data from clients. */
export type Refusal = 'exited' | 'refused the log' | 'did not rejoin'

export function refusalOf({readings, snapshot}: ClusterState, {id}: NodeHandle): Refusal | undefined {
  if (snapshot.nodes.some(n => n.id === id && n.state === 'CRASHED')) return 'exited'
  return readings.find(r => r.node === id)?.live?.refused.length ? 'refused the log' : undefined
}

/** Starts a node. Undefined: it has caught up. */
export async function rejoin({cluster}: LabContext, node: NodeHandle): Promise<Refusal | undefined> {
  try {
    await node.start()
  } catch (error) {
    if ((error as {code?: string}).code === 'CHRONIK_NODE_FAILED') return 'exited'
    throw error
  }
  const {caughtUp} = node
  const outcome = await cluster.seen(s => refusalOf(s, node) ?? caughtUp(s), {withinMs: 3 * cluster.failoverTimeoutMs})
  return typeof outcome === 'object' ? undefined : (outcome ?? 'did not rejoin')
}

/** The only node that reports itself as the leader of a partition. */
export function leaderIn({readings}: ClusterState, group: GroupName): NodeId | undefined {
  const leaders = readings.filter(
    ({live, node}) =>
      live?.groups.some(g => g.group === group && g.serving) ||
      live?.partitions.some(p => `${p.topic}/${p.partition}` === group && p.leader === node),
  )
  return leaders.length === 1 ? leaders[0].node : undefined
}

/**
 * Runs `read` while the node leads the partition. If the brokers cannot transfer leadership, each other leader is
 * killed, and is started again after the election. False: the node did not lead for the whole of a `read`.
 */
export async function whileLeader(
  context: LabContext,
  node: NodeHandle,
  group: GroupName,
  read: () => Promise<unknown>,
): Promise<boolean> {
  const {cluster, logs} = context
  const within = {withinMs: cluster.failoverTimeoutMs}
  const observe = (): Promise<{leader: NodeId | Refusal; term: number | undefined} | undefined> =>
    cluster.seen(state => {
      const leader = refusalOf(state, node) ?? leaderIn(state, group)
      return leader !== undefined && {leader, term: termOf(state.readings, node.id, group)}
    }, within)
  const readIfLeader = async (): Promise<boolean> => {
    const before = await observe()
    if (before?.leader !== node.id) return false
    await read()
    const after = await observe()
    // In a later term, another leader may have served the read in between.
    return after?.leader === node.id && after.term === before.term
  }
  if (await logs.transferLeadership(group, node.id, within))
    await cluster.seen(s => leaderIn(s, group) === node.id, within)
  for (let n = 0; n < FAILOVERS_MAX; n++) {
    if (await readIfLeader()) return true
    const other = (await observe())?.leader
    if (typeof other !== 'number') return false
    if (other !== node.id && (await without(context, cluster.node(other), readIfLeader))) return true
  }
  return false
}

/** Runs `run` while a node is down. It keeps its page cache, so that the damage remains the only loss of data. */
export async function without<T>(
  {cluster}: Pick<LabContext, 'cluster'>,
  node: NodeHandle,
  run: () => Promise<T>,
): Promise<T> {
  await cluster.act({do: 'kill', who: {nodes: [node.id]}, timeoutMs: 0})
  const result = await run()
  await node.start()
  await cluster.seen(node.caughtUp, {withinMs: cluster.failoverTimeoutMs})
  return result
}
