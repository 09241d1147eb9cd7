import {Args, type Interfaces} from '@oclif/core'
import {nodeOfBroker} from '../../../base/contracts/attached.ts'
import type {PartitionState} from '../../../base/contracts/node-state.ts'
import {UsageError} from '../../../base/errors.ts'
import type {NodeId} from '../../../base/ids.ts'
import {highWatermarks} from '../../../protocol/client/consumer.ts'
import {KafkaCommand, topicProblem} from '../../kafka.ts'
import {columns} from '../../terminal.ts'

/** A healthy leader responds within this time. */
const RESPONSE_TIMEOUT_MS = 3_000

export default class TopicDescribe extends KafkaCommand {
  static override summary = 'Show leaders, replicas and high watermarks of a topic.'
  static override usage = 'NAME'
  static override examples = ['chronik topic describe orders']
  static override args = {name: Args.string({required: true})}

  protected async execute(_flags: unknown, args: Interfaces.InferredArgs<typeof TopicDescribe.args>): Promise<void> {
    const problem = topicProblem(args.name)
    if (problem) throw new UsageError(problem)
    const snapshot = await this.anyCluster()
    const own = await this.ownClient(snapshot)
    const {attached} = snapshot
    const nodes = (brokers: readonly number[]): NodeId[] => brokers.map(b => nodeOfBroker(b, attached?.shift))
    const {partitions, high} = own
      ? described(own.reported(args.name))
      : await this.withClient(snapshot, async cluster => {
          const topic = await this.topic(cluster, args.name)
          return {...topic, high: await highWatermarks(cluster, topic, Math.min(RESPONSE_TIMEOUT_MS, this.timeoutMs))}
        })
    if (this.asJson)
      for (const p of partitions)
        this.json({
          topic: args.name,
          partition: p.partition,
          leader: nodes([p.leader])[0],
          replicas: nodes(p.replicas),
          isr: nodes(p.isr),
          highWatermark: high.get(p.partition) ?? -1,
        })
    else {
      const names = (brokers: readonly number[]): string =>
        nodes(brokers)
          .map(n => `n${n}`)
          .join(' ')
      const rows = partitions.map(p => [
        `${args.name}/${p.partition}`,
        p.leader >= 0 ? names([p.leader]) : '-',
        String(high.get(p.partition) ?? '-'),
        names(p.replicas),
        names(p.isr),
      ])
      const end = own ? 'END OFFSET' : 'HIGH WATERMARK'
      this.out(columns([['PARTITION', 'LEADER', end, 'REPLICAS', 'IN SYNC'], ...rows], new Set([2])))
    }
  }
}

/** In Kafka's terms, where -1 is no leader. */
function described(reported: readonly PartitionState[]): {
  partitions: PartitionState[]
  high: Map<number, number | undefined>
} {
  return {
    partitions: reported.map(p => ({...p, leader: p.leader || -1})),
    high: new Map(reported.map(p => [p.partition, p.highWatermark])),
  }
}
