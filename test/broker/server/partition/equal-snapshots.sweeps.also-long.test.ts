// Replicas that apply the same entries must write the same bytes at the same index, whatever their timing.

import {expect, it} from 'vitest'
import {utf8} from '../../../../src/base/bytes.ts'
import {SeededRandom} from '../../../../src/base/random.ts'
import {encodeLogStart} from '../../../../src/broker/formats/log-start.ts'
import type {Group} from '../../../../src/broker/server/group/group.ts'
import {PartitionReplica} from '../../../../src/broker/server/partition/partition.ts'
import {encodeBatch, stampBatch} from '../../../../src/protocol/kafka/record-batch.ts'
import {encodeCompactionOrder} from '../../../../src/protocol/wal/compaction.ts'
import {type Entry, EntryType, NO_CONF_STATE, type Snapshot} from '../../../../src/protocol/wal/eraftpb.ts'
import {CONTEXT_BATCH, CONTEXT_COMPACTION, CONTEXT_LOG_START} from '../../../../src/protocol/wal/metadata-command.ts'
import {decodePartitionState} from '../../../../src/protocol/wal/partition-state.ts'
import {settled} from '../../../helpers/fake-clock.ts'
import {IDLE_HOST} from '../../../helpers/partition-host.ts'
import {sized} from '../../../helpers/sized.ts'

const SEEDS = sized({ci: 10, long: 200, large: 3_000})
const ENTRIES = 24
const SEGMENT_ENTRIES = 3

/** Records, moves of the log start, and commands to compact up to the end of a segment. */
function randomEntries(random: SeededRandom): Entry[] {
  const entries: Entry[] = []
  const offsetAfter = (index: number) => entries.slice(0, index).filter(one => one.context === CONTEXT_BATCH).length
  const add = (context: Uint8Array, data: Uint8Array) =>
    entries.push({type: EntryType.Normal, term: 1, index: entries.length + 1, context, data} as Entry)
  let compactedTo = 0
  while (entries.length < ENTRIES) {
    const end = offsetAfter(entries.length)
    const index = SEGMENT_ENTRIES * Math.floor((entries.length - 1) / SEGMENT_ENTRIES)
    const choice = random.below(4)
    if (choice === 0) add(CONTEXT_LOG_START, encodeLogStart(random.below(end + 1)))
    else if (choice === 1 && index > 0 && offsetAfter(index) > offsetAfter(compactedTo)) {
      add(CONTEXT_COMPACTION, encodeCompactionOrder({index, offset: offsetAfter(index), tombstonesBelow: 0, atMs: 0}))
      compactedTo = index
    } else {
      const batch = encodeBatch({records: [{key: utf8(`${random.below(3)}`), value: utf8('v'), timestamp: 0}]})
      stampBatch(batch, end, 1)
      add(CONTEXT_BATCH, batch)
    }
  }
  return entries
}

/** Applies the entries while reads and writes end at random times. Returns the snapshots that it has written. */
async function snapshotsOf(entries: Entry[], random: SeededRandom, mayLackSpace: boolean): Promise<Snapshot[]> {
  const written: Snapshot[] = []
  const waiting: Array<() => void> = []
  const pause = () => new Promise<void>(end => waiting.push(end))
  const firstIndex = () => (written.at(-1)?.metadata.index ?? 0) + 1
  let isStoring = false
  const configuration = {...NO_CONF_STATE, voters: [1, 2, 3]}
  const group = {
    applied: 0,
    appliedTerm: 1,
    configuration,
    raft: {term: 1, status: () => ({confState: configuration})},
    log: {
      syncedIndex: entries.length,
      firstIndex,
      term: () => 1,
      snapshot: () => written.at(-1) ?? 'pending',
      beginsSegment: (index: number) => index > 1 && index % SEGMENT_ENTRIES === 1,
      keepState: () => undefined,
      read: async (low: number, high: number) => (low < firstIndex() ? [] : entries.slice(low - 1, high - 1)),
      async compact(snapshot: Snapshot) {
        if (isStoring || snapshot.metadata.index < firstIndex()) return false
        if (mayLackSpace && random.below(3) === 0) return false
        isStoring = true
        await pause()
        isStoring = false
        written.push(snapshot)
        return true
      },
    },
  }
  const replica = new PartitionReplica(
    {topic: 'table', topicId: 'x', partition: 0, replicas: [1, 2, 3], node: 1},
    {...IDLE_HOST, pause},
    {minInsyncReplicas: 2, replicaLagTimeMaxMs: 1_500},
  )
  replica.attach(group as unknown as Group)
  const stepsPerEntry = 1 + random.below(6)
  while (group.applied < entries.length || waiting.length > 0) {
    if (group.applied < entries.length && random.below(stepsPerEntry) === 0) {
      replica.apply([entries[group.applied]])
      group.applied++
      replica.afterTurn()
    } else if (random.below(8) === 0) {
      replica.retryTrimming()
      replica.retryCompaction()
    } else waiting.splice(random.below(waiting.length + 1), 1)[0]?.()
    await settled()
  }
  return written
}

it.each([
  ['with free space', false],
  ['on a disk that is sometimes full', true],
])('replicas write equal snapshots at equal indexes %s', async (_, mayLackSpace) => {
  let compared = 0
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = new SeededRandom(seed)
    const entries = randomEntries(random)
    const known = new Map<number, Uint8Array>()
    for (let replica = 0; replica < 4; replica++)
      for (const {data, metadata} of await snapshotsOf(entries, random, mayLackSpace)) {
        const other = known.get(metadata.index)
        known.set(metadata.index, data)
        if (!other) continue
        compared++
        expect(decodePartitionState(data), `seed ${seed}, index ${metadata.index}`).toEqual(decodePartitionState(other))
      }
  }
  expect(compared).toBeGreaterThan(SEEDS)
})
