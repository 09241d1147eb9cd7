// Tells the messages that a stream has lost from those that its clients or limits have removed.
import {basename, join} from 'node:path'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import type {DiskProblem} from '../../api.ts'
import {originalSizeOf} from './compressed-block.ts'
import type {StoreIndex} from './index-file.ts'
import {natsWill} from './side-files.ts'
import {blockNames, type Gap, type StoreScan, type StoreSummary} from './store-scan.ts'
import {configOf, type StreamConfig} from './stream.ts'

export const WITHOUT_THEM = natsWill('none', 'start without them')

/** Where NATS begins a new block (`autoTuneFileStorageBlockSize`). Without a limit, it is twice the latter. */
const [SMALL_BLOCK_BYTES, BLOCK_BYTES] = [32_000, 4 * 1024 * 1024]

interface Block {
  file: string
  number: number
  /** It has room for any message of the stream. NATS leaves only the last block like that, unless it compacts one. */
  isShort: boolean
}

/** The block that has less than `index.db` says, if that describes the present state. */
export function shrunkenBlock({dir, summary}: StoreScan, index: StoreIndex | undefined): DiskProblem | undefined {
  if (!index || index.lastChecksum !== summary.lastChecksum) return undefined
  const {retention = 'limits', max_age = 0, allow_msg_ttl} = configOf(dir)
  for (const {number, bytes, messages, first, last, lastTimeNs} of index.blocks) {
    const file = join(dir, 'msgs', `${number}.blk`)
    if (messages === 0 || (linkedFiles.stat(file)?.size ?? 0) >= bytes) continue
    // A compressed block is shorter than its records.
    const size = originalSizeOf(file)
    if ((size ?? 0) >= bytes) continue
    // These removals append nothing, so the index still looks current. The last message of a block gets no tombstone.
    const hasExpired = max_age > 0 && (lastTimeNs + max_age) / 1e6 <= Date.now()
    if (allow_msg_ttl || hasExpired || (retention !== 'limits' && messages === 1)) continue
    const state = size === undefined ? 'the block is missing' : 'the block is too short'
    const why = `${state}: index.db has sequences ${first} to ${last} in it`
    return {file, problem: 'corrupt', why, nextStart: WITHOUT_THEM}
  }
  return undefined
}

/** The first gap that nothing explains, or else the first one that the files show to be a client's work. */
export function gapProblem({dir, summary}: StoreScan, index: StoreIndex | undefined): DiskProblem | undefined {
  if (summary.gaps.length === 0) return undefined
  const config = configOf(dir)
  const blocks = blocksOf(dir, config, summary)
  let warning: DiskProblem | undefined
  for (const gap of summary.gaps) {
    // A start rebuilds the index, which then begins after a lost first block. A purge seldom ends exactly there.
    const first = index?.first ?? 1
    const isLeading = gap.from === 1
    if (first > gap.to + 1 || (first > gap.to && !isLeading)) continue
    const from = first > gap.to ? gap.from : Math.max(gap.from, first)
    if (isDeleted({...gap, from}, summary, 0) || isRemovedByLimits(gap, config, summary)) continue
    const why = `sequences ${from} to ${gap.to} are missing, unless a client has deleted or purged them`
    const problem: DiskProblem = {file: gap.file, at: gap.at, problem: 'warning', why, nextStart: WITHOUT_THEM}
    const hasTraces = isLeading ? mayBePurged(gap, blocks, summary) : mayBeDeleted({...gap, from}, blocks, summary)
    if (!hasTraces) return {...problem, loss: 'possible'}
    if (first <= gap.to) warning ??= problem
  }
  return warning
}

function blocksOf(dir: string, {max_bytes = 0, max_msgs = 0}: StreamConfig, {largest}: StoreSummary): Block[] {
  const files = blockNames(dir).map(name => join(dir, 'msgs', name))
  const sizes = files.map(file => originalSizeOf(file) ?? 0)
  const isSmall =
    max_bytes > 0 ? max_bytes < 4 * SMALL_BLOCK_BYTES : max_msgs > 0 && sizes.every(size => size <= SMALL_BLOCK_BYTES)
  const full = isSmall ? SMALL_BLOCK_BYTES : BLOCK_BYTES
  return files.map((file, i) => ({
    file,
    number: Number.parseInt(basename(file), 10),
    isShort: sizes[i] + largest <= full,
  }))
}

/** All sequences but `exceptions` have a tombstone. */
function isDeleted({from, to}: Gap, {tombstones}: StoreSummary, exceptions: number): boolean {
  let without = 0
  for (let sequence = from; sequence <= to && without <= exceptions; sequence++)
    if (!tombstones.has(sequence)) without++
  return without <= exceptions && without <= to - from
}

/** Limits leave no tombstone. Those of the age, the count and the size remove only the oldest messages. */
function isRemovedByLimits(gap: Gap, config: StreamConfig, summary: StoreSummary): boolean {
  const {retention = 'limits', max_age = 0, max_msgs = 0, max_bytes = 0, max_msgs_per_subject = 0} = config
  const {name, allow_msg_ttl, allow_rollup_hdrs, mirror, first_seq = 0} = config
  if (!name || retention !== 'limits' || allow_msg_ttl || max_msgs_per_subject > 0 || allow_rollup_hdrs || mirror)
    return true
  if (gap.from > 1) return false
  const {messages, bytes, largest, tombstones} = summary
  const isFull =
    (max_msgs > 0 && messages + tombstones.size >= max_msgs) || (max_bytes > 0 && bytes + largest >= max_bytes)
  return max_age > 0 || isFull || gap.to < first_seq
}

/** A purge leaves tombstones at its end, or rewrites the block in which it ends. */
function mayBePurged(gap: Gap, blocks: readonly Block[], summary: StoreSummary): boolean {
  const block = blocks.find(({file}) => file === gap.file)
  const hasTombstone = [...summary.tombstones].some(sequence => sequence <= gap.to + 1)
  return hasTombstone || block?.isShort !== false
}

/** The message that empties a block gets no tombstone, and neither do those of a block that a purge removes. */
function mayBeDeleted(gap: Gap, blocks: readonly Block[], summary: StoreSummary): boolean {
  const [before, after] = [gap.previousFile, gap.file].map(path => blocks.find(({file}) => file === path))
  if (!before || !after) return true
  if (before === after && after.isShort && after !== blocks.at(-1)) return true
  // A tombstone on one side only may be that of a single message, beside a block that was lost.
  const isInsidePurge = summary.tombstones.has(gap.from - 1) && summary.tombstones.has(gap.to + 1)
  return isInsidePurge || isDeleted(gap, summary, after.number - before.number + 1)
}
