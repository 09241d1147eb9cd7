// Checks the files of a stream and its consumers against each other.
import {basename, join} from 'node:path'
import {directoriesIn} from '../../../io/node/live-files.ts'
import type {DiskProblem} from '../../api.ts'
import {
  bytesOf,
  configFiles,
  configProblem,
  type FileItem,
  isEncrypted,
  natsWill,
  otherFiles,
  readIndex,
  type StoreIndex,
  varints,
} from './side-files.ts'
import {blocksOf, type Gap, hasOnlyEmptyBlock, type StoreScan, type StoreSummary} from './store-scan.ts'
import {configOf, type StreamConfig} from './stream.ts'

const CONSUMER_MAGIC = 22

export function* streamFiles(scan: StoreScan, isClustered: boolean): Generator<FileItem> {
  const {dir, isWanted} = scan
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
  if (hasAllBlocks) yield* missingMessages(scan, index)
  for (const name of directoriesIn(join(dir, 'obs'))) {
    const consumer = join(dir, 'obs', name)
    const found = configProblem(consumer, `${basename(dir)}/${name}`)
    yield* configFiles(consumer)
    // NATS does not compare a consumer's checksum.
    const isLoaded = found?.problem === 'corrupt' && Object.keys(configOf(consumer)).length > 0
    if (found) yield {...found, nextStart: isLoaded ? undefined : withoutConfig('consumer')}
    yield consumerState(consumer)
    yield* otherFiles(consumer, /^(meta\.(inf|sum)|o\.dat)$/)
  }
}

/** A stream that never had a message has one empty block. NATS replaces it with the next one, as when it purges. */
function isUnused(dir: string, index: StoreIndex | undefined): boolean {
  return (index?.last ?? 0) === 0 && hasOnlyEmptyBlock(dir)
}

function* missingMessages({dir, summary}: StoreScan, index: StoreIndex | undefined): Generator<DiskProblem> {
  if (summary.problems.some(({problem}) => problem !== 'torn')) return
  const nextStart = natsWill('none', 'start without them')
  const {newest: file, oddity} = blocksOf(dir)
  if (index && index.last > summary.last && index.last >= index.first) {
    const why = `the blocks end at sequence ${summary.last}, but index.db has seen ${index.last}`
    yield {file, problem: 'corrupt', why, nextStart}
  } else if (oddity && !isUnused(dir, index))
    yield {
      ...oddity,
      problem: 'warning',
      nextStart: natsWill('none', 'start without the messages that it may have held'),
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
    yield {file: gap.file, at: gap.at, problem: 'warning', why, nextStart}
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

/** `o.dat` has a magic, a version and varints: two acknowledgement floors, two positions, and two lists. */
function consumerState(consumer: string): FileItem {
  const [file, bytes] = [join(consumer, 'o.dat'), bytesOf(consumer, 'o.dat')]
  const lost = {file, bytes: bytes?.length}
  if (!bytes?.length) {
    const why = `it is ${bytes ? 'empty' : 'missing'}, which is normal only for a new consumer`
    return {...lost, problem: 'warning', why, nextStart: natsWill('none', 'deliver acknowledged messages again')}
  }
  if (isEncrypted(consumer) || isConsumerState(bytes))
    return {...lost, summary: "a consumer's position, without a checksum", checked: false}
  return {...lost, problem: 'corrupt', why: 'it is not the state of a consumer'}
}

function isConsumerState(bytes: Buffer): boolean {
  const [magic, version] = bytes
  if (magic !== CONSUMER_MAGIC || (version !== 1 && version !== 2)) return false
  const numbers = varints(bytes.subarray(2), bytes.length)
  const pending = numbers[4]
  const redeliveredAt = pending > 0 ? 6 + pending * (version + 1) : 5
  return numbers.length === redeliveredAt + 1 + 2 * numbers[redeliveredAt]
}
