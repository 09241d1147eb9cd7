// The fields of NATS that may differ. File names are those of nats-server's `server` directory.
import type {FlatState, IgnoredField} from '../../api.ts'

/** What would show that a consumer delivers a message again, or skips one. */
const PROGRESS = ['num_pending', 'num_ack_pending', 'delivered/consumer_seq']

/** `active` is -1 until the origin has responded. */
function isCopying(state: FlatState): boolean {
  return Object.entries(state).some(
    ([path, value]) =>
      /^B\/(mirror|sources\/\w+)\/(error\/|lag$|active$)/.test(path) &&
      (path.endsWith('/active') ? value === -1 : value !== 0),
  )
}

export const IGNORED: readonly IgnoredField[] = [
  {path: /\/ts$/, reason: 'It is the time of the response (TimeStamp in stream.go and consumer.go).'},
  {path: /\/cluster\//, reason: 'It describes the current leader and its peers (ClusterInfo in stream.go).'},
  {
    path: /^.\/(mirror|sources\/\w+)\/(active|lag|error|seq)/,
    reason: 'It describes the current connection to the origin (sourceInfo in stream.go).',
  },
  {
    path: /^.\/alternates$/,
    reason: 'It lists mirrors in the order of their distance (streamAlternates in jetstream_cluster.go).',
  },
  {
    path: /\/(last_active|pause_remaining|num_waiting)$/,
    reason:
      'The times of activity and the waiting pulls are kept in memory only (infoWithSnapAndReply in consumer.go).',
  },
  {
    path: /\/consumers\/JS_/,
    reason:
      'A mirror or source creates and resets these consumers whenever it connects (setupMirrorConsumer in stream.go).',
  },
  {
    path: /^A\/state\/consumer_count$/,
    reason: 'It counts the consumers of a mirror or source too (numConsumers in filestore.go). The others are listed.',
    when: (_, {before}) => 'B/config/name' in before,
  },
  {
    path: /^B\/(state|messages|last_by_subject|total|limit)/,
    reason: 'A mirror or source that was behind continues when it reconnects (setupSourceConsumers in stream.go).',
    when: ({path, before: old, after: now}, {before}) =>
      isCopying(before) && !(path.startsWith('B/messages/') && old !== undefined && now !== undefined),
  },
  {
    path: /\/consumers\/\w+\/(delivered|ack_floor)\/stream_seq$/,
    reason: 'A consumer passes messages that it will not deliver without storing that (getNextMsg in consumer.go).',
    when({path}, {before, after}) {
      const consumer = path.split('/').slice(0, 3).join('/')
      return PROGRESS.every(field => before[`${consumer}/${field}`] === after[`${consumer}/${field}`])
    },
  },
]
