// A bucket is a stream without limits, a key a subject, a revision a sequence, and a transaction an atomic batch.
import type {StreamConfig} from '@nats-io/jetstream'
import {headers, type MsgHdrs, nuid} from '@nats-io/transport-node'
import {type ClientFactory, type Committed, isOlder, type KeyChange, type WatchClient} from '../api.ts'
import {connectStreams} from './client.ts'
import {streamFor} from './names.ts'
import {DELETION, OrderedConsumer} from './ordered-consumer.ts'
import {rejection} from './requests.ts'

const HAS_BATCHES = '2.12.0'

export const connectWatch: ClientFactory<WatchClient> = async brokers => {
  const client = await connectStreams(brokers)
  const {connection, jetstream} = client
  const hasBatches = !isOlder(connection.info?.version ?? '0', HAS_BATCHES)
  const consumers = new Map<string, OrderedConsumer>()
  let stream: string | undefined

  async function publish(change: KeyChange, extra: MsgHdrs): Promise<Committed> {
    const {seq} = await jetstream.publish(change.key, payloadOf(change), {headers: extra, retries: 1})
    return {revision: seq}
  }

  /** Only the last message commits the batch, and has a response. */
  const transact: WatchClient['transact'] = ({changes}) => {
    const id = nuid.next()
    const inBatch = (at: number): MsgHdrs => {
      const extra = headersOf(changes[at])
      extra.set('Nats-Batch-Id', id)
      extra.set('Nats-Batch-Sequence', `${at + 1}`)
      if (at === changes.length - 1) extra.set('Nats-Batch-Commit', '1')
      return extra
    }
    for (const [at, change] of changes.slice(0, -1).entries())
      connection.publish(change.key, payloadOf(change), {headers: inBatch(at)})
    return publish(changes[changes.length - 1], inBatch(changes.length - 1)).catch(rejection)
  }

  return {
    async create({bucket, replicas}) {
      const config: Partial<StreamConfig> = {subjects: [`${bucket}.>`], ...(hasBatches && {allow_atomic: true})}
      await client.create(bucket, {partitions: 1, replicas}, config)
    },
    createMirror: ({bucket, mirror, replicas}) =>
      client.create(mirror, {partitions: 1, replicas}, {subjects: [], mirror: {name: streamFor(bucket)}}),
    write: ({change}) => publish(change, headersOf(change)).catch(rejection),
    ...(hasBatches && {transact}),
    async watch(request) {
      if (stream !== (request.stream ?? request.watcher)) {
        for (const consumer of consumers.values()) consumer.close()
        consumers.clear()
        stream = request.stream ?? request.watcher
      }
      const consumer = consumers.get(request.watcher) ?? new OrderedConsumer(connection, request)
      consumers.set(request.watcher, consumer)
      return {events: await consumer.take()}
    },
    close: () => client.close(),
  }
}

function payloadOf({value, bytes}: KeyChange): string {
  return value?.padEnd(bytes) ?? ''
}

function headersOf({value}: KeyChange): MsgHdrs {
  const extra = headers()
  if (value === null) extra.set(DELETION.header, DELETION.value)
  return extra
}
