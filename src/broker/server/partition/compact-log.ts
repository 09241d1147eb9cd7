import {EMPTY} from '../../../base/bytes.ts'
import type {Index, Offset} from '../../../base/ids.ts'
import type {Decompress} from '../../../base/io/ports.ts'
import {
  BATCH_HEADER_BYTES,
  type BatchHeader,
  type KafkaRecord,
  readBatchHeader,
  recordsIn,
} from '../../../protocol/kafka/record-batch.ts'
import {readMarker} from '../../../protocol/kafka/transaction-marker.ts'
import {type Entry, EntryType} from '../../../protocol/wal/eraftpb.ts'
import {CONTEXT_BATCH} from '../../../protocol/wal/metadata-command.ts'
import {type CompactionState, decodePartitionState, type PartitionState} from '../../../protocol/wal/partition-state.ts'
import {keptRecords} from '../../formats/kept-records.ts'
import {AppliedState} from './applied.ts'
import {type Newer, NewestRecords} from './newest-records.ts'

/** Compacted data is held in memory, and sent to other replicas in one piece. */
const KEPT_BYTES_MAX = 128 * 1024 * 1024
const KEYS_MAX = 4_000_000
const DECOMPRESSED_BYTES_MAX = 128 * 1024 * 1024

/** A partition's log as its replica holds it. */
export interface CompactableLog {
  /** The state after which the log begins; undefined: the log has its very first entry. */
  state: Uint8Array | undefined
  firstIndex: Index
  /** The next entries from `low` to `high`, both included; none when the log begins later by now. */
  read(low: Index, high: Index): Promise<readonly Entry[]>
  /** The last entry that is applied. */
  applied: Index
}

interface CompactedLog {
  /** The state with which the log then begins. */
  state: PartitionState
  /** The index of the last change of members up to the end of the compaction; 0: there was none in the log. */
  changed: Index
}

/**
 * The initial state of a log after compacting everything up to `command.index`. It depends only on the committed
 * entries, not on this replica's earlier compactions, so it is the same on all replicas. A string is the reason for a
 * failure.
 */
export async function compactLog(
  {topic, partition}: {topic: string; partition: number},
  log: CompactableLog,
  command: CompactionState,
  decompress: Decompress,
  newer: Newer,
): Promise<CompactedLog | string> {
  const before = log.state && decodePartitionState(log.state)
  const kept = before?.kept ?? []
  const opened = new Map(before?.producers.map(({id, openFrom}) => [id, openFrom]))
  const newest = new NewestRecords(newer)
  /** The base offsets of batches whose records could not be read, and so count for no key. */
  const unread = new Set<Offset>()
  const read = async (batch: Uint8Array, header: BatchHeader): Promise<Iterable<KafkaRecord>> => {
    const records = await plain(batch, header, decompress)
    if (!records) unread.add(header.baseOffset)
    return recordsIn(records ?? EMPTY, header)
  }
  for (const batch of kept) {
    const header = readBatchHeader(batch)
    if (header.control) continue
    const open =
      header.transactional && header.baseOffset >= (opened.get(header.producerId) ?? Number.POSITIVE_INFINITY)
    newest.take(header, await read(batch, header), open)
  }

  const applied = new AppliedState(topic, partition)
  if (log.state) applied.restore(log.state)
  let changed: Index = 0
  const found = await each(log, log.firstIndex, command.index, async entry => {
    applied.apply(entry)
    if (entry.type !== EntryType.Normal) changed = entry.index
    if (!isBatch(entry)) return true
    const header = readBatchHeader(entry.data)
    const marker = header.control ? readMarker(entry.data) : undefined
    if (marker) newest.end(marker)
    else if (!header.control) newest.take(header, await read(entry.data, header), header.transactional)
    return newest.keys <= KEYS_MAX
  })
  if (!found) return 'the log has changed meanwhile'
  if (newest.keys > KEYS_MAX) return `it has more than ${KEYS_MAX} keys`
  const state = applied.state()
  if (state.nextOffset !== command.offset)
    return `offset ${state.nextOffset} follows index ${command.index}, not ${command.offset}`
  // The leader requests a compaction only when all transactions that start before its end have ended.
  if (newest.undecided)
    await each(log, command.index + 1, log.applied, async entry => {
      const marker = isBatch(entry) ? readMarker(entry.data) : undefined
      if (marker) newest.end(marker)
      return newest.undecided
    })
  if (newest.undecided) return 'the log has changed meanwhile'

  const stays: Uint8Array[] = []
  let bytes = 0
  const take = async (batch: Uint8Array): Promise<void> => {
    const left = await keptOf(batch, command, newest, unread, decompress)
    if (!left) return
    stays.push(left.slice())
    bytes += left.length
  }
  for (const batch of kept) await take(batch)
  const whole = await each(log, log.firstIndex, command.index, async entry => {
    if (isBatch(entry)) await take(entry.data)
    return bytes <= KEPT_BYTES_MAX
  })
  if (bytes > KEPT_BYTES_MAX) return `more than ${KEPT_BYTES_MAX} bytes would remain`
  if (!whole) return 'the log has changed meanwhile'
  return {state: beginning({...state, kept: stays}, command.logStart), changed}
}

