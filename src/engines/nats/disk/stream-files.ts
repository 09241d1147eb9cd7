// Checks the files of a stream and its consumers against each other.
import {basename, join} from 'node:path'
import {directoriesIn} from '../../../io/node/live-files.ts'
import type {DiskProblem} from '../../api.ts'
import type {Peers} from '../../remedies/steps.ts'
import {consumerConfigProblem, positionOf, stateFile} from './consumer.ts'
import {
  configFiles,
  configProblem,
  type FileItem,
  natsWill,
  otherFiles,
  readIndex,
  type StoreIndex,
} from './side-files.ts'
import {blocksOf, type Gap, hasOnlyEmptyBlock, StoreScan, type StoreSummary} from './store-scan.ts'
import {configOf, mayNeedInterest, type StreamConfig} from './stream.ts'

export const FROM_LEADER = natsWill('repairs', 'copy the messages from a leader that has them')
const WITHOUT_THEM = natsWill('none', 'start without them')

export interface Replication {
  isClustered: boolean
  peers: Peers
  /** The directory of the stream's Raft group, if the metadata names one that exists. */
  group?: string
}

export function* streamFiles(scan: StoreScan, replication: Replication): Generator<FileItem> {
  const {dir, isWanted} = scan
  const {isClustered, peers, group} = replication
  const withoutConfig = (what: string) =>
    isClustered
      ? natsWill('repairs', `take the ${what}'s configuration from the cluster's metadata`)
      : natsWill('none', `start without this ${what}`)
  const problem = configProblem(dir, basename(dir))
  yield* configFiles(dir)
  if (problem) yield {...problem, ...(!isClustered && {problem: 'corrupt'}), nextStart: withoutConfig('stream')}
  // The index is read first, so that a running server has written all that it describes.
  const {item, index} = readIndex(dir)
  if (item) yield item
  yield* otherFiles(dir, /^meta\.(inf|sum)$/)
  yield* otherFiles(join(dir, 'msgs'), /^(\d+\.blk|index\.db)$/)
  const hasAllBlocks = isWanted(join(dir, 'msgs/0.blk'))
  if (hasAllBlocks && peers === 'some' && group === undefined && !directoriesIn(dir).includes('msgs')) {
    const why = 'this replica has no messages, and no Raft log'
    yield {file: join(dir, 'msgs'), problem: 'warning', why, nextStart: FROM_LEADER}
  } else if (hasAllBlocks) yield* missingMessages(scan, index, peers)
  // In a cluster too, NATS applies the acknowledgements of the consumers that it has loaded before it gets the others.
  const mayDelete = mayNeedInterest(dir)
  const withoutConsumer = mayDelete
    ? natsWill('none', 'start without this consumer, and may delete the messages that only it needs')
    : withoutConfig('consumer')
  for (const consumer of consumersOf(dir)) {
    const found = consumerConfigProblem(consumer)
    yield* configFiles(consumer)
    // NATS does not compare a consumer's checksum.
    const isLoaded = found?.problem === 'corrupt' && Object.keys(configOf(consumer)).length > 0
    if (found) yield {...found, nextStart: isLoaded ? undefined : withoutConsumer}
    yield stateFile(consumer, mayDelete)
    yield* otherFiles(consumer, /^(meta\.(inf|sum)|o\.dat)$/)
  }
}

function consumersOf(stream: string): string[] {
  return directoriesIn(join(stream, 'obs')).map(name => join(stream, 'obs', name))
}

/** The consumer that has seen the highest sequence of the stream. */
export function furthestConsumer(stream: string): {name: string; sequence: number; hasDelivered: boolean} | undefined {
  const positions = consumersOf(stream).flatMap(consumer => {
    const position = positionOf(consumer)
    return position
      ? {name: basename(consumer), sequence: position.sequence, hasDelivered: position.deliveries > 0}
      : []
  })
  return positions.sort((a, b) => b.sequence - a.sequence).at(0)
}

