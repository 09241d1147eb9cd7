// The records of the trace that native/trace.h describes.

import type {CallStack} from '../../base/contracts/source-lines.ts'
import {decodeName} from '../../base/io/node/file-names.ts'
import {realWallMs} from '../../base/io/node/real-time.ts'
import {skippedMs} from '../../base/io/node/shared-clock.ts'
import {StringPool} from '../../base/string-pool.ts'
import {type FileId, idOf} from '../power-loss/undo/file-id.ts'
import {parseStack, type StoredStacks} from './stacks.ts'

/** In the order of `enum kind`, from 1. chronik itself appends `start` and `power-loss`. */
export const OPERATION_KINDS = [
  'create',
  'mkdir',
  'link',
  'symlink',
  'rename',
  'exchange',
  'unlink',
  'rmdir',
  'write',
  'truncate',
  'allocate',
  'fsync',
  'fdatasync',
  'msync',
  'sync',
  'map',
  'contents',
  'start',
  'power-loss',
  'close',
  'print',
  'outside',
  'mknod',
  'bind',
  'chmod',
  'setxattr',
  'removexattr',
  'completion',
  'stack',
  'writeback',
  'read',
  'open',
] as const
export type OperationKind = (typeof OPERATION_KINDS)[number]

/** One completed system call on a file below a node's directory. */
export interface FileOperation {
  kind: OperationKind
  /** Relative to the node's directory, which is `.`. Empty: the source of a rename or link is outside it. */
  path: string
  /** The new name of a rename, exchange or link from outside, or the target of a symbolic link. */
  to: string
  /** The same with `*` in the names that the program is known to generate. */
  generic?: {path: string; to: string}
  file: FileId
  /** The offset of a write, the new length of a truncation, or the wall time (ms) of `start` and `power-loss`. */
  at: number
  length: number
  /** The written bytes, if the trace records data. */
  data?: Uint8Array
  /** On the clock of `monotonicMs`. */
  beganMs: number
  endedMs: number
  /** The error number, or 0. Without `isInjected`, the call has failed by itself. */
  error: number
  isDirectory: boolean
  /** A write with O_DSYNC or the like. */
  isSynced: boolean
  /** A write with O_SYNC, which syncs as fsync does. */
  syncsInode?: boolean
  /** The file's permission bits after the call, and the type of a special file. Not known if the call has failed. */
  mode?: number
  /** Its extended attributes, after a call that creates it or changes its mode or attributes. Absent: it has none. */
  attributes?: Uint8Array
  /** A truncation by O_TRUNC. */
  byOpen: boolean
  /** An allocation that does not extend the file. */
  keepsSize: boolean
  /** An allocation that zeroes its range. */
  zeroes: boolean
  /** A fault failed or shortened it. */
  isInjected: boolean
  /** The file is deleted, or was opened with O_TMPFILE. */
  isUnnamed: boolean
  /** A write through a mapping. It is inferred from the contents of the file, and is no system call. */
  isMapped?: boolean
  /** A `map` after which the file's mapped writes are seen only when it is synced or shortened. */
  isUnobserved?: boolean
  /** A request of Linux AIO. A write ends when it is submitted, and a sync when the program takes its event. */
  isAsynchronous?: boolean
  /** Such a write with O_DIRECT. An fsync covers it only after the `completion` with its file and offset. */
  isInFlight?: boolean
  /** A write with RWF_ATOMIC, which reaches the disk whole or not at all. */
  isAtomic?: boolean
  /** A sync of `length` bytes from `at`, and not of the whole file. */
  isOfRange?: boolean
  /** The file comes from outside the directory, and has not been written since an fsync there. */
  wasSyncedOutside?: boolean
  /** The calls that led to it. A write through a mapping has none. */
  stack?: CallStack
  /** For such a write: the calls that last mapped its file. */
  mappedBy?: CallStack
}

const HEAD_BYTES = 64
/** The one kind of record that is no operation. */
const STACK = OPERATION_KINDS.indexOf('stack') + 1
const KEY_BYTES = 8
const ZEROS = Buffer.alloc(1 << 20)

/** CLOCK_MONOTONIC, which all processes of a machine share. */
export function monotonicMs(): number {
  return Number(process.hrtime.bigint()) / 1e6
}

/**
 * Stops at the first record that is incomplete. Only the data of `contents` refers to `bytes`. `stacks`: those of the
 * earlier records of the trace; the new ones are added.
 */
