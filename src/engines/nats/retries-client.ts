// A message id is the header Nats-Msg-Id.
import {randomUUID} from 'node:crypto'
import {nanos} from '@nats-io/transport-node'
import type {ClientFactory, RetriesClient} from '../api.ts'
import {connectStreams} from './client.ts'
import {streamFor} from './names.ts'

const DUPLICATE_WINDOW_MS = 3_600_000

export const connectRetries: ClientFactory<RetriesClient> = async brokers => {
  const streams = await connectStreams(brokers)
  return {
    create: ({topic, replicas}) =>
      streams.create(topic, {partitions: 1, replicas}, {duplicate_window: nanos(DUPLICATE_WINDOW_MS)}),
    openSession: async () => randomUUID().slice(-12),
    async publish({topic, session, sequence, value}) {
      const subject = streamFor(topic)
      const {seq} = await streams.jetstream.publish(subject, value, {msgID: `${session}.${sequence}`, retries: 1})
      // Some releases acknowledge a duplicate of a message that is not applied yet with sequence 0.
      return seq > 0 ? {offset: seq - 1} : {}
    },
    read: ({topic, from}) => streams.read({topic, partition: 0}, from),
    close: () => streams.close(),
  }
}
