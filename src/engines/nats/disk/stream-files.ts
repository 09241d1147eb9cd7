// Checks the files of a stream and its consumers against each other.
import {basename, join} from 'node:path'
import {directoriesIn} from '../../../base/io/node/live-files.ts'
import type {DiskProblem} from '../../api.ts'
import type {Peers} from '../../remedies/steps.ts'
import {consumerConfigProblem, positionOf, stateFile} from './consumer.ts'
import {gapProblem, shrunkenBlock, WITHOUT_THEM} from './gaps.ts'
import type {StoreIndex} from './index-file.ts'
import {configFiles, configProblem, type FileItem, natsWill, otherFiles, readIndex} from './side-files.ts'
import {blocksOf, hasOnlyEmptyBlock, StoreScan} from './store-scan.ts'
import {configOf, mayNeedInterest} from './stream.ts'

export const FROM_LEADER = natsWill('repairs', 'copy the messages from a leader that has them')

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
    yield {file: join(dir, 'msgs'), problem: 'warning', loss: 'possible', why, nextStart: FROM_LEADER}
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
    const loss = found?.problem === 'warning' && withoutConsumer.action === 'none' ? 'possible' : undefined
    if (found) yield {...found, loss, nextStart: isLoaded ? undefined : withoutConsumer}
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
    ...(peers === 'none' && consumer.hasDelivered ? {problem: 'corrupt'} : {problem: 'warning', loss: 'possible'}),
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
    if (oddity && !neverHadMessage(dir, index)) yield {...oddity, problem: 'warning', loss: 'possible', nextStart}
    const end = missingEnd(scan, index, peers)
    if (end) yield end
  }
  const gap = shrunkenBlock(scan, index) ?? gapProblem(scan, index)
  if (gap) yield gap
}
