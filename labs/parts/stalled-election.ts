// An election is often over before a poll sees it. So it is slowed down, and then stopped by cutting its links.
import type {Cluster, ClusterState, CompletedAction, NodeHandle, NodeId, PushedChange} from 'chronik/lab'

/** The latency of the links, as a share of the engine's time limit for a failover. It is below an election timeout. */
const LATENCY_SHARE = 1 / 150
/** A pre-vote that can succeed takes one round trip. This many latencies allow for a busy machine. */
const PRE_VOTE_LATENCIES = 6
/** The shortest wait for a candidate after the links are cut. */
const CANDIDATE_MS_MIN = 2_000

type Role = PushedChange['role']

interface Contender {
  node: NodeId
  role: Role
  term: number
}

/**
 * Kills the leader, and then a node that campaigns to succeed it: a candidate if possible, or else a pre-candidate.
 * It hits the winner only if the links between the nodes cannot be cut. Undefined: no node has campaigned.
 */
export async function killLeaderAndCandidate(cluster: Cluster, leader: NodeHandle): Promise<Contender | undefined> {
  const survivors = cluster.controllers.flatMap(({id}) => (id === leader.id ? [] : id))
  const links = survivors.flatMap(from =>
    survivors.flatMap(to => (from === to ? [] : [[from, to] as [NodeId, NodeId]])),
  )
  const latencyMs = Math.round(cluster.failoverTimeoutMs * LATENCY_SHARE)
  const hasLinks = cluster.has('links')
  const kill = (node: NodeId): Promise<CompletedAction> => cluster.act({do: 'kill', who: {nodes: [node]}, timeoutMs: 0})
  /** A survivor that has one of these roles, which are in the order of preference. */
  const withRole =
    (...roles: Role[]) =>
    (state: ClusterState): (Contender & {seenAtMs: number}) | undefined => {
      const all = survivors.flatMap(node => {
        const group = state.of(node)
        return group ? {node, role: group.role, term: group.term, seenAtMs: state.atMs} : []
      })
      return roles.flatMap(role => all.filter(contender => contender.role === role))[0]
    }
  try {
    if (hasLinks) await cluster.act({do: 'link', links, shape: {latencyMs}, skipProbes: true})
    const killed = await kill(leader.id)
    const first = await cluster.seen(withRole('candidate', 'leader', 'pre-candidate'), {
      withinMs: cluster.failoverTimeoutMs,
    })
    if (!first) return undefined
    let victim: Contender = first
    if (first.role === 'pre-candidate')
      victim =
        (await cluster.seen(withRole('candidate', 'leader'), {withinMs: PRE_VOTE_LATENCIES * latencyMs})) ?? first
    if (hasLinks) {
      await cluster.act({do: 'partition', links, skipProbes: true})
      // If the election has been won meanwhile, the cut starts another one.
      const withinMs = Math.max(CANDIDATE_MS_MIN, 3 * (first.seenAtMs - killed.atMs))
      victim = (await cluster.seen(withRole('candidate', 'pre-candidate'), {withinMs})) ?? victim
    }
    await kill(victim.node)
    const {node, term} = victim
    const won = ({changes, snapshot}: ClusterState): Contender | undefined =>
      changes.findLast(
        c =>
          c.group === snapshot.group &&
          c.node === node &&
          c.role === 'leader' &&
          c.term >= term &&
          (c.term > term || victim.role === 'candidate'),
      )
    const winner = await cluster.seen(won, {withinMs: 0})
    return winner ? {node, role: 'leader', term: winner.term} : victim
  } finally {
    if (hasLinks) await cluster.heal()
  }
}
