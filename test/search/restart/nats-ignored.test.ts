// Each rule of NATS: what it ignores, and a loss right next to that.
import {expect, it} from 'vitest'
import type {FlatState, Json} from '../../../src/base/contracts/generated-calls.ts'
import {IGNORED} from '../../../src/engines/nats/calls/ignored.ts'
import {compare, flatten} from '../../../src/workloads/generated/differences.ts'
import {type CopyState, MESSAGE_BYTES, stateOf} from './nats-states.ts'

const SECOND = 1e9

function differs(before: CopyState, after: CopyState): boolean {
  const now = stateOf({...before, last: undefined, lag: 0, error: undefined, ...after})
  return compare(stateOf(before), now, IGNORED, 'stop').differences.length > 0
}

/** A mirror that lags with the messages 1 and 2. */
function lagging(config: CopyState['config'], headers?: CopyState['headers']): CopyState {
  return {has: [1, 2], lag: 1, config, headers}
}

it.each<[string, CopyState, CopyState]>([
  ['catches up', {has: [1], lag: 2}, {has: [1, 2, 3]}],
  ['catches up as a source', {has: [1], lag: 2, isSource: true}, {has: [1, 2, 3]}],
  ['connects to an origin that was created again', {has: [1], isOlderThanOrigin: true}, {has: [1, 2]}],
  ['reaches max_msgs', lagging({max_msgs: 2}), {has: [4, 5]}],
  ['reaches max_bytes', lagging({max_bytes: 2.5 * MESSAGE_BYTES}), {has: [2, 3]}],
  ['reaches max_msgs_per_subject', lagging({max_msgs_per_subject: 1}), {has: [2, 3]}],
  ['reaches max_age', lagging({max_age: 30 * SECOND}), {has: [3]}],
  ['lets a message expire', lagging({allow_msg_ttl: true}, {1: 'Nats-TTL: 1s'}), {has: [2, 3]}],
  ['gets a rollup', lagging({allow_rollup_hdrs: true}, {3: 'Nats-Rollup: sub'}), {has: [2, 3]}],
  ['skips what its origin has deleted', {has: [1], origin: [1]}, {has: [1], last: 5}],
  ['skips what its filter excludes', {has: [1], link: {filter_subject: 's.odd'}}, {has: [1], last: 2}],
  ['skips to its start', {has: [], link: {opt_start_seq: 4}}, {has: [], last: 3}],
  ['recovers from an error', {has: [1], error: 'timeout'}, {has: [1, 2]}],
  ['has an error, and lacks nothing', {has: [1], origin: [1]}, {has: [1], error: 'timeout'}],
])('ignores a copy that %s', (_, before, after) => {
  expect(differs(before, after)).toBe(false)
})

it.each<[string, CopyState, CopyState]>([
  ['lags, and loses everything', lagging({}), {has: []}],
  ['lags, and loses its last message', lagging({max_msgs: 2}), {has: [1], last: 2}],
  ['loses a message while it catches up', lagging({}), {has: [2, 3]}],
  ['loses one below max_msgs', lagging({max_msgs: 3}), {has: [2, 3]}],
  ['loses one that is not its oldest at max_msgs', lagging({max_msgs: 2}), {has: [1, 3]}],
  ['loses one below max_bytes', lagging({max_bytes: 4 * MESSAGE_BYTES}), {has: [2, 3]}],
  ['loses the only one of its subject', lagging({max_msgs_per_subject: 1}), {has: [3]}],
  ['loses one before max_age', lagging({max_age: 3_600 * SECOND}), {has: [2, 3]}],
  ['loses one before its TTL', lagging({allow_msg_ttl: true}, {1: 'Nats-TTL: 1h'}), {has: [2, 3]}],
  ['loses one without a rollup', lagging({allow_rollup_hdrs: true}), {has: [2, 3]}],
  ['loses one to the rollup of another subject', lagging({}, {3: 'Nats-Rollup: sub'}), {has: [3]}],
  ['leaves one out while it catches up', lagging({}), {has: [1, 2, 4]}],
  ['leaves one out as a source', {...lagging({}), isSource: true}, {has: [1, 2, 4]}],
  ['copies one again as a source', {...lagging({}), isSource: true}, {has: [1, 2, 2, 3]}],
  ['gets a deleted message back while it catches up', {has: [2], lag: 1}, {has: [1, 2, 3]}],
  ['gets a message although it was current', {has: [1]}, {has: [1, 2]}],
  ['skips what its origin has', {has: [1]}, {has: [1], last: 5}],
  ['lags, and skips what its origin has', {has: [1], lag: 4}, {has: [1], last: 5}],
  ['skips what its filter includes', {has: [1], link: {filter_subject: 's.odd'}}, {has: [1], last: 3}],
  ['skips beyond its start', {has: [], link: {opt_start_seq: 4}}, {has: [], last: 4}],
  ['skips beyond the end of its origin', {has: [1], origin: [1]}, {has: [1], last: 6}],
  ['has an error, and does not resume', {has: [1], lag: 4}, {has: [1], error: 'timeout'}],
])('reports a copy that %s', (_, before, after) => {
  expect(differs(before, after)).toBe(true)
})

