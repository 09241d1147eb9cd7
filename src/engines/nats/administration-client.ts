// Only leaders respond to the JetStream API, so a server's own copy of a stream is read from its monitoring port.
import type {ConsumerInfo, StreamInfo} from '@nats-io/jetstream'
import {millis, type NatsConnection, nanos} from '@nats-io/transport-node'
import type {AdministrationClient, Broker, ClientFactory, TopicDescription, TopicSettings} from '../api.ts'
import {connectStreams} from './client.ts'
import {serverName, streamFor} from './names.ts'
import {change, lookUp, peersOf} from './requests.ts'
import {assignedStream, HTTP_OFFSET} from './state.ts'

export const connectAdministration: ClientFactory<AdministrationClient> = async brokers => {
  const streams = await connectStreams(brokers)
  const {connection} = streams
  return {
    create: ({topic, replicas, settings}) => {
      const name = streamFor(topic)
      const config = {name, subjects: [name], storage: 'file', num_replicas: replicas, ...limitsOf(settings)}
      return change(connection, `STREAM.CREATE.${name}`, config)
    },
    async configure({topic, settings}) {
      const info = await lookUp<StreamInfo>(connection, `STREAM.INFO.${streamFor(topic)}`).catch(() => null)
      if (!info) return {rejected: 'the stream is not available'}
      return change(connection, `STREAM.UPDATE.${streamFor(topic)}`, {...info.config, ...limitsOf(settings)})
    },
    delete: ({topic}) => change(connection, `STREAM.DELETE.${streamFor(topic)}`),
    putConsumer: ({topic, consumer, setting}) =>
      change(connection, `CONSUMER.CREATE.${streamFor(topic)}.${consumer}`, {
        stream_name: streamFor(topic),
        config: {durable_name: consumer, ack_policy: 'explicit', max_ack_pending: setting},
      }),
    deleteConsumer: ({topic, consumer}) => change(connection, `CONSUMER.DELETE.${streamFor(topic)}.${consumer}`),
    append: ({topic, value}, options) => streams.append({topic, partition: 0}, value, options),
    read: ({topic, from}) => streams.read({topic, partition: 0}, from),
    describe: ({topic, consumers}, {signal}) => describe(connection, brokers, streamFor(topic), consumers, signal),
    close: () => streams.close(),
  }
}

/** The server's own copy if it has one, and otherwise the leader's. */
async function describe(
  connection: NatsConnection,
  brokers: readonly Broker[],
  stream: string,
  names: readonly string[],
  signal: AbortSignal,
): Promise<TopicDescription | null> {
  const {id, port} = brokers.find(broker => serverName(broker.id) === connection.info?.server_name) ?? brokers[0]
  const [own, info] = await Promise.all([
    assignedStream({host: '127.0.0.1', port: port + HTTP_OFFSET}, stream, signal),
    lookUp<StreamInfo>(connection, `STREAM.INFO.${stream}`),
  ])
  const config = own?.config ?? info?.config
  if (!config) return null
  const lookups = info ? names.map(name => lookUp<ConsumerInfo>(connection, `CONSUMER.INFO.${stream}.${name}`)) : []
  const led = (await Promise.all(lookups)).filter(consumer => consumer !== null)
  const consumers = own?.consumers ?? led
  const replicas = peersOf(info?.cluster).all
  // A replica is in sync if it is current in the groups of the stream and of all its consumers.
  const clusters = [info?.cluster, ...consumers.map(({name}) => led.find(other => other.name === name)?.cluster)]
  const isInSync = (server: string): boolean =>
    (own !== undefined || server !== serverName(id)) && clusters.every(group => peersOf(group).current.includes(server))
  return {
    settings: {
      ...(config.max_age > 0 && {maxAgeMs: millis(config.max_age)}),
      ...(config.max_bytes > 0 && {maxBytes: config.max_bytes}),
    },
    consumers: Object.fromEntries(consumers.map(consumer => [consumer.name, consumer.config.max_ack_pending ?? 0])),
    replicas: replicas.length,
    outOfSync: replicas.filter(server => !isInSync(server)),
  }
}

function limitsOf({maxAgeMs = 0, maxBytes = -1}: TopicSettings): {max_age: number; max_bytes: number} {
  return {max_age: nanos(maxAgeMs), max_bytes: maxBytes}
}
