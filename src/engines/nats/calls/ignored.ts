// The fields of NATS that may differ. File names are those of nats-server's `server` directory.
import type {FieldDifference, FlatState, IgnoredField} from '../../api.ts'
import {Copy} from './copy.ts'

/** What would show that a consumer delivers a message again, or skips one. */
const PROGRESS = ['num_pending', 'num_ack_pending', 'delivered/consumer_seq']

/** The only field of a stream that is placed on other servers. */
export const ELSEWHERE = 'is elsewhere'

type States = {before: FlatState; after: FlatState}

/** `active` is -1 until the origin has responded. A copy notices only after 10 s that its origin was created again. */
function mayBeBehind(state: FlatState): boolean {
  const isWaiting = Object.entries(state).some(
    ([path, value]) =>
      /^B\/(mirror|sources\/\w+)\/(error\/|lag$|active$)/.test(path) &&
      (path.endsWith('/active') ? value === -1 : value !== 0),
  )
  return isWaiting || Date.parse(`${state['A/created']}`) > Date.parse(`${state['B/created']}`)
}

function hasAdvanced({before, after}: States): boolean {
  return Number(after['B/state/last_seq']) > Number(before['B/state/last_seq'])
}

/** The copy has gained what its origin had for it, each message once, and has lost older ones only to its limits. */
function hasCaughtUp({path, before: old, after: now}: FieldDifference, states: States): boolean {
  if (!mayBeBehind(states.before) || !hasAdvanced(states)) return false
  const [before, after] = [new Copy(states.before), new Copy(states.after)]
  const [, part, key] = path.split('/')
  if (part === 'messages' && Number(key) <= before.lastSequence) {
    const message = before.messages.find(({sequence}) => sequence === Number(key))
    return message !== undefined && now === undefined && after.limitsRemove(message, before)
  }
  if (after.skippedSince(before).length > 0 || after.repeats(before)) return false
  if (part === 'last_by_subject') {
    const last = after.messages.findLast(({subject}) => subject === key)
    return now === last?.text
  }
  const isCount = path === 'B/state/messages'
  return !isCount || Number(now) - Number(old) === after.messages.length - before.messages.length
}

/** The mirror has the same messages, and has moved its end only over sequences that its origin does not offer it. */
function hasSkipped({path}: FieldDifference, states: States): boolean {
  const {before, after} = states
  if (!('B/config/mirror/name' in before) || !hasAdvanced(states)) return false
  if (before['B/state/messages'] !== after['B/state/messages']) return false
  if (path.includes('/first_') && before['B/state/messages'] !== 0) return false
  const isWithinOrigin = Number(after['B/state/last_seq']) <= Number(after['A/state/last_seq'])
  return isWithinOrigin && new Copy(after).skippedSince(new Copy(before)).length === 0
}

/** The consumer has the same groups, and none has a pinned client. */
function hasLostPin({before, after}: FieldDifference): boolean {
  if (!Array.isArray(before) || !Array.isArray(after)) return false
  const groupsOf = (list: object[]): string => JSON.stringify(list, ['group'])
  return groupsOf(before) === groupsOf(after) && after.every(group => !group.pinned_client_id)
}

/** The consumer has delivered nothing more, and counts one more message as pending. */
function wasDelayingMessage({path, before: old, after: now}: FieldDifference, {before, after}: States): boolean {
  const consumer = path.split('/').slice(0, 3).join('/')
  const isSame = (field: string): boolean => before[`${consumer}/${field}`] === after[`${consumer}/${field}`]
  const isPaced = before[`${consumer}/config/replay_policy`] === 'original'
  return isPaced && now === Number(old) + 1 && isSame('num_ack_pending') && isSame('delivered/consumer_seq')
}

export const IGNORED: readonly IgnoredField[] = [
  {
    path: /^.\//,
    reason: 'Only the peers of its group have a replica of a stream (createGroupForStream in jetstream_cluster.go).',
    across: ['replica'],
    when: ({path}, {before, after}) => [before, after].some(state => `${path[0]}/${ELSEWHERE}` in state),
  },
  {
    path: /^.\/(consumers\/[^/]+\/)?ts$/,
    reason: 'It is the time of the response (TimeStamp in stream.go and consumer.go).',
  },
  {
    path: /^.\/(consumers\/[^/]+\/)?cluster\/(leader|leader_since|replicas)$/,
    reason: 'It describes the current leader and its peers (ClusterInfo in stream.go).',
  },
  {
    path: /^.\/(mirror|sources\/\w+)\/(active|lag|seq)$/,
    reason: 'It describes the current connection to the origin (sourceInfo in stream.go). The messages are compared.',
  },
  {
    path: /^.\/(mirror|sources\/\w+)\/error(\/|$)/,
    reason: 'It is the result of the last attempt to connect to the origin (sourceInfo in stream.go).',
    when: ({after: error}, {after}) => error === undefined || new Copy(after).outstanding().length === 0,
  },
  {
    path: /^.\/alternates$/,
    reason: 'It lists mirrors in the order of their distance (streamAlternates in jetstream_cluster.go).',
  },
  {
    path: /\/consumers\/[^/]+\/((delivered|ack_floor)\/last_active|pause_remaining|num_waiting)$/,
    reason:
      'The times of activity and the waiting pulls are kept in memory only (infoWithSnapAndReply in consumer.go).',
  },
  {
    path: /\/consumers\/\w+\/priority_groups$/,
    reason: 'The pinned client is kept in memory only (currentPinId in consumer.go).',
    when: hasLostPin,
  },
  {
    path: /\/consumers\/\w+\/num_pending$/,
    reason:
      'A replay at the original pace stops counting a message before it waits to send it (loopAndGatherMsgs in consumer.go).',
    when: wasDelayingMessage,
  },
  {
    path: /^A\/consumers\/JS_(MIRROR|SRC)_/,
    reason:
      'A mirror or source creates and resets these consumers whenever it connects (setupMirrorConsumer in stream.go).',
  },
  {
    path: /^A\/state\/consumer_count$/,
    reason: 'It counts the consumers of a mirror or source too (numConsumers in filestore.go). The others are listed.',
    when: (_, {before}) => 'B/config/name' in before,
  },
  {
    path: /^B\/(state\/(?!lost|consumer_count)|messages\/|last_by_subject\/|total$|limit$)/,
    reason: 'A mirror or source that was behind continues when it reconnects (setupSourceConsumers in stream.go).',
    when: hasCaughtUp,
  },
  {
    path: /^B\/state\/((first|last)_(seq|ts)|(num_)?deleted)$/,
    reason: 'A mirror that connects skips the sequences that it will not get (setupMirrorConsumer in stream.go).',
    when: hasSkipped,
  },
  {
    path: /\/consumers\/\w+\/(delivered|ack_floor)\/stream_seq$/,
    reason: 'A consumer passes messages that it will not deliver without storing that (getNextMsg in consumer.go).',
    when({path, before: old, after: now}, {before, after}) {
      if (old === undefined || now === undefined) return false
      const consumer = path.split('/').slice(0, 3).join('/')
      return PROGRESS.every(field => before[`${consumer}/${field}`] === after[`${consumer}/${field}`])
    },
  },
]
