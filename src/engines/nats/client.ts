import {
  JetStreamApiCodes,
  JetStreamApiError,
  type JetStreamClient,
  type JetStreamManager,
  jetstreamManager,
  type StreamConfig,
} from '@nats-io/jetstream'
import {connect, type NatsConnection} from '@nats-io/transport-node'
import pMap from 'p-map'
import type {AppendResult, Broker, LogAddress, LogClient, ReadResult} from '../api.ts'
import {streamOf} from './names.ts'
import {readStream} from './read.ts'
import {rejection, untilAnswered, untilDelivered} from './requests.ts'

const CONNECT_MS = 5_000
/** NATS does not respond to a request for a stream that has no leader. */
const REQUEST_MS = 5_000
const CONCURRENT_STREAMS = 8
const STREAM_NAME_IN_USE = 10_058

export async function connectStreams(brokers: readonly Broker[]): Promise<StreamClient> {
  const connection = await connect({
    name: 'chronik',
    servers: brokers.map(({host, port}) => `${host}:${port}`),
    noRandomize: true,
    ignoreClusterUpdates: true,
    reconnect: false,
    noAsyncTraces: true,
    timeout: CONNECT_MS,
  })
  return new StreamClient(connection, await jetstreamManager(connection, {checkAPI: false, timeout: REQUEST_MS}))
}

/** The log client. The clients of other workloads build on it. */
class StreamClient implements LogClient {
  readonly connection: NatsConnection
  readonly manager: JetStreamManager
  readonly jetstream: JetStreamClient

  constructor(connection: NatsConnection, manager: JetStreamManager) {
    this.connection = connection
    this.manager = manager
    this.jetstream = manager.jetstream()
  }

  create(
    topic: string,
    {partitions, replicas}: {partitions: number; replicas: number},
    config: Partial<StreamConfig> = {},
  ): Promise<void> {
    return this.#eachStream(topic, partitions, STREAM_NAME_IN_USE, name =>
      this.manager.streams.add({name, subjects: [name], storage: 'file', num_replicas: replicas, ...config}),
    )
  }

  delete(topic: string, {partitions}: {partitions: number}): Promise<void> {
    return this.#eachStream(topic, partitions, JetStreamApiCodes.StreamNotFound, name =>
      this.manager.streams.delete(name),
    )
  }

  async append(log: LogAddress, value: string, {signal}: {signal: AbortSignal}): Promise<AppendResult> {
    const published = await untilDelivered(() => this.jetstream.publish(streamOf(log), value).catch(rejection), signal)
    return 'seq' in published
      ? {offset: published.seq - 1}
      : {rejected: `no responders for the subject ${streamOf(log)}`}
  }

  async read(log: LogAddress, from: number): Promise<ReadResult> {
    try {
      return await readStream(this.manager.streams, streamOf(log), from)
    } catch (error) {
      if (hasCode(error, JetStreamApiCodes.StreamNotFound)) return {missing: true}
      throw error
    }
  }

  async stepDown(log: LogAddress): Promise<void> {
    const subject = `$JS.API.STREAM.LEADER.STEPDOWN.${streamOf(log)}`
    const response = await this.connection.request(subject, '', {timeout: REQUEST_MS})
    const {error} = response.json<{error?: {description: string}}>()
    if (error) throw new Error(error.description)
  }

  close(): Promise<void> {
    return this.connection.close()
  }

  /** `alreadyDone`: the error code that counts as success. */
  async #eachStream(
    topic: string,
    partitions: number,
    alreadyDone: number,
    request: (stream: string) => Promise<unknown>,
  ): Promise<void> {
    // Each copy of a change would add an entry to the metadata log, so another request waits for its leader.
    await untilAnswered(() => this.connection.request('$JS.API.INFO', '', {timeout: REQUEST_MS}))
    const names = Array.from({length: partitions}, (_, partition) => streamOf({topic, partition}))
    const send = (name: string): Promise<unknown> =>
      request(name).catch((error: unknown) => {
        if (!hasCode(error, alreadyDone)) throw error
      })
    await pMap(names, send, {concurrency: CONCURRENT_STREAMS})
  }
}

function hasCode(error: unknown, code: number): boolean {
  return error instanceof JetStreamApiError && error.code === code
}
