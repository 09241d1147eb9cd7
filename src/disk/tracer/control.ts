// The file that native/control.h describes, and the trace whose length it holds.

import {closeSync, constants, existsSync, mkdirSync, openSync, readFileSync, readSync, rmSync, writeSync} from 'node:fs'
import {join} from 'node:path'
import {systemCode} from '../../base/errors.ts'
import {decodeName, encodeName} from '../../base/io/node/file-names.ts'
import {
  type FileOperation,
  markerRecord,
  OPERATION_KINDS,
  type OperationKind,
  parseLastRecords,
  parseRecords,
} from './records.ts'
import {isRead} from './sites.ts'
import type {StoredStacks} from './stacks.ts'

/** In the order of `enum action`, from 1. */
const ACTIONS = ['kill-before', 'kill-after', 'fail', 'fill', 'delay', 'hold', 'limit', 'fill-once'] as const

/** In the order of `enum tracking`, which describes them. */
const TRACKING = ['full', 'trace-only', 'none'] as const
export type Tracking = (typeof TRACKING)[number]

/** A fault for the file operations that match. */
export interface FaultRule {
  /**
   * `fill`: the disk becomes full in the middle of the operation. `fill-once`: the same, but it has room again once the
   * program goes on. `hold`: the operation waits until the rule is removed. `limit`: the matching files can grow by
   * `value` bytes, and the rule fires when an operation does not fit.
   */
  action: (typeof ACTIONS)[number]
  kinds: readonly OperationKind[]
  /** Only truncations by O_TRUNC match. */
  byOpen?: boolean
  /** Only syncs that have something to sync match, and writes with O_DSYNC or the like. */
  isPersisting?: boolean
  /** A glob for the last components of a path. `*` and `?` do not match a slash, and `**` does. Default: any file. */
  pattern?: string
  /** The number of matches that pass first. */
  skip?: number
  /** Default: without limit. */
  times?: number
  /** The error number for `fail`, the milliseconds for `delay`, or the bytes for `limit`. */
  value?: number
}

export function failsReads(rule: FaultRule | undefined): boolean {
  return rule?.kinds.some(kind => isRead({kind})) ?? false
}

/** An environment variable. */
export const STACKS = 'CHRONIK_STACKS'

const VERSION = 1
export const RULES_MAX = 15
export const PATTERN_BYTES_MAX = 227
const RULE_BYTES = 256
const HIT_BYTES = 2_048
/** Further reads and opens of a run are not recorded. */
const READS_MAX = 50_000
const HEAD = {
  recordsData: 4,
  traceBytes: 8,
  unrecorded: 16,
  isLimited: 20,
  freeBytes: 24,
  kills: 32,
  tracking: 36,
  isCommand: 40,
  stopsAtReads: 42,
  notices: 44,
  needsWholeTrace: 48,
  readsLeft: 50,
  records: 52,
  unrecordedPath: 56,
  run: 248,
  isPaused: 252,
  ignoresOutput: 254,
}
/** The bits of `enum notice`. */
const NOTICE = {refusedIoUring: 1, setsAttributes: 2, redirectsOutput: 8}
/** In the order of `enum unrecorded`, from 1. */
const UNRECORDED: ReadonlyArray<(file: string) => string> = [
  file => `the trace could not be stored at an operation on ${file}; the disk may be full`,
  file => `it uses a path of more than 511 bytes, which ends with ${file}`,
  file => `it collapses or inserts a range of ${file} with fallocate, which a trace cannot describe`,
  file => `it writes more than 1 GiB, the limit of a trace, at ${file}`,
  file => `it makes more than 500,000 file operations, the limit of a trace, at ${file}`,
  file => `its writes through a mapping of ${file} could not be read`,
  file => `the extended attributes of ${file} could not be read`,
]

export const IO_URING_REFUSED =
  'io_uring_setup was refused with ENOSYS, because chronik cannot see the writes of a ring'
