import {isDiskFull} from '../../base/errors.ts'
import {invariant} from '../../base/invariant.ts'
import {pause} from '../../base/io/pause.ts'
import type {Cancellable} from '../../base/io/ports.ts'
import type {Entry, HardState, Snapshot} from '../../protocol/wal/eraftpb.ts'
import type {NewHead, SegmentFiles} from './segment-files.ts'
import type {SnapshotFiles} from './snapshot-files.ts'
import type {GroupLogOptions, WriteUnit} from './types.ts'

/** After this long without writes, an idle mark ends the file. */
const IDLE_MS = 50
/** While the node elects hundreds of leaders, the idle marks after their votes would be a third of its syncs. */
const IDLE_MS_IN_ELECTIONS = 5_000
/** How often a full disk is tried again. */
const FULL_RETRY_MS = 200

/**
 * The writer's state. `until` is the timer that ends a stage, and is cancelled if the stage ends earlier. A closing
 * writer goes through the same stages until everything is written.
 */
type Stage =
  /** Nothing needs writing. `until`: when the idle mark is due; undefined if the file ends with one. */
  | {at: 'idle'; until?: Cancellable}
  /** Other logs keep the disk busy, and more may join the next batch meanwhile. */
  | {at: 'gathering'; until: Cancellable}
  /** The next batch waits for its turn at the disk. */
  | {at: 'queued'}
  /** A batch, a rotation or an idle mark is being written. */
  | {at: 'writing'}
  /** The disk is full. `until`: the next retry. */
  | {at: 'full'; until: Cancellable}
  /** The disk is full, and terms and votes bypass the queue. `until`: the next retry; undefined once it is due. */
  | {at: 'voting'; until: Cancellable | undefined}
  /** Nothing more is written: the log was closed, or the disk failed, which ends the node. */
  | {at: 'closed'}
  | {at: 'failed'}

/** What may follow each stage. */
const FOLLOWING: Record<Stage['at'], ReadonlyArray<Stage['at']>> = {
  idle: ['idle', 'gathering', 'queued', 'closed'],
  gathering: ['queued'],
  queued: ['writing'],
  writing: ['idle', 'gathering', 'queued', 'full', 'closed', 'failed'],
  full: ['idle', 'gathering', 'queued', 'voting', 'closed'],
  voting: ['idle', 'gathering', 'queued', 'voting', 'full', 'closed', 'failed'],
  closed: [],
  failed: [],
}

interface Waiting {
  unit: WriteUnit
  writes: number
  bytes: number
  done: () => void
  /** Called once, when the term and vote of the unit are synced before its entries are. */
  voted: (() => void) | undefined
  /** Its snapshot is installed, and only its entries still wait for free space. */
  installed?: true
}

interface OwnSnapshot {
  snapshot: Snapshot
  done: (taken: boolean) => void
}

/**
 * Group commit for one group: all queued units become one batch, with one write and one sync. The next batch
 * accumulates meanwhile.
 *
 * A batch is written only after the previous one is synced, so its mark is at the end of the synced bytes. If the power
 * fails before its own sync, recovery truncates the whole batch, none of which was acknowledged.
 *
 * On a full disk, nothing of a batch is written: its units return to the front of the queue, and the whole queue is
 * retried. Meanwhile terms and votes may overtake the entries, in a separate batch that uses the reserve. That is safe:
 * the entries were not acknowledged, and the vote is written with the synced commit index, so the log below it does not
 * change.
 */
export class LogWriter {
  readonly #options: GroupLogOptions
  readonly #files: SegmentFiles
  /** Units that were written since the start. */
  units = 0
  #stage: Stage = {at: 'idle'}
  #queue: Waiting[] = []
  /** This node's own snapshots, whose files are durable: each begins a segment whose head names it. */
  #ownSnapshots: OwnSnapshot[] = []
  readonly #snapshots: SnapshotFiles
  /** Entries in the queue, and bytes of their payload. */
  #writes = 0
  #bytes = 0
  /** Entries that the last batch took. */
  #lastWrites = 0
  /** The file does not end with an idle mark. */
  #needsIdleMark = false
  /** The last batch held more than an election writes: a vote, and the empty entry of a new leader. */
  #endsWithData = false
  /** Resolves the promise of `close`. */
  #whenClosed: (() => void) | undefined
  /** The last value reported to `options.full`. */
  #reportedFull = false
  /** The newest HardState submitted, synced or not. */
  #newest: HardState
  /** The HardState that was synced ahead of older units, while one of them still waits. */
  #overtook: HardState | undefined

