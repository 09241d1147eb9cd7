import type {GroupState, MembersInForce, NodeLive, PartitionState} from '../base/contracts/node-state.ts'
import {type GroupName, groupKey, type Index, type NodeId} from '../base/ids.ts'

/** Status responses of nodes. */
type Responses<K extends keyof NodeLive> = Iterable<{live?: Pick<NodeLive, K>}>

/** A group's name together with its topic's id, because another topic may have had the name before. */
export function addressOf({group, topicId = ''}: Pick<GroupState, 'group' | 'topicId'>): string {
  return groupKey(group, topicId)
}

/** All nodes that receive a group's log: voters, outgoing voters during a change, and learners. */
function membersOf({voters, votersOutgoing = [], learners = []}: MembersInForce): NodeId[] {
  return [...new Set([...voters, ...votersOutgoing, ...learners])].sort((a, b) => a - b)
}

/**
 * The replicas of every group that any node reports. A cluster may have more nodes than a topic has replicas, so "all
 * nodes" does not describe a group. Each node reports the members that it has applied, so the node that has applied
 * most knows the newest ones.
 */
export function replicasOfEach(responses: Responses<'groups'>): Map<string, NodeId[]> {
  const newest = new Map<string, GroupState>()
  for (const {live} of responses)
    for (const group of live?.groups ?? []) {
      const address = addressOf(group)
      const known = newest.get(address)
      if (!known || group.applied > known.applied) newest.set(address, group)
    }
  return new Map([...newest].map(([address, group]) => [address, membersOf(group)]))
}

/**
 * The replicas of one group or partition; undefined when no node reports it. Where partitions are not Raft groups, the
 * metadata says where they are: the last report of the highest leader epoch.
 */
export function replicasOf(responses: Responses<'groups' | 'partitions'>, name: GroupName): NodeId[] | undefined {
  let newest: {applied: Index; replicas: NodeId[]} | undefined
  let listed: PartitionState | undefined
  for (const {live} of responses) {
    for (const group of live?.groups ?? [])
      if (group.group === name && group.applied > (newest?.applied ?? -1))
        newest = {applied: group.applied, replicas: membersOf(group)}
    if (newest) continue
    const partition = live?.partitions.find(p => `${p.topic}/${p.partition}` === name)
    if (partition && partition.epoch >= (listed?.epoch ?? 0)) listed = partition
  }
  return newest?.replicas ?? listed?.replicas.toSorted((a, b) => a - b)
}
