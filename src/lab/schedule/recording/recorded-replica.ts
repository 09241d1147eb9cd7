// Turns the file operations of one node into the writes of a recording.
import type {CallStack} from '../../../base/contracts/source-lines.ts'
import type {GroupName, NodeId} from '../../../base/ids.ts'
import type {TermRun} from '../../../base/term-runs.ts'
import type {LogWrite, StoredState} from '../../../checks/raft/recording.ts'
import {changeBetween, holds, lastEntryOf, runsAfter} from '../../../checks/raft/stored-log.ts'
import {TraceControl} from '../../../disk/tracer/control.ts'
import type {FileOperation} from '../../../disk/tracer/records.ts'
import type {DiskReader} from '../../../engines/disk/reader.ts'
import {AppendedEntries} from './appended-entries.ts'
import {changesFiles, changesOf, Mirror} from './mirror.ts'
import {type FoundEntry, type StateReading, StoredStateReader} from './stored-state-reader.ts'

/** A program may need several operations to get from one valid state to the next. */
const UNREADABLE_MAX = 32
/** So many threads of a node may be within a file operation at once. */
const IN_PROGRESS_MAX = 8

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
  /** The log is read without a cache after every write, also after one that only appends or cannot affect it. */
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
  /** A state of the mirror has had the last entry of that. A running node may have replaced it right afterwards. */
  #hasReachedNode = false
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
  /** Operations are left unread if the reader says that they cannot affect the state. */
  #asksReader: boolean
  /** It has said so of the last operation, and no reading has checked that yet. */
  #hasSkipped = false
  #wasStarted = false

  constructor({dataDir, journalDir, node}: TracedNode, mirrorDir: string, options: ReplicaOptions) {
    this.node = node
    this.mirror = new Mirror(dataDir, new TraceControl(journalDir), mirrorDir)
    this.#options = options
    this.#infersAppends = !options.readsEveryWrite
    this.#asksReader = !options.readsEveryWrite
    this.#ofNode = new StoredStateReader(options.reader, dataDir, options.group)
    this.#ofMirror = this.#readerOfMirror()
  }

  /** The state with which a recording begins. Undefined if the node cannot be followed. */
  begin(): StoredState | undefined {
    if (!this.mirror.isFollowing) {
      this.mirror.begin()
      this.#ofMirror = this.#readerOfMirror()
      this.#state = this.mirror.isFollowing ? this.#ofMirror.read()?.state : undefined
    }
    this.#isInferred = false
    this.#hasSkipped = false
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
    this.#hasReachedNode = this.#hasLastEntryOfNode(this.#state)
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
    const {kind, stack} = traced.operation
    this.#wasStarted ||= kind === 'start'
    const before = this.#state
    if (!before || !changesFiles(traced.operation) || this.#skips(traced, before)) return undefined
    const {newEntries = [], state} = this.#after(traced, before) ?? {}
    this.#pendingMs.push(traced.atMs)
    this.#isAmbiguous ||= this.#pendingMs.length > UNREADABLE_MAX
    this.#isAmbiguous ||= newEntries.some(({file}) => this.#ignoredFiles.has(file))
    if (!state) return undefined
    // The change may have been made by any operation since the last state that could be read.
    const [atMs] = this.#pendingMs.splice(0)
    this.#state = state
    this.#hasReachedNode ||= this.#hasLastEntryOfNode(state)
    const {snapshot, term, vote} = state
    const change = changeOf(before, state)
    if (!change) return undefined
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
    const cached = this.#ofMirror.read()?.state
    // The cache knows a file by one path, so it misses a change through a link.
    this.mirror.cache.clear()
    const [state, onNode] = [this.#ofMirror.read()?.state, this.#onNode]
    this.#state = state
    if (!onNode || !state || !isSame(state, cached) || this.#isAmbiguous || this.mirror.isIncomplete) return false
    const last = this.#hasReachedNode ? undefined : lastEntryOf(onNode)
    const accountsForNode = (one: StoredState | undefined): boolean =>
      one !== undefined && one.term >= onNode.term && (!last || holds(one, last) !== false)
    if (accountsForNode(state)) return true
    // A write shows in the node's files before the tracer has recorded it.
    const {group, reader} = this.#options
    for (const dir of this.mirror.ahead(IN_PROGRESS_MAX))
      if (accountsForNode(new StoredStateReader(reader, dir, group).read()?.state)) return true
    return false
  }

  #hasLastEntryOfNode(state: StoredState | undefined): boolean {
    const last = this.#onNode && lastEntryOf(this.#onNode)
    return state !== undefined && last !== undefined && holds(state, last) === true
  }

  /** Whether the state is taken to be the same after this operation. */
  #skips({next, operation}: TracedOperation, before: StoredState): boolean {
    const affects = this.#affects(operation)
    if (affects === undefined) {
      const isIgnored = ![operation.path, operation.to].some(file => this.#ofMirror.dependsOn(file))
      if (isIgnored) this.#ignoredFiles.add(operation.path)
      return isIgnored
    }
    if (affects) {
      // The reader has given another answer when this was the next operation, so the earlier ones were not checked.
      if (this.#hasSkipped) this.#distrustReader()
      return false
    }
    if (this.#ofMirror.isTrusted && next) return true
    // Without this reading, a wrong answer would give its change the time of a later operation.
    this.#hasSkipped = next !== undefined && this.#affects(next) === false
    if (!this.#hasSkipped && !isSame(before, this.#ofMirror.read()?.state)) this.#distrustReader()
    return true
  }

  /** Undefined if the reader gives no answers. */
  #affects(operation: FileOperation): boolean | undefined {
    const answer = this.#ofMirror.isAffectedBy(changesOf(operation))
    // An answer can be checked only against a valid state.
    const isUsable = this.#asksReader && (this.#ofMirror.isTrusted || this.#pendingMs.length === 0)
    return answer === false ? !isUsable : answer
  }

  #distrustReader(): void {
    this.#isAmbiguous = true
    this.#asksReader = false
    this.#hasSkipped = false
  }

  #after({next, operation}: TracedOperation, before: StoredState): StateReading | undefined {
    const last = lastEntryOf(before)
    const adds = last ? this.#appended.of(operation, next, {lastIndex: last.index, term: before.term}) : []
    const followsInferred = this.#isInferred
    this.#isInferred = adds.length > 0 && this.mirror.endsFile(operation)
    if (this.#isInferred) return {state: {...before, runs: runsAfter(before.runs, {adds})}, newEntries: adds}
    const reading = this.#ofMirror.read()
    if (followsInferred && !onlyAppends(before, reading?.state)) {
      this.#isAmbiguous = true
      this.#infersAppends = false
    }
    return reading
  }

  #readerOfMirror(): StoredStateReader {
    const {group, reader, readsEveryWrite} = this.#options
    return new StoredStateReader(reader, this.mirror.dir, group, readsEveryWrite ? undefined : this.mirror.cache)
  }
}

/** Undefined if the states are equal. The result is empty if their logs are. */
function changeOf(before: StoredState, after: StoredState): ReturnType<typeof changeBetween> | undefined {
  // A log has a run for each of its terms, and nearly all of them stay the same.
  let first = 0
  while (isSameRun(before.runs[first], after.runs[first]) && before.runs[first + 1] && after.runs[first + 1]) first++
  const [old, now] = [before, after].map(({runs}) => runs.slice(Math.max(0, first - 1)))
  const change = changeBetween(old, now)
  const hasSameFields = after.term === before.term && after.vote === before.vote && after.snapshot === before.snapshot
  return hasSameFields && Object.keys(change).length === 0 ? undefined : change
}

function isSameRun(a: TermRun | undefined, b: TermRun | undefined): boolean {
  return a?.from === b?.from && a?.to === b?.to && a?.term === b?.term
}

function isSame(state: StoredState, other: StoredState | undefined): boolean {
  return other !== undefined && changeOf(state, other) === undefined
}

function onlyAppends(before: StoredState, after: StoredState | undefined): boolean {
  if (after?.term !== before.term || after.vote !== before.vote) return false
  const {adds, removesFrom, replacesLog} = changeOf(before, after) ?? {}
  return adds !== undefined && removesFrom === undefined && !replacesLog
}
