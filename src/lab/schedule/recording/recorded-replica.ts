// Turns the file operations of one node into the writes of a recording.
import type {CallStack} from '../../../base/contracts/source-lines.ts'
import type {GroupName, NodeId} from '../../../base/ids.ts'
import type {LogWrite, StoredState} from '../../../checks/raft/recording.ts'
import {changeBetween, holds, lastEntryOf, runsAfter} from '../../../checks/raft/stored-log.ts'
import {TraceControl} from '../../../disk/tracer/control.ts'
import type {FileOperation} from '../../../disk/tracer/records.ts'
import type {DiskReader} from '../../../engines/disk/reader.ts'
import {AppendedEntries} from './appended-entries.ts'
import {changesFiles, Mirror} from './mirror.ts'
import {type FoundEntry, type StateReading, StoredStateReader} from './stored-state-reader.ts'

/** A program may need several operations to get from one valid state to the next. */
const UNREADABLE_MAX = 32

export interface TracedNode {
  node: NodeId
  dataDir: string
  journalDir: string
}

export interface TracedOperation {
  operation: FileOperation
  /** On the run's time axis. */
  atMs: number
  /** The node's next operation that changes a file. */
  next?: FileOperation
}

export interface ReplicaOptions {
  reader: DiskReader
  group: GroupName
  /** The log is read after every write, also after one that only appends. */
  readsEveryWrite: boolean
}

export class RecordedReplica {
  readonly node: NodeId
  readonly mirror: Mirror
  /** By their ids. */
  readonly stacks = new Map<string, CallStack>()
  readonly #options: ReplicaOptions
  readonly #ofNode: StoredStateReader
  #ofMirror: StoredStateReader
  #state: StoredState | undefined
  /** What the node's own disk had at the end of the recording. */
  #onNode: StoredState | undefined
  #appended = new AppendedEntries([])
  /** The last write was taken for an append, and the log was not read after it. */
  #isInferred = false
  /** A reading has shown that a change was missed, so its time is not known. */
  #isAmbiguous = false
  /** The files that have changed without a reading, because they did not seem to belong to the log. */
  readonly #ignoredFiles = new Set<string>()
  /** The times of the operations since the last state that could be read. */
  #pendingMs: number[] = []
  #infersAppends: boolean
  #wasStarted = false

  constructor({dataDir, journalDir, node}: TracedNode, mirrorDir: string, options: ReplicaOptions) {
    this.node = node
    this.mirror = new Mirror(dataDir, new TraceControl(journalDir), mirrorDir)
    this.#options = options
    this.#infersAppends = !options.readsEveryWrite
    this.#ofNode = this.#readerOf(dataDir)
    this.#ofMirror = this.#readerOf(mirrorDir)
  }

  /** The state with which a recording begins. Undefined if the node cannot be followed. */
  begin(): StoredState | undefined {
    if (!this.mirror.isFollowing) {
      this.mirror.begin()
      this.#ofMirror = this.#readerOf(this.mirror.dir)
      this.#state = this.mirror.isFollowing ? this.#ofMirror.read()?.state : undefined
    }
    this.#isInferred = false
    this.#isAmbiguous = false
    this.#ignoredFiles.clear()
    this.#pendingMs = []
    if (!this.#state) this.mirror.end()
    return this.#state
  }

  /** Call this at the end of a recording, before the operations are taken from the trace. */
  readNode(): void {
    const {newEntries = [], state} = this.#ofNode.read() ?? {}
    this.#onNode = state
    this.#appended = new AppendedEntries(this.#infersAppends ? newEntries : [])
  }

  /** `offsetMs` converts the times of the trace. */
  takeOperations(offsetMs: number): TracedOperation[] {
    // Two threads may enter the trace in another order than that of their times.
    let atMs = -Infinity
    let lastChange: TracedOperation | undefined
    return this.mirror.takeOperations().map(operation => {
      atMs = Math.max(atMs, operation.endedMs + offsetMs)
      const traced = {operation, atMs}
      if (!changesFiles(operation)) return traced
      if (lastChange) lastChange.next = operation
      lastChange = traced
      return traced
    })
  }

  /** Undefined if the operation has not changed the state. It must have been applied to the mirror. */
  read(traced: TracedOperation): {write: LogWrite; newEntries: FoundEntry[]} | undefined {
    const {kind, path, stack, to} = traced.operation
    this.#wasStarted ||= kind === 'start'
    const before = this.#state
    if (!before || !changesFiles(traced.operation)) return undefined
    if (![path, to].some(file => this.#ofMirror.dependsOn(file))) {
      this.#ignoredFiles.add(path)
      return undefined
    }
    const {newEntries = [], state} = this.#after(traced, before) ?? {}
    this.#pendingMs.push(traced.atMs)
    this.#isAmbiguous ||= this.#pendingMs.length > UNREADABLE_MAX
    this.#isAmbiguous ||= newEntries.some(({file}) => this.#ignoredFiles.has(file))
    if (!state) return undefined
    // The change may have been made by any operation since the last state that could be read.
    const [atMs] = this.#pendingMs.splice(0)
    this.#state = state
    const {snapshot, term, vote} = state
    const change = changeBetween(before.runs, state.runs)
    const isSame = term === before.term && vote === before.vote && snapshot === before.snapshot
    if (isSame && Object.keys(change).length === 0) return undefined
    if (stack) this.stacks.set(stack.id, stack)
    const isAfterStart = this.#wasStarted || undefined
    this.#wasStarted = false
    const write = {node: this.node, atMs, term, vote, snapshot, ...change, isAfterStart, stack: stack?.id}
    return {write, newEntries}
  }

  /**
   * Reads the mirror, and says whether the writes account for all that the node's own disk had. They lack what the
   * program writes without a system call, as through a mapping.
   */
  hasFollowedNode(): boolean {
    const [state, onNode] = [this.#ofMirror.read()?.state, this.#onNode]
    this.#state = state
    if (!onNode || !state || this.#isAmbiguous || this.mirror.isIncomplete) return false
    const last = lastEntryOf(onNode)
    return state.term >= onNode.term && (!last || holds(state, last) !== false)
  }

  #after({next, operation}: TracedOperation, before: StoredState): StateReading | undefined {
    const last = lastEntryOf(before)
    const mayAppend = last !== undefined && this.mirror.endsFile(operation)
    const adds = mayAppend ? this.#appended.of(operation, next, {lastIndex: last.index, term: before.term}) : []
    const followsInferred = this.#isInferred
    this.#isInferred = adds.length > 0
    if (this.#isInferred) return {state: {...before, runs: runsAfter(before.runs, {adds})}, newEntries: adds}
    const reading = this.#ofMirror.read()
    if (followsInferred && !onlyAppends(before, reading?.state)) {
      this.#isAmbiguous = true
      this.#infersAppends = false
    }
    return reading
  }

  #readerOf(dir: string): StoredStateReader {
    return new StoredStateReader(this.#options.reader, dir, this.#options.group)
  }
}

function onlyAppends(before: StoredState, after: StoredState | undefined): boolean {
  if (after?.term !== before.term || after.vote !== before.vote) return false
  const {adds, removesFrom, replacesLog} = changeBetween(before.runs, after.runs)
  return adds !== undefined && removesFrom === undefined && !replacesLog
}
