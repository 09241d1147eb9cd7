import {EMPTY} from '../../base/bytes.ts'
import type {Index, Offset, Term} from '../../base/ids.ts'
import {ProtobufError, ProtobufReader, ProtobufWriter} from '../protobuf.ts'

/** Version 2 has batches that a compaction kept, which a reader of version 1 would miss. */
const VERSIONS = [1, 2]

/** What a replica of a partition has applied, as stored in snapshots. */
export interface PartitionState {
  /** Clients see nothing below this offset, even if it is still on the disk. */
  logStart: Offset
  nextOffset: Offset
  /** Running digest of the entries that were applied. */
  digest: number
  /** Where each leader epoch begins, ascending. */
  epochs: ReadonlyArray<{epoch: Term; startOffset: Offset}>
  /** The last batches of each idempotent producer, by producer id. */
  producers: readonly ProducerState[]
  /** The newest record of each key of a coordinator's topic, sorted by key. Empty for other topics. */
  values: readonly KeyedValue[]
  /** The transactions that were aborted and whose records are in the log, by their last offset. */
  aborted: readonly AbortedTransaction[]
  /** For a topic with `values`: the records of open transactions, by producer id. */
  undecided: ReadonlyArray<{producerId: number; records: readonly KeyedValue[]}>
  /** The latest compaction command, if any. */
  compaction?: CompactionState
  /** The batches before the log's first entry that compaction has kept. */
  kept?: readonly Uint8Array[]
}

export interface CompactionState {
  /** The last entry that is compacted, and the offset after its records. */
  index: Index
  offset: Offset
  tombstonesBelow: Offset
  /** The log start at the time of the command. */
  logStart: Offset
  /** For this and earlier commands, ascending: the time when everything below an offset had been compacted. */
  passed: ReadonlyArray<{offset: Offset; atMs: number}>
}

export interface ProducerState {
  id: number
  epoch: number
  batches: ReadonlyArray<{firstSequence: number; lastSequence: number; baseOffset: Offset}>
  /** The first offset of its open transaction. */
  openFrom?: Offset
  /** The epoch of the coordinator that ended its last transaction here. */
  coordinatorEpoch?: number
  /** The newest timestamp of its last batch. */
  lastTimestampMs?: number
}

export interface KeyedValue {
  key: Uint8Array
  value: Uint8Array
}

export interface AbortedTransaction {
  producerId: number
  firstOffset: Offset
  /** The offset of its abort marker. */
  lastOffset: Offset
}

/**
 * {1 format version, 2 log start, 3 next offset, 4 digest (fixed32), 5 epochs{1 epoch, 2 start offset}, 6 producers{1
 * id, 2 epoch, 3 batches{1 first sequence, 2 last sequence, 3 base offset}, 4 first offset of its open transaction, and
 * one, 5 coordinator epoch, and one, 6 last timestamp}, 7 values{1 key, 2 value}, 8 aborted{1 producer id, 2 first
 * offset, 3 last offset}, 9 undecided{1 producer id, 2 records{1 key, 2 value}}, 10 compaction{1 index, 2 offset, 3
 * tombstones below, 4 log start, 5 passed{1 offset, 2 at ms}}, 11 kept batches}: the same state gives the same bytes.
 */
export function encodePartitionState(state: PartitionState): Uint8Array {
  const {compaction, kept = []} = state
  const w = new ProtobufWriter(1024)
  w.numberField(1, kept.length > 0 ? 2 : 1)
  w.numberField(2, state.logStart)
  w.numberField(3, state.nextOffset)
  w.fixed32Field(4, state.digest)
  const inner = new ProtobufWriter(256)
  for (const {epoch, startOffset} of state.epochs) {
    inner.reset()
    inner.numberField(1, epoch)
    inner.numberField(2, startOffset)
    w.messageField(5, inner.written())
  }
  const batch = new ProtobufWriter(64)
  for (const {id, epoch, batches, openFrom, coordinatorEpoch, lastTimestampMs} of state.producers) {
    inner.reset()
    inner.numberField(1, id)
    inner.numberField(2, epoch)
    for (const {firstSequence, lastSequence, baseOffset} of batches) {
      batch.reset()
      batch.numberField(1, firstSequence)
      batch.numberField(2, lastSequence)
      batch.numberField(3, baseOffset)
      inner.messageField(3, batch.written())
    }
    if (openFrom !== undefined) inner.numberField(4, openFrom + 1)
    if (coordinatorEpoch !== undefined) inner.numberField(5, coordinatorEpoch + 1)
    if (lastTimestampMs !== undefined) inner.numberField(6, lastTimestampMs)
    w.messageField(6, inner.written())
  }
  for (const {key, value} of state.values) {
    inner.reset()
    inner.bytesField(1, key)
    inner.bytesField(2, value)
    w.messageField(7, inner.written())
  }
  for (const {producerId, firstOffset, lastOffset} of state.aborted) {
    inner.reset()
    inner.numberField(1, producerId)
    inner.numberField(2, firstOffset)
    inner.numberField(3, lastOffset)
    w.messageField(8, inner.written())
  }
  for (const {producerId, records} of state.undecided) {
    inner.reset()
    inner.numberField(1, producerId)
    for (const {key, value} of records) {
      batch.reset()
      batch.bytesField(1, key)
      batch.bytesField(2, value)
      inner.messageField(2, batch.written())
    }
    w.messageField(9, inner.written())
  }
  if (compaction) w.messageField(10, encodeCompaction(compaction))
  for (const one of kept) w.messageField(11, one)
  return w.finish()
}

