// A key is the last token of a subject.
import {JetStreamApiError, type StreamConfig, type StreamInfo} from '@nats-io/jetstream'
import {headers, type MsgHdrs, millis, nanos} from '@nats-io/transport-node'
import type {ClientFactory, KeyedRecord, Rejected, RemovalClient, RetentionLimits, TopicContents} from '../api.ts'
import {connectStreams} from './client.ts'
import {streamFor} from './names.ts'
import {change, directGet, lookUp, type Message, type Query, rejection, untilAnswered} from './requests.ts'
import {HTTP_OFFSET, streamsOf} from './state.ts'

const ANY_SUBJECT = '>'
const NO_LIMIT = -1
/** The responses to the deletion of a message that is gone. */
const NO_SUCH_MESSAGE: ReadonlySet<number> = new Set([10_043, 10_057])

export const connectRemoval: ClientFactory<RemovalClient> = async brokers => {
  const client = await connectStreams(brokers)
  const {streams} = client.manager

  function publish(record: KeyedRecord, extra?: MsgHdrs): Promise<{offset: number} | Rejected> {
    const {topic, key, value, bytes} = record
    const published = client.jetstream.publish(subjectOf(topic, key), value?.padEnd(bytes), {headers: extra})
    return published.then(({seq}) => ({offset: seq - 1}), rejection)
  }

  return {
    async create({topic, replicas, limits}) {
      await client.create(
        topic,
        {partitions: 1, replicas},
        {
          subjects: [subjectOf(topic, '*')],
          ...configOf(limits),
          allow_rollup_hdrs: true,
          allow_direct: true,
        },
      )
      return {limits, isExact: true}
    },
    async configure({topic, limits, isCompressed}) {
      const stream = streamFor(topic)
      const info = await lookUp<StreamInfo>(client.connection, `STREAM.INFO.${stream}`).catch(() => null)
      if (!info) return {rejected: 'the stream is not available'}
      const config = {...info.config, ...configOf(limits), compression: isCompressed ? 's2' : 'none'}
      return (await change(client.connection, `STREAM.UPDATE.${stream}`, config)) ?? {limits}
    },
    async readLimits({topic}, {signal}) {
      const [{host, port}] = brokers
      const own = (await streamsOf({host, port: port + HTTP_OFFSET}, signal)).find(
        ({name}) => name === streamFor(topic),
      )
      return own ? {...limitsOf(own.config), end: own.state.last_seq} : null
    },
    append: record => publish(record),
    rollup({scope, ...record}) {
      const extra = headers()
      extra.set('Nats-Rollup', scope === 'key' ? 'sub' : 'all')
      return publish(record, extra)
    },
    async read({topic}) {
      const {state, cluster} = await untilAnswered(() => streams.info(streamFor(topic)))
      if (cluster && !cluster.leader) return {rejected: 'the stream has no leader'}
      return scan(state.last_seq, query => untilAnswered(() => streams.getMessage(streamFor(topic), query)))
    },
    readReplica: ({topic}) => scanReplica(query => directGet(client.connection, streamFor(topic), query)),
    async purge({topic, before}) {
      await streams.purge(streamFor(topic), before === undefined ? undefined : {seq: before + 1})
      return {}
    },
    async purgeKey({topic, key, before}) {
      await streams.purge(streamFor(topic), {
        filter: subjectOf(topic, key),
        ...(before !== undefined && {seq: before + 1}),
      })
    },
    async keepLast({topic, key, count}) {
      await streams.purge(streamFor(topic), {keep: count, ...(key !== undefined && {filter: subjectOf(topic, key)})})
    },
    async deleteRecord({topic, offset, erase}) {
      try {
        await streams.deleteMessage(streamFor(topic), offset + 1, erase)
        return undefined
      } catch (error) {
        const isGone = error instanceof JetStreamApiError && NO_SUCH_MESSAGE.has(error.code)
        if (isGone && /not found|no message found/.test(error.message)) return {rejected: error.message}
        throw error
      }
    },
    close: () => client.close(),
  }
}

function configOf({maxBytes, maxRecords, maxPerKey, maxAgeMs}: RetentionLimits): Partial<StreamConfig> {
  return {
    max_bytes: maxBytes ?? NO_LIMIT,
    max_msgs: maxRecords ?? NO_LIMIT,
    max_msgs_per_subject: maxPerKey ?? NO_LIMIT,
    max_age: nanos(maxAgeMs ?? 0),
  }
}

function limitsOf({max_bytes, max_msgs, max_msgs_per_subject, max_age}: StreamConfig): RetentionLimits {
  const limits = {maxBytes: max_bytes, maxRecords: max_msgs, maxPerKey: max_msgs_per_subject, maxAgeMs: millis(max_age)}
  return Object.fromEntries(Object.entries(limits).filter(([, limit]) => limit > 0))
}

/** Each request may reach another replica. One that lags ends the scan early, so the end is that of its records. */
export async function scanReplica(get: (query: Query) => Promise<Message | null>): Promise<TopicContents> {
  const {records, end} = await scan((await get({last_by_subj: ANY_SUBJECT}))?.seq ?? 0, get)
  return {records, end: Math.min(end, (records.at(-1)?.offset ?? -1) + 1)}
}

/** Asks for one message after the other, so that a gap is always one server's own response. */
async function scan(end: number, get: (query: Query) => Promise<Message | null>): Promise<TopicContents> {
  const records: TopicContents['records'] = []
  for (let seq = 1; seq <= end; ) {
    const message = await get({seq, next_by_subj: ANY_SUBJECT})
    if (!message) break
    if (!(message.seq >= seq)) throw new Error(`requested sequence ${seq} or later, and received ${message.seq}`)
    records.push({offset: message.seq - 1, value: message.string().trimEnd()})
    seq = message.seq + 1
  }
  return {records, end}
}

function subjectOf(topic: string, key: string): string {
  return `${streamFor(topic)}.${key}`
}
