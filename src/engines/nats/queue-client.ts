// A queue is a stream with one durable pull consumer. A receipt is the subject on which a delivery is acknowledged.
import {AckPolicy, type PubAck, RetentionPolicy} from '@nats-io/jetstream'
import {createInbox, type NatsConnection, nanos} from '@nats-io/transport-node'
import {type ClientFactory, type Delivery, isOlder, type QueueClient, type Rejected} from '../api.ts'
import {connectStreams} from './client.ts'
import {serverName, streamFor} from './names.ts'
import {rejection, untilAnswered, untilDelivered} from './requests.ts'

const CONSUMER = 'workers'
const REQUEST_MS = 1_000
/** Without a leader there is no response, and another server may know the next one sooner. */
const CONFIRM_MS = 300
const PULL_MS = 100
const STATUS = {noMessages: 404, expired: 408, noResponders: 503}
/**
 * A confirmation follows the commit of the acknowledgement. From this release on, a delivery is committed before it is
 * sent, too, so a deposed leader cannot repeat one (deliverMsg in consumer.go).
 */
const REPLICATES_DELIVERIES = '2.11.2'

export const connectQueue: ClientFactory<QueueClient> = async brokers => {
  const streams = await connectStreams(brokers)
  const {connection, jetstream, manager} = streams
  const send = async (deliveries: readonly Delivery[], body: string): Promise<void> => {
    for (const {receipt} of deliveries) connection.publish(receipt, body)
    await connection.flush()
  }
  return {
    kinds: async () => [RetentionPolicy.Limits, RetentionPolicy.Interest, RetentionPolicy.Workqueue],
    async create({queue, replicas, kind, redeliveryMs, unacknowledgedMax}) {
      await streams.create(queue, {partitions: 1, replicas}, {retention: kind as RetentionPolicy})
      await manager.consumers.add(streamFor(queue), {
        durable_name: CONSUMER,
        ack_policy: AckPolicy.Explicit,
        ack_wait: nanos(redeliveryMs),
        max_ack_pending: unacknowledgedMax,
      })
      // A consumer with one replica confirms before it has written its state.
      const acknowledgementIsFinal = replicas > 1 && !isOlder(connection.info?.version ?? '0', REPLICATES_DELIVERIES)
      return {redeliveryMs, acknowledgementIsFinal, receiptsArePortable: true}
    },
    async publish({queue, value, bytes = 0}, {signal}) {
      const publish = (): Promise<PubAck | Rejected> =>
        jetstream.publish(streamFor(queue), value.padEnd(bytes), {retries: 1, timeout: REQUEST_MS}).catch(rejection)
      const published = await untilDelivered(publish, signal)
      return 'rejected' in published ? published : undefined
    },
    receive: ({queue, max}, {signal}) => untilDelivered(() => pull(connection, queue, max), signal),
    async acknowledge({deliveries, confirm}) {
      if (!confirm) await send(deliveries, '+ACK')
      else await Promise.all(deliveries.map(({receipt}) => connection.request(receipt, '+ACK', {timeout: CONFIRM_MS})))
      return {confirmed: confirm}
    },
    reject: ({deliveries, requeue}) => send(deliveries, requeue ? '-NAK' : '+TERM'),
    async configure({queue, unacknowledgedMax}) {
      await manager.consumers.update(streamFor(queue), CONSUMER, {max_ack_pending: unacknowledgedMax})
    },
    async status({queue}) {
      const {cluster, num_ack_pending, num_pending} = await untilAnswered(() =>
        manager.consumers.info(streamFor(queue), CONSUMER),
      )
      // A server without a consumer leader responds with default values.
      const leader = brokers.find(({id}) => serverName(id) === cluster?.leader)?.id
      if (leader === undefined) return {rejected: 'the consumer has no leader'}
      return {backlog: num_pending + num_ack_pending, leader}
    },
    async transferLeadership({queue}) {
      const response = await connection.request(consumerApi('LEADER.STEPDOWN', queue), '', {timeout: REQUEST_MS})
      const {error} = response.json<{error?: {description: string}}>()
      return error && {rejected: error.description}
    },
    close: () => streams.close(),
  }
}

/** One pull request. The library's `fetch` does not tell an empty queue from a server that does not respond. */
async function pull(connection: NatsConnection, queue: string, batch: number): Promise<Delivery[] | Rejected> {
  const reply = createInbox()
  const inbox = connection.subscribe(reply, {max: batch})
  const timer = setTimeout(() => inbox.unsubscribe(), REQUEST_MS)
  const deliveries: Delivery[] = []
  let status: number | undefined
  try {
    connection.publish(consumerApi('MSG.NEXT', queue), JSON.stringify({batch, expires: nanos(PULL_MS)}), {reply})
    for await (const message of inbox) {
      status = message.headers?.code
      if (status) break
      deliveries.push({value: message.string().trimEnd(), receipt: message.reply ?? ''})
    }
  } finally {
    clearTimeout(timer)
    inbox.unsubscribe()
  }
  if (deliveries.length > 0 || status === STATUS.noMessages || status === STATUS.expired) return deliveries
  if (status === STATUS.noResponders) return {rejected: 'no responders'}
  throw new Error(status ? `status ${status}` : 'no response')
}

function consumerApi(operation: string, queue: string): string {
  return `$JS.API.CONSUMER.${operation}.${streamFor(queue)}.${CONSUMER}`
}
