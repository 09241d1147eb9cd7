import {beforeEach, describe, expect, it} from 'vitest'
import {utf8} from '../../../../src/base/bytes.ts'
import type {Group} from '../../../../src/broker/server/group/group.ts'
import {compactionPolicy} from '../../../../src/broker/server/partition/compaction-rule.ts'
import {PartitionReplica} from '../../../../src/broker/server/partition/partition.ts'
import {encodeBatch, stampBatch} from '../../../../src/protocol/kafka/record-batch.ts'
import {decodeCompactionOrder, encodeCompactionOrder} from '../../../../src/protocol/wal/compaction.ts'
import {type Entry, EntryType, NO_CONF_STATE, type Snapshot} from '../../../../src/protocol/wal/eraftpb.ts'
import {CONTEXT_BATCH} from '../../../../src/protocol/wal/metadata-command.ts'
import {settled} from '../../../helpers/fake-clock.ts'
import {IDLE_HOST} from '../../../helpers/partition-host.ts'

const entryOf = (index: number, context: Uint8Array, data: Uint8Array): Entry =>
  ({type: EntryType.Normal, term: 1, index, context, data}) as Entry

/** The group of a leader. Its log has six entries with one record each, in the segments that a test says. */
class HandGroup {
  readonly raft = {role: 'leader', term: 1}
  readonly configuration = {...NO_CONF_STATE, voters: [1, 2, 3]}
  leading = true
  serving = true
  applied = 0
  segments = [1, 3, 5].map(first => ({first, shortened: false}))
  readonly entries = [1, 2, 3, 4, 5, 6].map(index => {
    const batch = encodeBatch({records: [{key: utf8('k'), value: utf8('v'), timestamp: 0}]})
    stampBatch(batch, index - 1, 1)
    return entryOf(index, CONTEXT_BATCH, batch)
  })
  reads = 0
  compactedTo = 0
  readonly log = {
    syncedIndex: 6,
    firstIndex: () => 1,
    term: () => 1,
    snapshot: () => undefined,
    beginsSegment: () => false,
    segments: () => this.segments,
    bytesOf: (low: number, high: number) => 100 * (high - low),
    // One at a time, as from a log whose batches are large.
    read: async (low: number) => {
      this.reads++
      return [this.entries[low - 1]]
    },
    compact: async ({metadata}: Snapshot) => {
      this.compactedTo = metadata.index
      return true
    },
  }

  propose(data: Uint8Array, context: Uint8Array): {index: number} {
    return {index: this.entries.push(entryOf(this.entries.length + 1, context, data))}
  }
}

describe('compacting a partition', () => {
  let group: HandGroup
  let replica: PartitionReplica
  /** Each ends a pause. */
  let pauses: Array<() => void>

  beforeEach(() => {
    group = new HandGroup()
    pauses = []
    replica = new PartitionReplica(
      {topic: 'table', topicId: 'x', partition: 0, replicas: [1, 2, 3], node: 1},
      {...IDLE_HOST, pause: () => new Promise(end => pauses.push(end))},
      {minInsyncReplicas: 2, replicaLagTimeMaxMs: 1_500},
    )
    replica.attach(group as unknown as Group)
  })

  function applyTo(index: number): void {
    replica.apply(group.entries.slice(group.applied, index))
    group.applied = index
    replica.afterTurn()
  }

  /** The cleaner looks; these are the orders in the log then. */
  function ordered() {
    replica.retryCompaction()
    replica.dueCompaction(compactionPolicy({}), 0)?.propose()
    return group.entries.slice(6).map(({data}) => decodeCompactionOrder(data))
  }

  it('the order ends with the last entry before the segment that is written to', () => {
    applyTo(6)
    expect(ordered()).toMatchObject([{index: 4, offset: 4}])
  })

  it('a segment that was ended to shorten the log counts as the one that is written to', () => {
    group.segments[2].shortened = true
    applyTo(6)
    expect(ordered()).toMatchObject([{index: 2, offset: 2}])
  })

  it('a segment of which a part is not applied yet is left out', () => {
    applyTo(3)
    expect(ordered()).toMatchObject([{index: 2, offset: 2}])
  })

  it('a leader orders nothing while it does not serve', () => {
    applyTo(6)
    group.serving = false
    expect(ordered()).toEqual([])
    group.serving = true
    expect(ordered()).toHaveLength(1)
  })

  it('an order that comes while the one before is carried out needs no further turn of the group', async () => {
    applyTo(3)
    const [first] = ordered()
    applyTo(7)
    group.propose(encodeCompactionOrder({...first, index: 4, offset: 4}), group.entries[6].context)
    applyTo(8)
    for (await settled(); pauses.length > 0; await settled()) pauses.shift()?.()
    expect(group.compactedTo).toBe(4)
  })

  it('before each read of the log, everything else has its turn', async () => {
    applyTo(6)
    ordered()
    applyTo(7)
    await settled()
    for (let reads = 0; pauses.length > 0; reads++) {
      expect(group.reads).toBe(reads)
      pauses.shift()?.()
      await settled()
    }
    expect(group.compactedTo).toBe(4)
  })
})