/** The values of `enum condition`. */
const CONDITION = {any: 0, byOpen: 1, isPersisting: 2}
const RULE = {condition: 2, kinds: 4, skip: 8, times: 12, value: 16, fired: 24, pattern: 28}

/** The trace and the injected faults of one node. Rules take effect at once, and outlast its process. */
export class TraceControl {
  readonly #side: string
  readonly #path: string
  readonly #stacks: StoredStacks = new Map()
  #runs = 0

  /** `side`: the directory of the node's undo journal. */
  constructor(side: string) {
    this.#side = side
    this.#path = join(side, 'faults')
  }

  get exists(): boolean {
    return existsSync(this.#path)
  }

  /**
   * Discards the trace and all faults. The node must be down. `needsWholeTrace`: a command is killed at the first
   * operation that cannot be recorded. A trace with data also has stacks, unless `CHRONIK_STACKS` is `off`.
   */
  reset({recordsData = false, isCommand = false, needsWholeTrace = false} = {}): void {
    mkdirSync(this.#side, {recursive: true, mode: 0o700})
    for (const name of ['trace', 'trace.1', 'hits']) rmSync(join(this.#side, name), {force: true})
    this.#stacks.clear()
    const page = Buffer.alloc(RULE_BYTES * (RULES_MAX + 1))
    page.writeUInt32LE(VERSION, 0)
    recordingFlags(recordsData).copy(page, HEAD.recordsData)
    page.writeUInt32LE(Number(isCommand), HEAD.isCommand)
    page.writeUInt32LE(Number(needsWholeTrace), HEAD.needsWholeTrace)
    // An idle reused process has the file mapped, so it is overwritten in place.
    writeAt(this.#path, 0, page)
  }

  /**
   * Discards the trace and the faults of a process that stays running, and tells its tracer that the directory has been
   * restored. The process must be idle. Its traces have data, but no stacks. `command`: it is a command, and not a
   * node; its `tracesOutput` takes effect only when it starts.
   */
  beginRunOfReusedProcess(command?: {tracesOutput: boolean}): void {
    const head = Buffer.alloc(RULE_BYTES * (RULES_MAX + 1))
    head.writeUInt32LE(VERSION, 0)
    head.writeUInt16LE(1, HEAD.recordsData)
    head.writeUInt32LE(TRACKING.indexOf('trace-only'), HEAD.tracking)
    head.writeUInt32LE(command ? 1 : 0, HEAD.isCommand)
    head.writeUInt32LE(command ? 1 : 0, HEAD.needsWholeTrace)
    head.writeUInt32LE(++this.#runs, HEAD.run)
    head.writeUInt16LE(Number(command?.tracesOutput === false), HEAD.ignoresOutput)
    // The tracer has the file mapped, so it is overwritten in place.
    writeAt(this.#path, 0, head)
  }

  /**
   * Gives the further operations of a running node their data and stacks, or ends that. Writes through the mappings
   * that it already has are not recorded.
   */
  setRecordsData(recordsData: boolean): void {
    writeAt(this.#path, HEAD.unrecorded, u32(0))
    writeAt(this.#path, HEAD.records, u32(0))
    writeAt(this.#path, HEAD.recordsData, recordingFlags(recordsData))
  }

  /**
   * Makes the next command stop at its reads and opens, so that a rule for them need not stop it at every call. With
   * `isRecorded`, the trace has them until the next reset.
   */
  interceptReads({isRecorded}: {isRecorded: boolean}): void {
    writeAt(this.#path, HEAD.stopsAtReads, u16(1))
    writeAt(this.#path, HEAD.readsLeft, u16(isRecorded ? READS_MAX : 0))
  }

  /** The last reset was that of a reused process. */
  get isReused(): boolean {
    return this.#number(HEAD.run) > 0
  }

  /** While the trace of a reused process is paused, its operations are not recorded and cost less. */
  setPaused(isPaused: boolean): void {
    writeAt(this.#path, HEAD.isPaused, u16(Number(isPaused)))
  }

  /** Appends an event to the trace. The node must be down. */
  mark(kind: 'start' | 'power-loss'): void {
    if (!this.exists) this.reset()
    const record = markerRecord(kind)
    const end = this.traceBytes
    writeAt(join(this.#side, 'trace'), end, record)
    writeAt(this.#path, HEAD.traceBytes, u64(end + record.length))
  }

  get tracking(): Tracking {
    return TRACKING[this.#number(HEAD.tracking)]
  }

  /** Holds until the next `reset`. The node must be down. */
  setTracking(tracking: Tracking): void {
    writeAt(this.#path, HEAD.tracking, u32(TRACKING.indexOf(tracking)))
  }

  get traceBytes(): number {
    return this.#number(HEAD.traceBytes, 6)
  }

  /** The first operation that the trace lacks, as a clause about the program. Undefined: it lacks none. */
  get whyIncomplete(): string | undefined {
    const reason = this.#number(HEAD.unrecorded)
    if (reason === 0) return undefined
    const path = readAt(this.#path, HEAD.unrecordedPath, HEAD.run - HEAD.unrecordedPath)
    return UNRECORDED[reason - 1](decodeName(path.subarray(0, path.indexOf(0))).replace(/^data\//, '') || 'a file')
  }

  /** Besides reads, the program has done nothing since the last reset that this file or a trace with data shows. */
  get hasOnlyRead(): boolean {
    return this.#number(HEAD.records) + this.#number(HEAD.unrecorded) + this.#number(HEAD.notices) === 0
  }

  get hasRefusedIoUring(): boolean {
    return (this.#number(HEAD.notices) & NOTICE.refusedIoUring) !== 0
  }

  /** A program whose standard output is not traced has redirected that to one of its files. */
  get hasRedirectedOutput(): boolean {
    return (this.#number(HEAD.notices) & NOTICE.redirectsOutput) !== 0
  }

  /** The program has given a file extended attributes. */
  get hasSetAttributes(): boolean {
    return (this.#number(HEAD.notices) & NOTICE.setsAttributes) !== 0
  }

  /**
   * The operations from a byte of the current file on, and the byte after them. `failedCalls`: those that have failed
   * by themselves, if the trace records data. An operation has its stack only if this object has read all before it.
   */
  readFrom(from: number): {operations: FileOperation[]; failedCalls: FileOperation[]; end: number} {
    const end = this.traceBytes
    const records = end > from ? parseRecords(readAt(join(this.#side, 'trace'), from, end - from), this.#stacks) : []
    const made = withoutRejectedWrites(records)
    return {operations: made.filter(isOperation), failedCalls: made.filter(one => !isOperation(one)), end}
  }

  /** The operations that precede those of the current file. */
  readRotated(): FileOperation[] {
    const older = join(this.#side, 'trace.1')
    return existsSync(older) ? parseRecords(readFileSync(older)) : []
  }

  /** The last records that are still kept, oldest first. */
  readLast(count: number): FileOperation[] {
    const last = parseLastRecords(readAt(join(this.#side, 'trace'), 0, this.traceBytes), count)
    const older = join(this.#side, 'trace.1')
    if (last.length === count || !existsSync(older)) return last.filter(isOperation)
    return [...parseLastRecords(readFileSync(older), count - last.length), ...last]
  }

  /** All operations that are still kept, oldest first. */
  readAll(): FileOperation[] {
    return [...this.readRotated(), ...this.readFrom(0).operations]
  }

  /** Replaces the rule in a slot, from 0. Undefined removes it. */
  setRule(slot: number, rule: FaultRule | undefined): void {
    const at = RULE_BYTES * (slot + 1)
    writeAt(this.#path, at, u32(0))
    if (!rule) return
    const bytes = Buffer.alloc(RULE_BYTES)
    const kinds = rule.kinds.reduce((bits, kind) => bits | (1 << OPERATION_KINDS.indexOf(kind)), 0)
    bytes.writeInt32LE(kinds, RULE.kinds)
    bytes.writeUInt16LE(CONDITION[rule.byOpen ? 'byOpen' : rule.isPersisting ? 'isPersisting' : 'any'], RULE.condition)
    for (const field of ['skip', 'times', 'value'] as const) bytes.writeUInt32LE(rule[field] ?? 0, RULE[field])
    encodeName(rule.pattern ?? '').copy(bytes, RULE.pattern, 0, PATTERN_BYTES_MAX)
    writeAt(this.#path, at, bytes)
    // The action comes last, so that the program never sees half a rule.
    writeAt(this.#path, at, u16(ACTIONS.indexOf(rule.action) + 1))
  }

  /** How often the last rule in this slot has fired. */
  fired(slot: number): number {
    return this.#number(RULE_BYTES * (slot + 1) + RULE.fired)
  }

  /** The operation at which that rule first fired, as it was requested. */
  firstHit(slot: number): FileOperation | undefined {
    if (this.fired(slot) === 0) return undefined
    return parseRecords(readAt(join(this.#side, 'hits'), slot * HIT_BYTES, HIT_BYTES))[0]
  }

  /** The number of processes that rules have killed. `fired` rises earlier, before the operation is made. */
  get kills(): number {
    return this.#number(HEAD.kills)
  }

  /** Limits the bytes by which files can grow. Undefined removes the limit. */
  setFreeBytes(bytes: number | undefined): void {
    writeAt(this.#path, HEAD.freeBytes, u64(bytes ?? 0))
    writeAt(this.#path, HEAD.isLimited, u32(bytes === undefined ? 0 : 1))
  }

  /** 0 without the file, which a wipe of the node removes. */
  #number(at: number, length = 4): number {
    const bytes = readAt(this.#path, at, length)
    return bytes.length < length ? 0 : bytes.readUIntLE(0, length)
  }
}

/** The fields `records_data` and `records_stacks`. */
function recordingFlags(recordsData: boolean): Buffer {
  const flags = Buffer.alloc(4)
  flags.writeUInt16LE(Number(recordsData), 0)
  flags.writeUInt16LE(Number(recordsData && process.env[STACKS] !== 'off'), 2)
  return flags
}

function isOperation({error, isInjected}: FileOperation): boolean {
  return error === 0 || isInjected
}

/** A write of Linux AIO is recorded when it is submitted. Only its completion says that the kernel has rejected it. */
function withoutRejectedWrites(records: FileOperation[]): FileOperation[] {
  const withdrawn = new Set<FileOperation | undefined>()
  for (const [nth, completion] of records.entries()) {
    if (completion.kind !== 'completion' || completion.error === 0) continue
    const isItsWrite = (one: FileOperation): boolean =>
      one.kind === 'write' && one.isAsynchronous === true && one.file === completion.file && one.at === completion.at
    withdrawn.add(completion).add(records.slice(0, nth).findLast(one => isItsWrite(one) && !withdrawn.has(one)))
  }
  return withdrawn.size > 0 ? records.filter(one => !withdrawn.has(one)) : records
}

function u16(value: number): Buffer {
  return u64(value).subarray(0, 2)
}

function u32(value: number): Buffer {
  return u64(value).subarray(0, 4)
}

function u64(value: number): Buffer {
  const bytes = Buffer.alloc(8)
  bytes.writeBigUInt64LE(BigInt(value))
  return bytes
}

/** A missing file is empty: the program renames its trace when it rotates it. */
function readAt(path: string, at: number, length: number): Buffer {
  let fd: number
  try {
    fd = openSync(path, 'r')
  } catch (error) {
    if (systemCode(error) === 'ENOENT') return Buffer.alloc(0)
    throw error
  }
  try {
    const bytes = Buffer.allocUnsafe(length)
    return bytes.subarray(0, readSync(fd, bytes, 0, length, at))
  } finally {
    closeSync(fd)
  }
}

function writeAt(path: string, at: number, bytes: Buffer): void {
  const fd = openSync(path, constants.O_WRONLY | constants.O_CREAT, 0o600)
  try {
    writeSync(fd, bytes, 0, bytes.length, at)
  } finally {
    closeSync(fd)
  }
}
