import {type GroupName, groupName} from '../../base/ids.ts'
import type {PartitionState} from '../../contracts/node-state.ts'
import type {EngineNode} from '../api.ts'

/** In Raft, only the leader knows which followers keep up. This shares its report, as Kafka's Metadata would. */
export class LeaderReports {
  /** By cluster and node: the partitions that it led in its last report. */
  readonly #led = new Map<string, Map<GroupName, PartitionState>>()

  /** Adds the leaders' ISRs to a node's report. The node itself is in sync only if it and the leader both say so. */
  complete(
    {clusterId, number}: Pick<EngineNode, 'clusterId' | 'number'>,
    partitions: readonly PartitionState[],
  ): PartitionState[] {
    const led = partitions.filter(p => p.leader === number)
    this.#led.set(`${clusterId} ${number}`, new Map(led.map(p => [groupName(p.topic, p.partition), p])))
    return partitions.map(own => {
      const report = this.#led.get(`${clusterId} ${own.leader}`)?.get(groupName(own.topic, own.partition))
      const isr = report?.epoch === own.epoch ? report.isr : []
      return {...own, isr: isr.filter(node => node !== number || own.isr.includes(node))}
    })
  }
}