/**
 * The state as stored at the start of a log, identical on every replica. It omits earlier aborted transactions, which
 * have no records left and which replicas know to different extents. The log start of a partition that was never
 * compacted is stored unchanged.
 */
export function beginning(state: PartitionState, logStart: number): PartitionState {
  if (!state.compaction && !state.kept?.length) return {...state, aborted: []}
  const storedStart = Math.min(Math.max(state.logStart, logStart), state.nextOffset)
  // The command is for entries that this log no longer has, so its log start is not used again. It must not be stored,
  // because a replica that has replayed the command from an earlier snapshot may have seen a later log start.
  const compaction = state.compaction && {...state.compaction, logStart: storedStart}
  return {...state, aborted: [], logStart: storedStart, compaction}
}

const isBatch = ({context, type}: Entry): boolean => type === EntryType.Normal && context[0] === CONTEXT_BATCH[0]

/** Until `use` returns false. False: the log begins later by now. */
async function each(
  log: CompactableLog,
  from: Index,
  to: Index,
  use: (entry: Entry) => Promise<boolean>,
): Promise<boolean> {
  for (let at = from; at <= to; ) {
    const entries = await log.read(at, to)
    if (entries.length === 0) return false
    for (const entry of entries) if (!(await use(entry))) return true
    at += entries.length
  }
  return true
}

/** The decompressed records of a batch; undefined if this machine cannot read them. */
async function plain(
  batch: Uint8Array,
  {compression}: BatchHeader,
  decompress: Decompress,
): Promise<Uint8Array | undefined> {
  const compressed = batch.subarray(BATCH_HEADER_BYTES)
  if (compression === 'none') return compressed
  if (!compression) return undefined
  return decompress(compression, compressed, DECOMPRESSED_BYTES_MAX).catch(() => undefined)
}

async function keptOf(
  batch: Uint8Array,
  {logStart, offset: end, tombstonesBelow}: CompactionState,
  newest: NewestRecords,
  unread: ReadonlySet<Offset>,
  decompress: Decompress,
): Promise<Uint8Array | undefined> {
  const header = readBatchHeader(batch)
  const lastOffset = header.baseOffset + header.lastOffsetDelta
  if (lastOffset < logStart) return undefined
  // Consumers must be able to get past the end of the compaction, even if nothing follows it. If the last batch is
  // aborted, its marker follows, and read_committed consumers are informed of it.
  const isLast = lastOffset === end - 1
  if (header.control || newest.isAborted(header)) return isLast ? batch : undefined
  // Decompression may fail temporarily for lack of memory. A batch that the first pass skipped must be kept.
  const records = unread.has(header.baseOffset) ? undefined : await plain(batch, header, decompress)
  if (!records) return batch
  return keptRecords(batch, records, ({key, offset, value}) => {
    if (offset === end - 1) return true
    if (offset < logStart) return false
    if (!key) return true
    // A batch that was not read may hold values that a tombstone hides.
    return newest.isNewest(key, offset) && (value !== undefined || offset >= tombstonesBelow || unread.size > 0)
  })
}
