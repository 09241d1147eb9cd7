// The directory of a Raft group: `tav.idx`, `commit.idx`, the log in `msgs`, and `snapshots`.
import {basename, join} from 'node:path'
import {contentOf, filesIn} from '../../../base/io/node/live-files.ts'
import type {DiskEntry, DiskList, DiskLog, DiskMarker, DiskProblem, FilePosition, NextStart} from '../../api.ts'
import {META_GROUP, PEER_ID_BYTES} from '../names.ts'
import {type FileFilter, messagesOf, partsFromEnd} from './blocks.ts'
import {CHECKSUM_BYTES, checksumKey} from './checksum.ts'
import {type Command, describeCommand} from './commands.ts'
import {highwayHash} from './highway-hash.ts'
import type {Message} from './message.ts'
import {bytesOf, natsWill} from './side-files.ts'
import type {StoreScan} from './store-scan.ts'

const TERM_BYTES = 8
const INDEX_BYTES = 8
/** Leader id, term, commit, previous term and previous index of 8 bytes each, then the number of commands. */
const APPEND = {term: 8, commit: 16, previousIndex: 32, count: 40, commands: 42}
/** Term u64, index u64, length of the peer state u32. */
const SNAPSHOT_HEADER_BYTES = 20

/** As in NATS, a file that is too short holds no term or no vote. It has no checksum. */
export function termAndVote(group: string, isWanted: FileFilter): DiskLog['hardState'] {
  const file = join(group, 'tav.idx')
  const bytes = isWanted(file) ? bytesOf(group, 'tav.idx') : undefined
  if (!bytes) return undefined
  const term = bytes.length < TERM_BYTES ? 0 : u64(bytes, 0)
  const vote = bytes.length < TERM_BYTES + PEER_ID_BYTES ? null : bytes.toString('latin1', TERM_BYTES)
  return {file, at: 0, bytes: bytes.length, term, vote}
}

/**
 * The index in `commit.idx`, which only the metadata group has. NATS writes it only when it exceeds the commit index in
 * the stored entries, and ignores a file that is invalid.
 */
export function storedCommit(group: string): number | undefined {
  const bytes = bytesOf(group, 'commit.idx')
  if (!bytes || bytes.length < INDEX_BYTES + CHECKSUM_BYTES) return undefined
  const checksum = highwayHash(checksumKey(basename(group)), bytes.subarray(0, INDEX_BYTES))
  return checksum === bytes.readBigUInt64LE(INDEX_BYTES) ? u64(bytes, 0) : undefined
}

/** Its summary is made on request, because `wal verify` does not need it. */
class Entry implements DiskEntry {
  readonly file: string
  readonly at: number
  readonly bytes: number
  readonly index: number
  readonly term: number
  readonly commit: number
  readonly content: Buffer
  readonly commands: Command[]

  constructor(position: Required<FilePosition>, fields: Omit<Entry, keyof FilePosition | 'summary'>) {
    this.file = position.file
    this.at = position.at
    this.bytes = position.bytes
    this.index = fields.index
    this.term = fields.term
    this.commit = fields.commit
    this.content = fields.content
    this.commands = fields.commands
  }

  get summary(): string {
    return this.commands.map(describeCommand).join('; ')
  }
}

/** Each entry is a whole AppendEntries request, which may hold several commands. */
export function* entriesOf(group: string, messages: Iterable<Message | DiskProblem>): Generator<Entry | DiskProblem> {
  const commit = storedCommit(group) ?? 0
  for (const message of messages)
    if ('problem' in message) yield message
    else if (!message.deleted) yield entryOf(message, commit)
}

export function entryListOf(scan: StoreScan): DiskList<Entry | DiskProblem> {
  const {dir, isWanted} = scan
  return {
    [Symbol.iterator]: () => entriesOf(dir, scan.messages()),
    *fromEnd() {
      for (const part of partsFromEnd(dir, isWanted)) yield entriesOf(dir, part.messages())
    },
  }
}

export function* entriesAndMarkers(
  group: string,
  isWanted: FileFilter,
  from?: FilePosition,
): Generator<Entry | DiskMarker | DiskProblem> {
  yield* entriesOf(group, messagesOf(group, isWanted, from))
  for (const snapshot of snapshotsOf(group, isWanted))
    yield 'problem' in snapshot ? snapshot : {...snapshot, marker: 'SnapshotMarker'}
}

/** 0 if there is none. */
export function termOfEntry(message: Message | undefined): number {
  return message && message.payload.length >= APPEND.commands ? u64(message.payload, APPEND.term) : 0
}

function entryOf({position, sequence: index, payload}: Message, groupCommit: number): Entry | DiskProblem {
  const corrupt = (why: string): DiskProblem => ({...position, problem: 'corrupt', why: `entry ${index} ${why}`})
  if (payload.length < APPEND.commands) return corrupt('is too short')
  const previous = u64(payload, APPEND.previousIndex)
  if (previous !== index - 1) return corrupt(`states that it follows entry ${previous}`)
  const commands: Command[] = []
  let at = APPEND.commands
  for (let left = payload.readUInt16LE(APPEND.count); left > 0; left--) {
    const length = at + 4 > payload.length ? 0 : payload.readUInt32LE(at)
    if (length === 0 || at + 4 + length > payload.length) return corrupt('has an incomplete command')
    commands.push({type: payload[at + 4], data: payload.subarray(at + 5, at + 4 + length)})
    at += 4 + length
  }
  const content = payload.subarray(APPEND.commands, at)
  const commit = Math.min(index, Math.max(groupCommit, u64(payload, APPEND.commit)))
  return new Entry(position, {index, term: u64(payload, APPEND.term), commit, content, commands})
}

export function* snapshotsOf(
  group: string,
  isWanted: FileFilter,
): Generator<(DiskEntry & {content: Buffer}) | DiskProblem> {
  const names = filesIn(join(group, 'snapshots')).filter(name => /^snap\.\d+\.\d+$/.test(name))
  for (const name of names) {
    const file = join(group, 'snapshots', name)
    const bytes = isWanted(file) ? contentOf(file) : undefined
    if (!bytes) continue
    const position = {file, at: 0, bytes: bytes.length}
    const corrupt = {...position, problem: 'corrupt', nextStart: withoutSnapshot(group, name === names.at(-1))} as const
    const body = bytes.subarray(0, -CHECKSUM_BYTES)
    if (body.length < SNAPSHOT_HEADER_BYTES) yield {...corrupt, why: 'the snapshot is too short'}
    else if (highwayHash(checksumKey(basename(group)), body) !== bytes.readBigUInt64LE(body.length))
      yield {...corrupt, why: 'checksum mismatch'}
    else {
      const content = body.subarray(SNAPSHOT_HEADER_BYTES + body.readUInt32LE(16))
      yield {...position, term: u64(body, 0), index: u64(body, 8), content}
    }
  }
}

function withoutSnapshot(group: string, isNewest: boolean): NextStart {
  if (!isNewest) return natsWill('repairs', 'remove this older snapshot')
  if (basename(group) === META_GROUP) return natsWill('refuses-to-start', 'not start')
  return natsWill('none', 'not run this replica')
}

function u64(bytes: Buffer, at: number): number {
  return Number(bytes.readBigUInt64LE(at))
}