/** A consumer has seen messages that the stream lacks. */
function missingEnd(scan: StoreScan, index: StoreIndex | undefined, peers: Peers): DiskProblem | undefined {
  const {dir, isWanted, summary} = scan
  const consumer = furthestConsumer(dir)
  const lastOfEmpty = Math.max(index?.last ?? 0, (configOf(dir).first_seq ?? 0) - 1)
  if (!consumer || consumer.sequence <= Math.max(summary.last, lastOfEmpty)) return undefined
  // A running server may have stored and delivered more since the blocks were read.
  if (consumer.sequence <= new StoreScan(dir, isWanted).summary.last) return undefined
  const file = blocksOf(dir).newest
  const why = `the blocks end at sequence ${summary.last}, but the consumer ${consumer.name} has seen ${consumer.sequence}`
  // A consumer has a Raft group of its own, so a healthy replica of the stream can lag behind it.
  if (peers === 'some') return {file, problem: 'warning', why, nextStart: FROM_LEADER}
  return {
    file,
    problem: peers === 'none' && consumer.hasDelivered ? 'corrupt' : 'warning',
    why,
    nextStart: WITHOUT_THEM,
  }
}

/** A stream that never had a message has one empty block. NATS replaces it with the next one, as when it purges. */
function neverHadMessage(dir: string, index: StoreIndex | undefined): boolean {
  return (index?.last ?? 0) === 0 && hasOnlyEmptyBlock(dir)
}

function* missingMessages(scan: StoreScan, index: StoreIndex | undefined, peers: Peers): Generator<DiskProblem> {
  const {dir, summary} = scan
  if (summary.problems.some(({problem}) => problem !== 'torn')) return
  const {newest: file, oddity} = blocksOf(dir)
  if (index && index.last > summary.last && index.last >= index.first) {
    const why = `the blocks end at sequence ${summary.last}, but index.db has seen ${index.last}`
    yield {file, problem: 'corrupt', why, nextStart: WITHOUT_THEM}
  } else {
    const nextStart = natsWill('none', 'start without the messages that it may have held')
    if (oddity && !neverHadMessage(dir, index)) yield {...oddity, problem: 'warning', nextStart}
    const end = missingEnd(scan, index, peers)
    if (end) yield end
  }
  const config = configOf(dir)
  for (const gap of summary.gaps) {
    const from = Math.max(gap.from, index?.first ?? 1)
    if (from > gap.to || isDeleted({...gap, from}, summary)) continue
    // An index of the present state has the true first sequence.
    const isProven =
      gap.from === 1 && index !== undefined && index.lastChecksum === summary.lastChecksum && !mayExpire(config)
    if (!isProven && mayBeRemoved(gap, config, summary)) continue
    const why = `sequences ${from} to ${gap.to} are missing, unless a client has deleted or purged them`
    yield {file: gap.file, at: gap.at, problem: 'warning', why, nextStart: WITHOUT_THEM}
    return
  }
}

function isDeleted({from, to}: Gap, {tombstones}: StoreSummary): boolean {
  for (let sequence = from; sequence <= to; sequence++) if (!tombstones.has(sequence)) return false
  return true
}

/** These remove messages without a tombstone, and without a new message. */
function mayExpire({retention = 'limits', max_age = 0, allow_msg_ttl}: StreamConfig): boolean {
  return retention !== 'limits' || max_age > 0 || allow_msg_ttl === true
}

function mayBeRemoved(gap: Gap, config: StreamConfig, {messages, bytes, largest, tombstones}: StoreSummary): boolean {
  const {max_msgs = 0, max_bytes = 0, max_msgs_per_subject = 0, allow_rollup_hdrs, mirror, first_seq = 0} = config
  if (!config.name || mayExpire(config) || max_msgs_per_subject > 0 || allow_rollup_hdrs || mirror) return true
  if (gap.from > 1) return false
  const isFull =
    (max_msgs > 0 && messages + tombstones.size >= max_msgs) || (max_bytes > 0 && bytes + largest >= max_bytes)
  return isFull || gap.to < first_seq
}
