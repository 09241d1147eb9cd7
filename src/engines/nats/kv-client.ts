// A bucket is a stream that keeps the last message of each subject, as NATS's client libraries create it.
import {JetStreamApiError, type JetStreamPublishOptions} from '@nats-io/jetstream'
import {headers} from '@nats-io/transport-node'
import type {ClientFactory, KvAddress, KvClient, Rejected} from '../api.ts'
import {connectStreams} from './client.ts'
import {streamFor} from './names.ts'
import {directGet, rejection} from './requests.ts'

const OPERATION = 'KV-Operation'
/** The key has another revision, or a write to it is in flight. */
const WRONG_LAST_SEQUENCE: ReadonlySet<number> = new Set([10_071, 10_164])

export const connectKv: ClientFactory<KvClient> = async brokers => {
  const client = await connectStreams(brokers)

  async function entryOf(address: KvAddress): Promise<{value: string | null; revision: number}> {
    const stream = streamFor(topicOf(address.bucket))
    const message = await directGet(client.connection, stream, {last_by_subj: subjectOf(address)})
    return {value: !message || message.headers?.has(OPERATION) ? null : message.string(), revision: message?.seq ?? 0}
  }

  function publish(
    request: KvAddress & {value?: string},
    options?: Partial<JetStreamPublishOptions>,
  ): Promise<Rejected | undefined> {
    return client.jetstream.publish(subjectOf(request), request.value, options).then(() => undefined, rejection)
  }

  return {
    async create({bucket, replicas}) {
      await client.create(
        topicOf(bucket),
        {partitions: 1, replicas},
        {
          subjects: [subjectOf({bucket, key: '>'})],
          max_msgs_per_subject: 1,
          discard: 'new',
          deny_delete: true,
          allow_rollup_hdrs: true,
          allow_direct: true,
        },
      )
      // Followers serve direct gets, so NATS does not promise read-your-writes ("Key/Value Store" in its manual).
      return {staleReads: true, readsAnyReplica: true}
    },
    get: async address => (await entryOf(address)).value,
    put: request => publish(request),
    /** NATS compares revisions. A revision has only one value, so it does not matter whether the read is stale. */
    async compareAndSet(request) {
      const {value, revision} = await entryOf(request)
      if (value !== request.expected) return false
      try {
        return (await publish(request, {expect: {lastSubjectSequence: revision}})) ?? true
      } catch (error) {
        if (error instanceof JetStreamApiError && WRONG_LAST_SEQUENCE.has(error.code)) return false
        throw error
      }
    },
    delete(address) {
      const marker = headers()
      marker.set(OPERATION, 'DEL')
      return publish(address, {headers: marker})
    },
    close: () => client.close(),
  }
}

function topicOf(bucket: string): string {
  return `KV_${bucket}`
}

function subjectOf({bucket, key}: KvAddress): string {
  return `$KV.${bucket}.${key}`
}