export function parseRecords(bytes: Buffer, stacks: StoredStacks = new Map()): FileOperation[] {
  const operations: FileOperation[] = []
  const strings = new StringPool()
  for (let at = 0; at + HEAD_BYTES <= bytes.length; ) {
    const record = bytes.subarray(at, at + bytes.readUInt32LE(at))
    if (record.length < Math.max(HEAD_BYTES, bytes.readUInt32LE(at))) break
    if (record[4] === STACK) stacks.set(record.readBigUInt64LE(48), parseStack(record.subarray(HEAD_BYTES)))
    else if (OPERATION_KINDS[record[4] - 1]) operations.push(parseRecord(record, strings, stacks))
    else break
    at += record.length
  }
  return operations
}

/** Skips the earlier records without decoding them. */
export function parseLastRecords(bytes: Buffer, count: number): FileOperation[] {
  const starts: number[] = []
  for (
    let at = 0;
    at + HEAD_BYTES <= bytes.length && bytes.readUInt32LE(at) >= HEAD_BYTES;
    at += bytes.readUInt32LE(at)
  )
    if (bytes[at + 4] !== STACK) starts.push(at)
  return parseRecords(bytes.subarray(starts.at(-count) ?? 0))
}

function parseRecord(record: Buffer, strings: StringPool, stacks: StoredStacks): FileOperation {
  const number = (at: number): number => record.readUInt32LE(at + 4) * 2 ** 32 + record.readUInt32LE(at)
  const flag = (bit: number): boolean => ((record[5] | (record.readUInt16LE(14) << 8)) & bit) !== 0
  const hasStack = flag(0x8000) && record.length >= HEAD_BYTES + KEY_BYTES
  const pathAt = HEAD_BYTES + (hasStack ? KEY_BYTES : 0)
  const toAt = pathAt + record.readUInt16LE(8)
  const dataAt = toAt + record.readUInt16LE(10)
  const kind = OPERATION_KINDS[record[4] - 1]
  const data = dataAt < record.length ? record.subarray(dataAt) : undefined
  const copy = data && kind !== 'contents' ? readOnlyCopy(data) : data
  const operation: FileOperation = {
    kind,
    path: strings.intern(nameAt(record, pathAt, toAt)),
    to: strings.intern(nameAt(record, toAt, dataAt)),
    file: strings.intern(idOf({dev: record.readBigUInt64LE(32), ino: record.readBigUInt64LE(40)})),
    at: number(48),
    length: number(56),
    data: flag(0x1000) ? undefined : copy,
    beganMs: number(16) / 1e6,
    endedMs: number(24) / 1e6,
    error: record.readUInt16LE(6),
    isDirectory: flag(1),
    isSynced: flag(2),
    syncsInode: flag(128),
    mode: record.readUInt16LE(12),
    byOpen: flag(4),
    keepsSize: flag(8),
    zeroes: flag(16),
    isInjected: flag(32),
    isUnnamed: flag(64),
    stack: hasStack ? stacks.get(record.readBigUInt64LE(HEAD_BYTES)) : undefined,
  }
  if (operation.stack) operation.stack.firstSeenMs ??= fileTimeOf(operation.beganMs)
  // Few of the many operations have these fields.
  if (flag(0x100)) operation.isMapped = true
  if (flag(0x200)) operation.isUnobserved = true
  if (flag(0x400)) operation.isAsynchronous = true
  if (flag(0x800)) operation.isOfRange = true
  if (flag(0x2000)) operation.isInFlight = true
  if (flag(0x4000)) operation.wasSyncedOutside = true
  if (flag(0x10000)) operation.isAtomic = true
  if (flag(0x1000) && copy) operation.attributes = copy
  return operation
}

function nameAt(record: Buffer, from: number, to: number): string {
  const name = record.toString('utf8', from, to)
  return name.includes('\ufffd') ? decodeName(record.subarray(from, to)) : name
}

/** It does not keep the rest of a trace in memory. The zeros with which a program preallocates a file take none. */
export function readOnlyCopy(data: Uint8Array): Buffer {
  const zeros = data[0] === 0 ? ZEROS.subarray(0, data.length) : undefined
  return zeros?.equals(data) ? zeros : Buffer.from(data)
}

/** A record without a file, for an event that happens now. */
export function markerRecord(kind: OperationKind): Buffer {
  const record = Buffer.alloc(HEAD_BYTES)
  record.writeUInt32LE(HEAD_BYTES, 0)
  record[4] = OPERATION_KINDS.indexOf(kind) + 1
  for (const at of [16, 24]) record.writeBigUInt64LE(process.hrtime.bigint(), at)
  record.writeBigUInt64LE(BigInt(Date.now()), 48)
  return record
}

/** The time that a file would have got at that moment. It is too early by the time that has been skipped since. */
function fileTimeOf(atMs: number): number {
  // `realWallMs` rounds down.
  const wallMs = realWallMs() + 1 - (monotonicMs() - atMs)
  return skippedMs() > 0 ? Math.max(wallMs, performance.timeOrigin) : wallMs
}
