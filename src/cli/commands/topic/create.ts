import {Args, Flags, type Interfaces} from '@oclif/core'
import {termsOf} from '../../../base/contracts/terms.ts'
import {UsageError} from '../../../base/errors.ts'
import {PARTITIONS_MAX} from '../../../base/ids.ts'
import {count} from '../../../base/plural.ts'
import {contractOf} from '../../../engines/index.ts'
import {integer} from '../../base.ts'
import {KafkaCommand, topicProblem} from '../../kafka.ts'
import {needsKafka} from '../../own-client.ts'

export default class TopicCreate extends KafkaCommand {
  static override summary = 'Create a topic. Returns when its partitions have leaders.'
  static override usage = 'NAME [--partitions N] [--replication-factor N] [--set K=V]...'
  static override examples = ['chronik topic create orders --partitions 6']
  static override args = {name: Args.string({required: true})}
  static override flags = {
    partitions: integer({min: 1, max: PARTITIONS_MAX, summary: 'number of partitions (default: 3)'}),
    'replication-factor': integer({
      min: 1,
      max: 9,
      summary: 'replicas per partition (default: 3, or the number of nodes if lower)',
    }),
    set: Flags.string({
      helpValue: 'K=V',
      multiple: true,
      multipleNonGreedy: true,
      summary: 'topic setting, such as min.insync.replicas=1',
    }),
  }

  protected async execute(
    flags: Interfaces.InferredFlags<typeof TopicCreate.flags>,
    args: Interfaces.InferredArgs<typeof TopicCreate.args>,
  ): Promise<void> {
    const problem = topicProblem(args.name)
    if (problem) throw new UsageError(problem)
    const configs = (flags.set ?? []).map(text => {
      const at = text.indexOf('=')
      if (at < 1) throw new UsageError(`--set ${text}: expected KEY=VALUE`)
      return {name: text.slice(0, at), value: text.slice(at + 1)}
    })
    const {name} = args
    const replicas = flags['replication-factor']
    const snapshot = await this.anyCluster()
    const own = await this.ownClient(snapshot)
    let partitions: number
    if (own) {
      if (configs.length > 0) throw needsKafka('--set')
      if (own.exists(name)) throw new UsageError(`Topic ${name} exists already.`)
      own.forget(name)
      partitions = (await own.create(name, flags.partitions ?? 3, replicas)).length
    } else {
      const topic = {name, numPartitions: flags.partitions ?? -1, replicationFactor: replicas ?? -1, configs}
      const made = await this.withClient(snapshot, cluster => this.create(cluster, topic))
      if (!made) throw new UsageError(`Topic ${name} exists already.`, `chronik topic describe ${name}`)
      partitions = made.partitions.length
    }
    if (this.asJson) this.json({topic: name, partitions})
    else this.out(`created ${name}, ${count(partitions, termsOf(contractOf(snapshot).lacks).part)}`)
  }
}