  constructor(options: GroupLogOptions, files: SegmentFiles, snapshots: SnapshotFiles) {
    this.#options = options
    this.#files = files
    this.#snapshots = snapshots
    this.#newest = files.synced.hardState
  }

  /** Entries that wait for the next batch. */
  get waiting(): number {
    return this.#writes
  }

  /** A full batch is queued, so clients have to wait. */
  get backpressured(): boolean {
    const {bytesMax, writesMax} = this.#options.turns.profile
    return this.#writes >= writesMax || this.#bytes >= bytesMax
  }

  append(unit: WriteUnit, voted?: () => void): Promise<void> {
    return new Promise(done => {
      const {entries} = unit
      let bytes = 0
      for (const {data} of entries) bytes += data.length
      this.#queue.push({unit, writes: entries.length, bytes, done, voted})
      this.#writes += entries.length
      this.#bytes += bytes
      const stage = this.#stage
      if (stage.at === 'idle') this.#next()
      else if (stage.at === 'gathering' && !this.#mayGather(unit)) this.#queueForTurn()
      else if (stage.at === 'full' && voted) void this.#writeVotes(stage.until)
    })
  }

  /**
   * Starts a segment whose head names this node's own durable snapshot, which drops the covered entries from the log.
   * Resolves to false if the log already starts after it, or the disk is full.
   */
  startAfter(snapshot: Snapshot): Promise<boolean> {
    return new Promise(done => {
      this.#ownSnapshots.push({snapshot, done})
      const {at} = this.#stage
      if (at === 'idle' || at === 'gathering') this.#next()
    })
  }

  /**
   * Resolves when the queue is synced and an idle mark ends the file. It does not wait on a full disk, since queued
   * units were never acknowledged.
   */
  close(): Promise<void> {
    return new Promise(resolve => {
      this.#whenClosed = resolve
      const {at} = this.#stage
      if (at === 'closed') resolve()
      else if (at === 'full') this.#endClosed()
      else if (at === 'idle' || at === 'gathering') this.#next()
    })
  }

  #enter(next: Stage): void {
    const stage = this.#stage
    invariant(FOLLOWING[stage.at].includes(next.at), 'the stages of a WAL writer follow one another as they may', {
      from: stage.at,
      to: next.at,
    })
    if ('until' in stage && !('until' in next && next.until === stage.until)) stage.until?.cancel()
    this.#stage = next
  }

