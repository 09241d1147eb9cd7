// Each rule of Kafka: what it ignores, and a loss right next to that.
import {describe, expect, it} from 'vitest'
import type {Json, Transition} from '../../../src/base/contracts/generated-calls.ts'
import {IGNORED} from '../../../src/engines/kafka/calls/ignored.ts'
import {RECOVERS_SEGMENT} from '../../../src/engines/kafka/calls/index.ts'
import {compare, flatten} from '../../../src/workloads/generated/differences.ts'

type Fields = Record<string, Json | undefined>

const PARTITION = 'topics/t/partitions/0/'

/** The fields of a partition that are reported after this change. */
function reported(across: Transition, before: Fields, change: Fields): string[] {
  const [old, now] = [before, {...before, ...change}].map(fields => flatten({topics: {t: {partitions: {0: fields}}}}))
  return compare(old, now, IGNORED, across).differences.map(({path}) => path.slice(PARTITION.length))
}

function batchOf(producer: number): string {
  return `1 records, epoch 0, producer ${producer}, attributes 0`
}

describe('a producer', () => {
  const producers = {2: {LastSequence: 0, ProducerEpoch: 0}}
  const emptied = {LeaderId: 1, start: 2, end: 2, producers}
  const shortened = {...emptied, start: 1, batches: {'1-1': batchOf(12)}}

  it.each<[string, Transition, Fields, Fields]>([
    ['an empty log', 'stop', emptied, {}],
    ['a log without its batches, after a kill', 'kill', shortened, {}],
    ['a log without its batches, on another leader', 'stop', shortened, {LeaderId: 2}],
  ])('may vanish from %s', (_, across, before, change) => {
    expect(reported(across, before, {...change, producers: {}})).toEqual([])
  })

  it.each<[string, Transition, Fields, Fields]>([
    ['a log that has a snapshot above its start', 'stop', shortened, {}],
    ['a log that has its batch', 'kill', {...shortened, batches: {'1-1': batchOf(2)}}, {}],
    ['a log from which nothing was deleted', 'kill', {...shortened, start: 0}, {}],
    ['a log in which its batch reappears', 'kill', emptied, {start: 1, batches: {'1-1': batchOf(2)}}],
    ['one replica', 'replica', emptied, {}],
  ])('must not vanish from %s', (_, across, before, change) => {
    expect(reported(across, before, {...change, producers: {}})).toEqual(['producers'])
  })

  it('must not lose one field only', () => {
    expect(reported('kill', emptied, {producers: {2: {ProducerEpoch: 0}}})).toEqual(['producers/2/LastSequence'])
  })
})

describe('a partition', () => {
  const before = {LeaderId: 1, LeaderEpoch: 3, start: 2, end: 4, batches: {'2-2': 'c', '3-3': 'd'}, byTime: {9: 2}}
  const undone = {start: 0, batches: {'0-1': 'a', ...before.batches}, byTime: {9: 0}}

  it.each<[string, Transition, Fields, string[]]>([
    ['gets another leader', 'stop', {LeaderId: 2, LeaderEpoch: 5}, []],
    ['loses its leader', 'stop', {LeaderId: -1, LeaderEpoch: 5}, ['LeaderId']],
    ['gets a lower epoch', 'stop', {LeaderEpoch: 2}, ['LeaderEpoch']],
    ['gets a leader that lacks a batch', 'kill', {LeaderId: 2, batches: {'2-2': 'c'}}, ['batches/3-3']],
    ['has two leaders at once', 'replica', {LeaderId: 2}, ['LeaderId']],
    ['shows deleted records again after a kill', 'kill', undone, []],
    ['shows them after a clean stop', 'stop', {start: 0}, ['start']],
    ['shows them, and loses its first batch', 'kill', {...undone, batches: {'0-1': 'a', '3-3': 'd'}}, ['batches/2-2']],
    ['shows them, and no longer finds a time', 'kill', {...undone, byTime: {9: -1}}, ['byTime/9']],
    ['starts later', 'kill', {start: 3}, ['start']],
  ])('that %s', (_, across, change, paths) => {
    expect(reported(across, before, change)).toEqual(paths)
  })
})

it.each<[string, Fields, boolean]>([
  ['had no member and no offset', {}, false],
  ['had an offset', {offsets: {t: {Partitions: {0: {CommittedOffset: 1}}}}}, true],
  ['once had a member', {classic: {GroupState: 'Empty', ProtocolType: 'consumer'}}, true],
  ['had a setting', {configs: {'consumer.session.timeout.ms': ['50000', 8]}}, true],
])('compares a group that vanishes, and %s', (_, more, isReported) => {
  const before = flatten({groups: {g: {classic: {GroupState: 'Empty', ProtocolType: ''}, ...more}}})
  expect(compare(before, {}, IGNORED, 'stop').differences.length > 0).toBe(isReported)
})

it.each([
  ['q1z-t-0', true],
  ['__cluster_metadata-0', false],
])('counts the recovery of %s as a replay: %s', (partition, isReplay) => {
  const line = `INFO [LogLoader partition=${partition}, dir=/data] Recovering unflushed segment 0. 0 recovered`
  expect(RECOVERS_SEGMENT.test(line)).toBe(isReplay)
})
