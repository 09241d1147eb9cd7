import type {ClusterSnapshot} from '../../../base/contracts/supervisor-protocol.ts'
import {majorityOf} from '../../../base/majority.ts'

/** A broker that has been watched for this long without a DescribeQuorum response reaches no leader. */
const FIRST_RESPONSE_MS = 15_000

/** The quorum and health of an attached cluster whose voters are not its brokers, from the brokers' DescribeQuorum. */
export function withSeparateControllers(snapshot: ClusterSnapshot): ClusterSnapshot {
  const up = snapshot.nodes.filter(n => n.state === 'up')
  if (up.length === 0) return snapshot
  const health = up.length < snapshot.nodes.length || snapshot.lost ? 'DEGRADED' : 'HEALTHY'
  const [group] = up.flatMap(n => n.live?.groups ?? []).sort((a, b) => b.term - a.term)
  if (!group) {
    const isLate = !snapshot.attached?.quorumDenied && up.some(n => (n.uptimeMs ?? 0) > FIRST_RESPONSE_MS)
    return {...snapshot, health: isLate ? 'NO LEADER' : health}
  }
  const {leader, term, voters} = group
  const shift = snapshot.attached?.shift ?? 0
  return {
    ...snapshot,
    health,
    quorum: majorityOf(voters.length),
    voters: voters.length,
    controllerQuorum: {leader: leader - shift, term, voters: voters.map(node => node - shift)},
    nodes: snapshot.nodes.map(n => (voters.includes(n.id) ? n : {...n, observer: true})),
  }
}