it.each<[string, Json]>([
  ['B/state/lost/bytes', 100],
  ['B/state/messages', 2],
  ['B/last_by_subject/s.odd', 'an older message'],
])('reports a wrong %s of a copy that catches up', (path, value) => {
  const before = {...stateOf(lagging({})), 'B/state/messages': 3}
  const after = {...stateOf({has: [1, 2, 3]}), 'B/state/messages': 4, [path]: value}
  expect(compare(before, after, IGNORED, 'stop').differences).toHaveLength(1)
})

const X = 'A/consumers/x'

it.each<[ignored: string, lost: string]>([
  ['A/ts', 'A/state/last_ts'],
  [`${X}/ts`, `${X}/config/metadata/ts`],
  ['A/cluster/leader', 'A/cluster/raft_group'],
  [`${X}/cluster/replicas`, `${X}/config/num_replicas`],
  ['B/mirror/active', 'B/mirror/filter_subject'],
  ['B/sources/A/lag', 'B/sources/A/subject_transforms'],
  ['A/alternates', 'B/config/mirror/name'],
  [`${X}/delivered/last_active`, `${X}/delivered/consumer_seq`],
  [`${X}/pause_remaining`, `${X}/paused`],
  [`${X}/num_waiting`, `${X}/num_ack_pending`],
  ['A/consumers/JS_SRC_a1/created', `${X}/created`],
  ['A/state/consumer_count', `${X}/name`],
])('ignores %s, but not the loss of %s', (ignored, lost) => {
  const rest: FlatState = {'B/config/name': 'B'}
  const before = {...rest, [ignored]: 1, [lost]: 1}
  expect(compare(before, {...before, [ignored]: 2}, IGNORED, 'kill').differences).toEqual([])
  expect(compare(before, {...rest, [ignored]: 2}, IGNORED, 'kill').differences).toHaveLength(1)
})

it('reports the number of consumers of a stream without a copy', () => {
  const [before, after] = [2, 1].map(count => ({'A/state/consumer_count': count}))
  expect(compare(before, after, IGNORED, 'kill').differences).toHaveLength(1)
})

function consumerDiffers(before: Json, after: Json): boolean {
  const [old, now] = [before, after].map(x => flatten({A: {consumers: {x}}}))
  return compare(old, now, IGNORED, 'stop').differences.length > 0
}

const PINNED = {group: 'g', pinned_client_id: 'a', pinned_ts: '2030-01-01T00:00:00Z'}
const UNPINNED = {group: 'g', pinned_ts: '0001-01-01T00:00:00Z'}

it.each<[string, Json, boolean]>([
  ['loses its pinned client', [UNPINNED], false],
  ['pins another client', [{...PINNED, pinned_client_id: 'b'}], true],
  ['gets another group', [{...UNPINNED, group: 'h'}], true],
  ['loses its group', [], true],
])('compares a consumer that %s', (_, priority_groups, isReported) => {
  expect(consumerDiffers({priority_groups: [PINNED]}, {priority_groups})).toBe(isReported)
})

it.each<[string, Record<string, Json>, boolean]>([
  ['original', {num_pending: 2}, false],
  ['instant', {num_pending: 2}, true],
  ['original', {num_pending: 3}, true],
  ['original', {num_pending: 0}, true],
  ['original', {num_pending: 2, num_ack_pending: 0}, true],
])('compares a consumer with the replay policy %s that changes to %j', (replay_policy, change, isReported) => {
  const before = {config: {replay_policy}, num_pending: 1, num_ack_pending: 1, delivered: {consumer_seq: 1}}
  expect(consumerDiffers(before, {...before, ...change})).toBe(isReported)
})

it.each<[string, Record<string, Json>, boolean]>([
  ['only that', {}, false],
  ['also a pending message', {num_pending: 0}, true],
  ['also an unacknowledged message', {num_ack_pending: 0}, true],
  ['the whole floor', {ack_floor: {}}, true],
])('compares a consumer that moves its place in the stream, and loses %s', (_, change, isReported) => {
  const before = {num_pending: 1, num_ack_pending: 1, delivered: {consumer_seq: 1}, ack_floor: {stream_seq: 3}}
  expect(consumerDiffers(before, {...before, ack_floor: {stream_seq: 1}, ...change})).toBe(isReported)
})
