import {expect, it} from 'vitest'
import {encodeLogStart} from '../../../../src/broker/formats/log-start.ts'
import type {Group} from '../../../../src/broker/server/group/group.ts'
import {AppliedState} from '../../../../src/broker/server/partition/applied.ts'
import {Trimming} from '../../../../src/broker/server/partition/trimming.ts'
import {encodeBatch, stampBatch} from '../../../../src/protocol/kafka/record-batch.ts'
import {type Entry, EntryType, NO_CONF_STATE, type Snapshot} from '../../../../src/protocol/wal/eraftpb.ts'
import {CONTEXT_BATCH, CONTEXT_LOG_START} from '../../../../src/protocol/wal/metadata-command.ts'

const NOTHING = new Uint8Array(0)

/** `commit` applies an entry, and settles when what that removes is gone. */
function partition() {
  const applied = new AppliedState('orders', 0)
  const snapshots: number[] = []
  const group = {
    applied: 0,
    appliedTerm: 1,
    raft: {status: () => ({confState: NO_CONF_STATE})},
    log: {compact: async ({metadata}: Snapshot) => snapshots.push(metadata.index) > 0},
  }
  const trimming = new Trimming(applied, () => group as unknown as Group)
  const commit = (context: Uint8Array, data: Uint8Array): Promise<void> => {
    applied.apply({type: EntryType.Normal, term: 1, index: ++group.applied, context, data} as Entry)
    return trimming.trim()
  }
  return {commit, snapshots}
}

it('trimming: a snapshot is written when the last record is deleted, and none for a log that holds no record', async () => {
  const {commit, snapshots} = partition()
  await commit(NOTHING, NOTHING)
  await commit(CONTEXT_BATCH, encodeBatch({records: [{timestamp: 0}]}))
  await commit(CONTEXT_LOG_START, encodeLogStart(1))
  await commit(NOTHING, NOTHING)
  expect(snapshots).toEqual([3])
})

it('trimming: records that are deleted while older ones are being removed go right after those', async () => {
  const {commit, snapshots} = partition()
  const batch = (baseOffset: number): Uint8Array => {
    const bytes = encodeBatch({records: [{timestamp: 0}]})
    stampBatch(bytes, baseOffset, 1)
    return bytes
  }
  await Promise.all(
    [0, 1].flatMap(at => [commit(CONTEXT_BATCH, batch(at)), commit(CONTEXT_LOG_START, encodeLogStart(at + 1))]),
  )
  expect(snapshots).toEqual([2, 4])
})
