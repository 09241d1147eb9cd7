import {Args, type Interfaces} from '@oclif/core'
import {messageOf, UsageError} from '../../../base/errors.ts'
import {recordDeletion} from '../../../cluster/supervisor/session/load-record.ts'
import {DELETE_TOPICS, removeTopic} from '../../../protocol/client/admin.ts'
import {nameOf} from '../../../protocol/client/producer.ts'
import {KafkaError} from '../../../protocol/kafka/errors.ts'
import {KafkaCommand, refused, topicProblem, unreachable, unsupportedApi} from '../../kafka.ts'

export default class TopicDelete extends KafkaCommand {
  static override summary = 'Delete a topic. The embedded broker keeps its files as a backup.'
  static override usage = 'NAME'
  static override examples = ['chronik topic delete orders']
  static override args = {name: Args.string({required: true})}

  protected async execute(_flags: unknown, args: Interfaces.InferredArgs<typeof TopicDelete.args>): Promise<void> {
    const problem = topicProblem(args.name)
    if (problem) throw new UsageError(problem)
    const snapshot = await this.anyCluster()
    const own = await this.ownClient(snapshot)
    if (own) await own.delete(args.name)
    else
      await this.withClient(snapshot, async cluster => {
        await this.topic(cluster, args.name)
        if (!(await this.supports(cluster, DELETE_TOPICS))) throw unsupportedApi('DeleteTopics')
        const {errorCode, errorMessage, repeated} = await this.waitingFor(
          `${args.name} to be deleted`,
          removeTopic(cluster, args.name, this.timeoutMs),
        ).catch(error => {
          throw unreachable(messageOf(error))
        })
        const gone = repeated && errorCode === KafkaError.UNKNOWN_TOPIC_OR_PARTITION
        if (errorCode !== 0 && !gone) throw refused(nameOf(errorCode), errorMessage)
      })
    recordDeletion(snapshot.dir, args.name)
    if (this.asJson) this.json({topic: args.name, deleted: true})
    else this.out(`deleted ${args.name}`)
  }
}
