import type {PartitionState} from '../../base/contracts/node-state.ts'
import {type GroupName, groupName, type NodeId, type Term} from '../../base/ids.ts'
import type {EngineNode} from '../api.ts'

type Reporter = Pick<EngineNode, 'clusterId' | 'number'>

/** Completes the report of a follower with that of its leader, which alone knows which followers keep up. */
export class LeaderReports {
  /** By cluster and node: the partitions that it led in its last report. */
  readonly #led = new Map<string, Map<GroupName, PartitionState>>()
  /** By cluster and group: the term in which each node was last seen to lead, the latest report first. */
  readonly #leaders = new Map<string, Array<{node: NodeId; term: Term}>>()

  /** Terms can repeat: after a power loss without fsyncs, and when a cluster starts from earlier disks. */
  recordLeader({clusterId, number}: Reporter, group: GroupName, term: Term): void {
    const key = `${clusterId} ${group}`
    const others = this.#leaders.get(key)?.filter(({node}) => node !== number) ?? []
    this.#leaders.set(key, [{node: number, term}, ...others])
  }

  /** The leader of a follower that does not report it: a term has at most one. 0: not known. */
  followedBy({clusterId, number}: Reporter, group: GroupName, term: Term): NodeId {
    const leader = this.#leaders.get(`${clusterId} ${group}`)?.find(one => one.term === term)
    return leader && leader.node !== number ? leader.node : 0
  }

  /** Adds the leaders' ISRs to a node's report. The node itself is in sync only if it and the leader both say so. */
  complete({clusterId, number}: Reporter, partitions: readonly PartitionState[]): PartitionState[] {
    const led = partitions.filter(p => p.leader === number)
    this.#led.set(`${clusterId} ${number}`, new Map(led.map(p => [groupName(p.topic, p.partition), p])))
    return partitions.map(own => {
      const report = this.#led.get(`${clusterId} ${own.leader}`)?.get(groupName(own.topic, own.partition))
      const isr = report?.epoch === own.epoch ? report.isr : []
      return {...own, isr: isr.filter(node => node !== number || own.isr.includes(node))}
    })
  }
}
