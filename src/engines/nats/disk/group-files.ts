// Checks the files of a Raft group against each other, by the rules of `initRaftNode` in raft.go.
import {basename, join} from 'node:path'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import type {DiskProblem} from '../../api.ts'
import {META_GROUP, PEER_ID_BYTES} from '../names.ts'
import {snapshotsOf, storedCommit, termAndVote, termOfEntry} from './raft-group.ts'
import {bytesOf, type FileItem, natsWill, otherFiles, readIndex} from './side-files.ts'
import {blockNames, blocksOf, type StoreScan, type StoreSummary} from './store-scan.ts'

const CATCHES_UP = natsWill('truncates', 'drop these entries, and needs a leader that has them')

export function* groupFiles(scan: StoreScan): Generator<FileItem> {
  const {dir, isWanted} = scan
  const {item, index} = readIndex(dir)
  const commit = storedCommit(dir)
  if (item) yield item
  yield peersFile(dir)
  yield* commitFile(dir, commit)
  // NATS writes a group's configuration, but never reads it.
  yield* otherFiles(dir, /^(meta\.(inf|sum)|(tav|peers|commit)\.idx)$/)
  yield* otherFiles(join(dir, 'msgs'), /^(\d+\.blk|index\.db)$/)
  yield* blockFiles(dir)
  const snapshots = [...snapshotsOf(dir, () => true)]
  const newest = snapshots.filter(snapshot => 'index' in snapshot).at(-1)
  const hasAllBlocks = isWanted(join(dir, 'msgs/0.blk'))
  const lastTerm = hasAllBlocks ? termOfEntry(scan.summary.lastMessage) : 0
  yield* termFile(dir, Math.max(lastTerm, newest?.term ?? 0))
  if (hasAllBlocks && snapshots.every(snapshot => 'index' in snapshot))
    yield* missingEntries(scan, newest?.index ?? 0, commit ?? 0, index?.last ?? 0)
}

/** After a compaction, a block may hold only tombstones, and so have no entry that would list it. */
function* blockFiles(group: string): Generator<FileItem> {
  for (const name of blockNames(group)) {
    const file = join(group, 'msgs', name)
    const bytes = linkedFiles.stat(file)?.size
    if (bytes) yield {file, bytes, summary: 'Raft log', checked: true}
  }
}

function* missingEntries(
  {dir, summary}: StoreScan,
  snapshot: number,
  commit: number,
  indexed: number,
): Generator<DiskProblem> {
  if (summary.problems.some(({problem}) => problem !== 'torn')) return
  const {newest: file, oddity} = blocksOf(dir)
  const last = Math.max(snapshot, summary.last)
  const gap = summary.gaps.find(({to}) => to > snapshot)
  const nextStart = natsWill('none', 'need a leader that has the rest')
  const doubt = {problem: 'warning', loss: 'possible', nextStart} as const
  if (gap) {
    const why = `no snapshot covers the entries up to ${gap.to}, which the log does not have`
    yield {file: gap.file, at: gap.at, problem: 'corrupt', why, nextStart: CATCHES_UP}
  } else if (isCompactedBeyond(summary, snapshot)) {
    const why = `the log has been compacted beyond entry ${snapshot}, but no snapshot covers that`
    yield {file, problem: 'corrupt', why, nextStart}
  } else if (commit > last)
    yield {file, problem: 'corrupt', why: `the log ends at entry ${last}, but ${commit} was committed`, nextStart}
  // A leader may have truncated the log since.
  else if (indexed > last)
    yield {file, why: `the log ends at entry ${last}, but index.db has seen ${indexed}`, ...doubt}
  else if (oddity) yield {...oddity, ...doubt}
  else if (snapshot > 0 && summary.last === 0) yield {file, why: 'the block is empty', ...doubt}
}

/** Compaction leaves tombstones. Those of a truncation are above every entry. */
function isCompactedBeyond({tombstones, messages, last, lastMessage}: StoreSummary, snapshot: number): boolean {
  if (messages === 0) return snapshot === 0 && last > 0
  const hasLater = lastMessage && lastMessage.sequence > snapshot && !tombstones.has(lastMessage.sequence)
  return Boolean(hasLater) && tombstones.has(snapshot + 1)
}

function* termFile(group: string, logTerm: number): Generator<FileItem> {
  const {file = join(group, 'tav.idx'), bytes, term = 0} = termAndVote(group, () => true) ?? {}
  if (term < logTerm) {
    const why = `it ${bytes ? `has term ${term}` : 'is missing or empty'}, but the log has term ${logTerm}`
    const nextStart = natsWill('none', 'forget its vote, and may vote twice')
    yield {file, bytes, problem: 'warning', loss: 'possible', why, nextStart}
  } else if (bytes !== undefined)
    yield {file, bytes, summary: 'term and vote, without a checksum', checked: false, holdsData: false}
}

/** The size of the group u32, the number of peers u32, and their ids. */
function peersFile(group: string): FileItem {
  const file = join(group, 'peers.idx')
  const bytes = bytesOf(group, 'peers.idx')
  if (bytes && bytes.length >= 8 && bytes.length >= 8 + PEER_ID_BYTES * bytes.readUInt32LE(4))
    return {file, bytes: bytes.length, summary: 'the peers, without a checksum', checked: false, holdsData: false}
  const source = basename(group) === META_GROUP ? 'its snapshot or its routes' : "the cluster's metadata"
  const nextStart = natsWill('repairs', `take the peers from ${source}`)
  return {file, bytes: bytes?.length, problem: 'warning', why: `it is ${bytes ? 'incomplete' : 'missing'}`, nextStart}
}

function* commitFile(group: string, commit: number | undefined): Generator<FileItem> {
  const file = join(group, 'commit.idx')
  const bytes = bytesOf(group, 'commit.idx')?.length
  if (bytes === undefined) return
  // It is empty until its first write.
  if (commit !== undefined || bytes === 0) yield {file, bytes, summary: 'commit index', checked: true}
  else yield {file, bytes, problem: 'warning', why: 'checksum mismatch', nextStart: natsWill('repairs', 'ignore it')}
}
