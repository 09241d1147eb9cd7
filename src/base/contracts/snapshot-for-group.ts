import {METADATA_GROUP} from '../ids.ts'
import {majorityOf} from '../majority.ts'
import {reportedIndexes} from './reported-indexes.ts'
import type {ClusterSnapshot, NodeReading} from './supervisor-protocol.ts'

/** The same snapshot for another group: role, term, … come from the nodes' latest responses. */
export function snapshotForGroup(
  snapshot: ClusterSnapshot,
  readings: ReadonlyArray<Pick<NodeReading, 'node' | 'live'>>,
  group: string,
): ClusterSnapshot {
  if (group === METADATA_GROUP || group === snapshot.group) return snapshot
  const states = new Map(readings.map(r => [r.node, r.live?.groups.find(g => g.group === group && !g.former)]))
  const leader = [...states]
    .filter(([, g]) => g?.role === 'leader')
    .sort((a, b) => (b[1]?.term ?? 0) - (a[1]?.term ?? 0))[0]
  const last = reportedIndexes(leader?.[1]).lastIndex
  const nodes = snapshot.nodes.map(node => {
    const g = states.get(node.id)
    const {commit, applied, lastIndex} = reportedIndexes(g)
    const lag = last !== undefined && g ? Math.max(0, last - g.synced) : undefined
    return {
      ...node,
      role: g?.role,
      observer: undefined,
      term: g?.term,
      vote: g?.vote,
      commit,
      applied,
      lastIndex,
      lag,
      serving: g?.serving,
    }
  })
  // A partition may have fewer replicas than the cluster has nodes. The replica that has applied most has the newest
  // configuration.
  const [newest] = [...states.values()].flatMap(g => g ?? []).sort((a, b) => b.applied - a.applied)
  const voters = newest?.voters.length
  const majority = voters ? {voters, quorum: majorityOf(voters)} : {}
  return {...snapshot, ...majority, group, leader: leader?.[0] ?? 0, leaderTerm: leader?.[1]?.term ?? 0, nodes}
}
