import {expect, it} from 'vitest'
import {COPIES, COPY_WAS_EDITED} from '../../../src/engines/nats/calls/copy.ts'
import {type CopyState, stateOf} from './nats-states.ts'

const ALL = [1, 2, 3, 4, 5]

function behind(copy: CopyState, wasEdited = false): string[] {
  const memory = new Map(wasEdited ? [[COPY_WAS_EDITED, true]] : [])
  return COPIES.behind(stateOf(copy), {name: 'q1z', ownsServer: false, nodes: 1, memory}).map(({path}) => path)
}

it.each<[string, CopyState, number[]]>([
  ['has everything', {has: ALL}, []],
  ['has not resumed', {has: [1, 2, 3]}, [4, 5]],
  ['has jumped ahead', {has: [1, 4, 5]}, [2, 3]],
  ['keeps what its origin has deleted', {has: ALL, origin: [5]}, []],
  ['has a filter', {has: [1, 3], link: {filter_subject: '*.odd'}}, [5]],
  ['has transforms', {has: [2], link: {subject_transforms: [{src: 's.even', dest: 't'}]}}, [4]],
  ['starts at a sequence', {has: [4, 5], link: {opt_start_seq: 3}}, [3]],
  ['starts in the future', {has: [], link: {opt_start_time: '2100-01-01T00:00:00Z'}}, []],
  ['is full', {has: [4, 5], config: {max_msgs: 2}}, []],
  ['is full, and has not resumed', {has: [3, 4], config: {max_msgs: 2}}, [5]],
  ['refuses messages when it is full', {has: [1, 2], config: {max_msgs: 2, discard: 'new'}}, []],
  ['refuses large messages', {has: [], config: {max_msg_size: 500}}, []],
  ['refuses only larger messages', {has: [1, 2, 3, 4], config: {max_msg_size: 20_000}}, [5]],
  ['drops a duplicate', {has: [1, 2, 3], headers: {4: 'Nats-Msg-Id: m'}, config: {duplicate_window: 1e9}}, [5]],
  ['is older than its origin', {has: [1], isOlderThanOrigin: true}, []],
])('compares a mirror and a source that %s', (_, copy, lacking) => {
  const paths = lacking.map(sequence => `A/messages/${sequence}`)
  expect([behind(copy), behind({...copy, isSource: true})]).toEqual([paths, paths])
})

it('expects only the newest messages of a mirror from which a call has removed some', () => {
  expect(behind({has: [1], last: 4}, true)).toEqual(['A/messages/5'])
  expect(behind({has: [1], isSource: true}, true)).toEqual([])
})

it('expects a copy to connect although it lacks nothing', () => {
  expect(behind({has: ALL, error: 'consumer not found'})).toEqual(['B/mirror/error/description'])
})

it.each<[CopyState['originFields'], boolean]>([
  [{config: {consumer_limits: {max_ack_pending: 2}}}, false],
  [{config: {max_consumers: 1}}, false],
  [{config: {max_consumers: 2}}, true],
  [{config: {retention: 'workqueue'}, consumers: {x: {name: 'x'}}}, false],
  [{config: {retention: 'workqueue'}, consumers: {JS_MIRROR_a: {name: 'JS_MIRROR_a'}}}, true],
])('expects an origin with %j to accept the copy: %s', (originFields, isExpected) => {
  expect(behind({has: [], originFields, error: 'refused'}).length > 0).toBe(isExpected)
  expect(behind({has: [], originFields})).toHaveLength(ALL.length)
})
