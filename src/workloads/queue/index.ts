// Publishes to queues whose consumers acknowledge, reject or abandon what they receive.
import type {NodeId} from '../../base/ids.ts'
import type {BuiltInWorkload} from '../calls/built-in-workload.ts'
import type {QueueClient} from './client.ts'
import {drain} from './drain.ts'
import {generate} from './generator.ts'
import {KAFKA_APIS, KafkaQueueClient} from './kafka-client.ts'
import {checkQueues} from './model.ts'
import {createQueues, type QueueCall, queuesIn} from './queues.ts'
import {RESULTS} from './results.ts'

export const queue: BuiltInWorkload<QueueClient> = {
  name: 'queue',
  title: 'a queue delivers each confirmed message until it is acknowledged',
  tracedCalls: 200,
  description:
    'Every confirmed message is delivered until it is acknowledged, discarded, purged or at the delivery limit. Nothing else is delivered, and each queue drains. A delivery after a confirmed acknowledgement is counted, and fails if the broker rules it out.',
  required: ['create', 'publish', 'receive', 'acknowledge', 'reject'],
  updates: ['acknowledge', 'reject'],
  kafka: {apis: KAFKA_APIS, client: cluster => new KafkaQueueClient(cluster)},
  // A receive may have to join a group first.
  deadlinesMs: {create: 15_000, configure: 6_000, receive: 6_000},
  results: RESULTS,
  setup: createQueues,
  run: context => Promise.all(queuesIn(context.calls).map(one => generate(context, one))),
  async finalRead(context) {
    await createQueues(context)
    await Promise.all(queuesIn(context.calls).map(one => drain(context, one)))
  },
  leaders,
  check: checkQueues,
}

function leaders(calls: readonly QueueCall[]): NodeId[] {
  const byQueue = new Map<string, NodeId>()
  for (const call of calls)
    if (call.f === 'status' && call.value?.leader) byQueue.set(call.request.queue, call.value.leader)
  return [...byQueue.values()]
}