  get #hasEnded(): boolean {
    return this.#stage.at === 'closed' || this.#stage.at === 'failed'
  }

  #endClosed(): void {
    this.#enter({at: 'closed'})
    this.#whenClosed?.()
  }

  /** Chooses the next stage when no write is in flight. */
  #next(): void {
    if (this.#ownSnapshots.length > 0 || this.#queue.some(mustWrite)) {
      this.#gather()
      return
    }
    // Only commit indexes are queued. They are written with the next batch, and need not be awaited.
    for (const {done} of this.#takeBatch()) done()
    const isMarked = !this.#needsIdleMark && this.#newest === this.#files.synced.hardState
    if (this.#whenClosed && isMarked) this.#endClosed()
    else if (this.#whenClosed) this.#queueForTurn()
    else if (isMarked) this.#enter({at: 'idle'})
    else this.#enter({at: 'idle', until: this.#options.clock.after(this.#idleMs, () => this.#queueForTurn())})
  }

  get #idleMs(): number {
    return !this.#endsWithData && this.#options.electionsWait?.() ? IDLE_MS_IN_ELECTIONS : IDLE_MS
  }

  /**
   * While other logs keep the disk busy, a queue shorter than the last batch waits for more, because the clients
   * acknowledged by that batch may be about to write again. Only entries are delayed in this way.
   */
  #gather(): void {
    const {clock, turns} = this.#options
    const atOnce = turns.running === 0 || this.#whenClosed || this.#ownSnapshots.length > 0
    if (atOnce || !this.#queue.every(w => this.#mayGather(w.unit))) this.#queueForTurn()
    else this.#enter({at: 'gathering', until: turns.gather(clock, () => this.#queueForTurn())})
  }

  #mayGather({hardState, snapshot}: WriteUnit): boolean {
    const {term, vote} = this.#newest
    const votes = hardState !== undefined && (hardState.term !== term || hardState.vote !== vote)
    return this.#writes < this.#lastWrites && !this.backpressured && !snapshot && !votes
  }

  #queueForTurn(): void {
    this.#enter({at: 'queued'})
    this.#options.turns.take(() => this.#useTurn())
  }

  #useTurn(): void {
    this.#enter({at: 'writing'})
    const own = this.#ownSnapshots.shift()
    if (own) {
      void this.#run(() => this.#startAfter(own))
      return
    }
    const batch = this.#takeBatch()
    if (batch.some(mustWrite)) void this.#run(() => this.#write(batch), batch)
    else {
      for (const {done} of batch) done()
      void this.#run(() => this.#writeIdleMark())
    }
  }

  /** Runs the work of this turn, then releases the turn. On a full disk, `batch` returns to the front of the queue. */
  async #run(work: () => Promise<void>, batch: readonly Waiting[] = []): Promise<void> {
    const {turns} = this.#options
    try {
      await work()
    } catch (error) {
      turns.release()
      if (this.#files.hasFailed) this.#enter({at: 'failed'})
      if (this.#hasEnded) return
      invariant(isDiskFull(error), 'all but a full disk ends the node', {error: String(error)})
      this.#queue = [...batch, ...this.#queue]
      for (const {bytes, writes} of batch) {
        this.#writes += writes
        this.#bytes += bytes
      }
      this.#waitForSpace()
      return
    }
    this.#reportFull(false)
    turns.release()
    this.#next()
  }

  #waitForSpace(): void {
    this.#reportFull(true)
    if (this.#whenClosed) {
      this.#endClosed()
      return
    }
    const until = this.#options.clock.after(FULL_RETRY_MS, () => this.#retry())
    this.#enter({at: 'full', until})
    if (this.#queue.some(w => w.voted)) void this.#writeVotes(until)
  }

  #retry(): void {
    if (this.#stage.at === 'voting') this.#enter({at: 'voting', until: undefined})
    else this.#next()
  }

  /** The disk is full and a vote response is waiting, so term and vote bypass the queue. */
  async #writeVotes(until: Cancellable): Promise<void> {
    this.#enter({at: 'voting', until})
    for (let voting = this.#queue.filter(w => w.voted); voting.length > 0; voting = this.#queue.filter(w => w.voted)) {
      const {hardState: synced} = this.#files.synced
      const newest = this.#queue.findLast(w => w.unit.hardState)?.unit.hardState ?? synced
      const ahead = notBelow({...newest, commit: synced.commit}, synced)
      if (ahead.term !== synced.term || ahead.vote !== synced.vote) {
        try {
          await this.#files.append({entries: [], hardState: ahead}, true)
        } catch {
          break
        }
        this.#overtook = ahead
        this.#newest = notBelow(this.#newest, ahead)
      }
      for (const w of voting) {
        w.voted?.()
        w.voted = undefined
      }
    }
    const stage = this.#stage
    if (stage.at !== 'voting') return
    if (this.#files.hasFailed) this.#enter({at: 'failed'})
    else if (this.#whenClosed) this.#endClosed()
    else if (stage.until) this.#enter({at: 'full', until: stage.until})
    else this.#next()
  }

  /**
   * Takes from the queue what one batch may hold. A unit with a snapshot is alone in its batch, because it begins a
   * segment.
   */
  #takeBatch(): Waiting[] {
    const {bytesMax, writesMax} = this.#options.turns.profile
    let taken = 0
    let writes = 0
    let bytes = 0
    for (const waiting of this.#queue) {
      const alone = waiting.unit.snapshot !== undefined || this.#queue[0].unit.snapshot !== undefined
      const fits = !alone && writes + waiting.writes <= writesMax && bytes + waiting.bytes <= bytesMax
      if (taken > 0 && !fits) break
      taken++
      writes += waiting.writes
      bytes += waiting.bytes
      const {hardState} = waiting.unit
      if (hardState) this.#newest = this.#overtook ? notBelow(hardState, this.#overtook) : hardState
    }
    this.#writes -= writes
    this.#bytes -= bytes
    if (writes > 0) this.#lastWrites = writes
    return this.#queue.splice(0, taken)
  }

  async #writeIdleMark(): Promise<void> {
    await this.#files.append({entries: [], hardState: this.#newest})
    this.#needsIdleMark = false
  }

  async #startAfter({snapshot, done}: OwnSnapshot): Promise<void> {
    const {confState, index, term} = snapshot.metadata
    const {marker, hardState} = this.#files.synced
    const taken = index > marker.index
    if (taken) {
      const synced = this.#files.syncedIndex
      invariant(index <= synced, 'a snapshot holds what is synced here', {index, synced})
      const commit = Math.max(hardState.commit, index)
      const head = {hardState: {...hardState, commit}, confState, marker: {index, term}}
      try {
        await this.#rotate({...head, installed: false})
      } catch (error) {
        if (!this.#hasEnded && !this.#files.hasFailed) done(false)
        throw error
      }
      this.#files.startAfter(head, false)
      if (this.#newest.commit < commit) this.#newest = {...this.#newest, commit}
    }
    done(taken)
  }

  /**
   * A leader's snapshot replaces the whole log. First its file is written, then a segment whose head names it and has
   * the term and vote that came with it.
   */
  async #install(snapshot: Snapshot): Promise<void> {
    const {confState, index, term} = snapshot.metadata
    await this.#files.refillReserve()
    try {
      await this.#snapshots.store(snapshot)
    } catch (error) {
      throw this.#files.failed(error, this.#snapshots.pathOf(snapshot.metadata))
    }
    const head = {hardState: {...this.#newest, commit: index}, confState, marker: {index, term}}
    const installed = this.#options.parts.installDropsTail()
    await this.#rotate({...head, installed})
    this.#files.startAfter(head, installed || index >= this.#files.syncedIndex)
  }

  async #rotate(head: NewHead): Promise<void> {
    const next = await this.#files.createNext(head)
    await this.#seal()
    this.#files.switchTo(next)
  }

  /**
   * The segment already has a successor and accepts nothing else, not even a vote. If even the reserve has no space for
   * the seal, all writes wait here.
   */
  async #seal(): Promise<void> {
    for (;;)
      try {
        await this.#files.seal()
        return
      } catch (error) {
        if (this.#files.hasFailed) throw error
        if (this.#whenClosed) {
          this.#endClosed()
          throw error
        }
        this.#reportFull(true)
        const {clock, turns} = this.#options
        turns.release()
        await pause(clock, FULL_RETRY_MS)
        await new Promise<void>(resolve => turns.take(resolve))
      }
  }

  async #write(batch: readonly Waiting[]): Promise<void> {
    const [{installed, unit}] = batch
    if (unit.snapshot && !installed) {
      await this.#install(unit.snapshot)
      batch[0].installed = true
      if (unit.entries.length === 0 && this.#newest.commit === this.#files.synced.hardState.commit) {
        this.#files.noteHardState(this.#newest)
        this.#needsIdleMark = true
        this.#respond(batch)
        return
      }
    } else if (this.#files.isFinished) {
      const {synced} = this.#files
      const hardState = this.#options.parts.headHardState(synced.hardState, this.#newest)
      await this.#rotate({...synced, hardState, installed: false})
    }
    const entries: Entry[] = []
    for (const {unit} of batch) {
      const first = unit.entries[0]
      // A later unit of the same batch may overwrite what an earlier one appended.
      if (first && entries.length > 0 && first.index <= entries[entries.length - 1].index)
        entries.length = Math.max(0, first.index - entries[0].index)
      for (const entry of unit.entries) entries.push(entry)
    }
    const hardState = this.#newest
    const changed = hardState !== this.#files.synced.hardState
    for (const piece of this.#options.parts.batches({entries, hardState: changed ? hardState : undefined}))
      await this.#files.append(piece)
    this.#files.noteHardState(hardState)
    this.units += batch.length
    this.#endsWithData = entries.some(entry => entry.data.length > 0)
    this.#needsIdleMark = true
    this.#respond(batch)
  }

  #respond(batch: readonly Waiting[]): void {
    if (this.#queue.length === 0) this.#overtook = undefined
    for (const {done} of batch) done()
  }

  #reportFull(full: boolean): void {
    if (full === this.#reportedFull) return
    this.#reportedFull = full
    this.#options.full(full)
  }
}

/**
 * `state`, with the term and vote of `floor` if those are newer, and the higher commit index, so that the synced state
 * never regresses.
 */
function notBelow(state: HardState, floor: HardState): HardState {
  const votedLater = floor.term > state.term || (floor.term === state.term && state.vote === 0 && floor.vote !== 0)
  const commit = Math.max(state.commit, floor.commit)
  if (votedLater) return {term: floor.term, vote: floor.vote, commit}
  return commit === state.commit ? state : {...state, commit}
}

const mustWrite = ({unit}: Waiting): boolean => unit.entries.length > 0 || unit.mustSync
