import {describe, expect, it} from 'vitest'
import {TopicPatterns} from '../../../../src/broker/server/kafka/coordinator/consumer/topic-pattern.ts'
import {Group} from '../../../../src/broker/server/kafka/coordinator/group.ts'
import {GroupShard} from '../../../../src/broker/server/kafka/coordinator/group-shard.ts'
import {type CommittedOffset, offsetRecord} from '../../../../src/broker/server/kafka/coordinator/records.ts'
import {encodeBatch} from '../../../../src/protocol/kafka/record-batch.ts'
import {encodeMarker} from '../../../../src/protocol/kafka/transaction-marker.ts'
import {FakeBackend} from '../../../helpers/fake-backend.ts'

const PRODUCER = {producerId: 7, producerEpoch: 0}
const at = (offset: number): CommittedOffset => ({
  offset,
  leaderEpoch: -1,
  metadata: '',
  commitTimestampMs: 5,
  topicId: '0'.repeat(32),
})
const commits = (partition: number, offset: number): Uint8Array => {
  const record = offsetRecord('g', 'in', partition, at(offset))
  return encodeBatch({records: [{...record, timestamp: 5}], ...PRODUCER, transactional: true})
}
const marker = (committed: boolean): Uint8Array => encodeMarker({...PRODUCER, committed, coordinatorEpoch: 1}, 6)

describe('the groups of a partition', () => {
  it('an earlier marker of the same producer brings no offset of its open transaction into force', () => {
    const backend = new FakeBackend()
    const around = {configs: backend.configs, metadata: backend.metadata, patterns: new TopicPatterns()}
    const shard = new GroupShard(id => new Group(id, backend.clock, around, async () => 0))
    const places = (): string[] => [...(shard.groups.get('g')?.offsets.keys() ?? [])]
    const open = {
      producerId: 7,
      records: [offsetRecord('g', 'in', 1, at(20))].map(r => ({...r, value: r.value ?? new Uint8Array()})),
    }
    shard.restore([])
    for (const batch of [commits(0, 10), marker(true), commits(1, 20)]) shard.take(batch)
    shard.loaded([open])
    expect(places()).toEqual(['in/0'])
    expect([...shard.undecided('g')]).toEqual(['in/1'])
    shard.take(marker(false))
    expect(places()).toEqual(['in/0'])
  })
})