function encodeCompaction({index, logStart, offset, passed, tombstonesBelow}: CompactionState): Uint8Array {
  const w = new ProtobufWriter(64)
  w.numberField(1, index)
  w.numberField(2, offset)
  w.numberField(3, tombstonesBelow)
  w.numberField(4, logStart)
  const inner = new ProtobufWriter(16)
  for (const one of passed) {
    inner.reset()
    inner.numberField(1, one.offset)
    inner.numberField(2, one.atMs)
    w.messageField(5, inner.written())
  }
  return w.finish()
}

/** Throws ProtobufError when the bytes are not such a state. Keys, values and kept batches are views of them. */
export function decodePartitionState(bytes: Uint8Array): PartitionState {
  const r = new ProtobufReader(bytes)
  let version = 0
  const epochs: Array<{epoch: Term; startOffset: Offset}> = []
  const producers: ProducerState[] = []
  const values: KeyedValue[] = []
  const aborted: AbortedTransaction[] = []
  const undecided: Array<PartitionState['undecided'][number]> = []
  const kept: Uint8Array[] = []
  const state: PartitionState = {
    logStart: 0,
    nextOffset: 0,
    digest: 0,
    epochs,
    producers,
    values,
    aborted,
    undecided,
  }
  while (r.next()) {
    if (r.field === 1) version = r.number()
    else if (r.field === 2) state.logStart = r.number()
    else if (r.field === 3) state.nextOffset = r.number()
    else if (r.field === 4) state.digest = r.fixed32()
    else if (r.field === 5) epochs.push(epochIn(r.nested()))
    else if (r.field === 6) producers.push(producerIn(r.nested()))
    else if (r.field === 7) values.push(valueIn(r.nested()))
    else if (r.field === 8) aborted.push(abortedIn(r.nested()))
    else if (r.field === 9) undecided.push(undecidedIn(r.nested()))
    else if (r.field === 10) state.compaction = compactionIn(r.nested())
    else if (r.field === 11) kept.push(r.view())
    else r.skip()
  }
  if (!VERSIONS.includes(version))
    throw new ProtobufError(0, `a partition's state of version ${version}, this reads ${VERSIONS.join(' and ')}`)
  if (kept.length > 0) state.kept = kept
  return state
}

function compactionIn(r: ProtobufReader): CompactionState {
  const passed: Array<CompactionState['passed'][number]> = []
  const found = {index: 0, offset: 0, tombstonesBelow: 0, logStart: 0, passed}
  while (r.next()) {
    if (r.field === 1) found.index = r.number()
    else if (r.field === 2) found.offset = r.number()
    else if (r.field === 3) found.tombstonesBelow = r.number()
    else if (r.field === 4) found.logStart = r.number()
    else if (r.field === 5) passed.push(passedIn(r.nested()))
    else r.skip()
  }
  return found
}

function passedIn(r: ProtobufReader): CompactionState['passed'][number] {
  const found = {offset: 0, atMs: 0}
  while (r.next()) {
    if (r.field === 1) found.offset = r.number()
    else if (r.field === 2) found.atMs = r.number()
    else r.skip()
  }
  return found
}

function epochIn(r: ProtobufReader): {epoch: Term; startOffset: Offset} {
  const found = {epoch: 0, startOffset: 0}
  while (r.next()) {
    if (r.field === 1) found.epoch = r.number()
    else if (r.field === 2) found.startOffset = r.number()
    else r.skip()
  }
  return found
}

function producerIn(r: ProtobufReader): ProducerState {
  const batches: Array<ProducerState['batches'][number]> = []
  const found: ProducerState = {id: 0, epoch: 0, batches}
  while (r.next()) {
    if (r.field === 1) found.id = r.number()
    else if (r.field === 2) found.epoch = r.number()
    else if (r.field === 3) batches.push(batchIn(r.nested()))
    else if (r.field === 4) found.openFrom = r.number() - 1
    else if (r.field === 5) found.coordinatorEpoch = r.number() - 1
    else if (r.field === 6) found.lastTimestampMs = r.number()
    else r.skip()
  }
  return found
}

function batchIn(r: ProtobufReader): ProducerState['batches'][number] {
  const found = {firstSequence: 0, lastSequence: 0, baseOffset: 0}
  while (r.next()) {
    if (r.field === 1) found.firstSequence = r.number()
    else if (r.field === 2) found.lastSequence = r.number()
    else if (r.field === 3) found.baseOffset = r.number()
    else r.skip()
  }
  return found
}

function abortedIn(r: ProtobufReader): AbortedTransaction {
  const found = {producerId: 0, firstOffset: 0, lastOffset: 0}
  while (r.next()) {
    if (r.field === 1) found.producerId = r.number()
    else if (r.field === 2) found.firstOffset = r.number()
    else if (r.field === 3) found.lastOffset = r.number()
    else r.skip()
  }
  return found
}

function undecidedIn(r: ProtobufReader): PartitionState['undecided'][number] {
  const records: KeyedValue[] = []
  const found = {producerId: 0, records}
  while (r.next()) {
    if (r.field === 1) found.producerId = r.number()
    else if (r.field === 2) records.push(valueIn(r.nested()))
    else r.skip()
  }
  return found
}

function valueIn(r: ProtobufReader): KeyedValue {
  const found: KeyedValue = {key: EMPTY, value: EMPTY}
  while (r.next()) {
    if (r.field === 1) found.key = r.view()
    else if (r.field === 2) found.value = r.view()
    else r.skip()
  }
  return found
}
