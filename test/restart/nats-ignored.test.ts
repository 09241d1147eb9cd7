import {expect, it} from 'vitest'
import type {Json} from '../../src/contracts/generated-calls.ts'
import {IGNORED} from '../../src/engines/nats/calls/ignored.ts'
import {compare, flatten} from '../../src/restart/differences.ts'

interface Mirror {
  /** The sequences of its messages. */
  has: number[]
  last?: number
  lag?: number
  max_msgs?: number
  isOlderThanOrigin?: boolean
}

function stateOf({has, last = has.at(-1) ?? 0, lag = 0, max_msgs = -1, isOlderThanOrigin}: Mirror): Json {
  return {
    A: {created: `2030-01-0${isOlderThanOrigin ? 3 : 1}T00:00:00Z`, state: {last_seq: 5}},
    B: {
      created: '2030-01-02T00:00:00Z',
      config: {name: 'B', mirror: {name: 'A'}, max_msgs},
      mirror: {lag, active: 1},
      state: {messages: has.length, last_seq: last},
      messages: Object.fromEntries(has.map(sequence => [sequence, `message ${sequence}`])),
    },
  }
}

function differs(before: Mirror, after: Mirror): boolean {
  const states = [before, {...before, last: undefined, lag: 0, ...after}].map(one => flatten(stateOf(one)))
  return compare(states[0], states[1], IGNORED, 'stop').differences.length > 0
}

it.each<[string, Mirror, Mirror]>([
  ['catches up', {has: [1], lag: 2}, {has: [1, 2, 3]}],
  ['connects to an origin that was created again', {has: [1], isOlderThanOrigin: true}, {has: [1, 2]}],
  ['makes room while it catches up', {has: [1], lag: 1, max_msgs: 1}, {has: [2]}],
  ['skips what its origin does not deliver', {has: [1]}, {has: [1], last: 5}],
])('ignores a mirror that %s', (_, before, after) => {
  expect(differs(before, after)).toBe(false)
})

it.each<[string, Mirror, Mirror]>([
  ['lags, and loses everything', {has: [1, 2], lag: 1}, {has: []}],
  ['lags, and loses its last message', {has: [1, 2], lag: 1, max_msgs: 2}, {has: [1], last: 2}],
  ['loses a message while it catches up', {has: [1, 2], lag: 1}, {has: [2, 3]}],
  ['gets a deleted message back while it catches up', {has: [2], lag: 1}, {has: [1, 2, 3]}],
  ['gets a message although it was current', {has: [1]}, {has: [1, 2]}],
  ['skips beyond the end of its origin', {has: [1]}, {has: [1], last: 6}],
])('reports a mirror that %s', (_, before, after) => {
  expect(differs(before, after)).toBe(true)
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
