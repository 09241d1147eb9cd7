// Records what each write changes on the disks of a Raft group. docs/internals/suites.md has the method.
import {rmSync} from 'node:fs'
import {join} from 'node:path'
import {setImmediate} from 'node:timers/promises'
import type {CallStack} from '../../../base/contracts/source-lines.ts'
import {realMs} from '../../../base/io/node/real-time.ts'
import type {Evidence} from '../../../checks/evidence.ts'
import type {LogRecording, LogWrite} from '../../../checks/raft/recording.ts'
import {monotonicMs} from '../../../disk/tracer/records.ts'
import {EntryContents} from './entry-contents.ts'
import {RecordedReplica, type ReplicaOptions, type TracedNode, type TracedOperation} from './recorded-replica.ts'

/** A recording begins with the entries of so many terms. Older ones have long been committed. */
const FIRST_RUNS_MAX = 8
/** The lab's clients and timers get a turn this often. */
const TURN_MS = 20

export interface RecorderOptions extends ReplicaOptions {
  voters: readonly TracedNode[]
  /** A folder for the copies of their directories. It is removed at the end. */
  dir: string
  evidence: Evidence
  now(): number
  signal: AbortSignal
}

type Period = Omit<LogRecording, 'group' | 'fromMs' | 'unreadMs'>
type OfReplica = TracedOperation & {replica: RecordedReplica}

export class WriteRecorder {
  readonly #options: RecorderOptions
  readonly #replicas: RecordedReplica[]
  /** It lacks the nodes that could not be followed. */
  #first: LogRecording['first'] = []
  #fromMs = 0

  constructor(options: RecorderOptions) {
    const {dir, voters} = options
    this.#options = options
    this.#replicas = voters.map(voter => new RecordedReplica(voter, join(dir, `n${voter.node}`), options))
  }

  /** Begins a recording, while no fault is in force. */
  begin(): void {
    this.#first = this.#replicas.flatMap(replica => {
      const state = replica.begin()
      return state ? {...state, node: replica.node, runs: state.runs.slice(-FIRST_RUNS_MAX)} : []
    })
    this.#fromMs = this.#options.now()
  }

  /** Adds the recording to the evidence. It ends early if reading its writes takes more real time than `withinMs`. */
  async end(withinMs: number): Promise<void> {
    const {evidence, group, now} = this.#options
    const [fromMs, endMs] = [this.#fromMs, now()]
    const read = this.#first.length === this.#replicas.length ? await this.#read(endMs, withinMs) : undefined
    if (!read || this.#replicas.some(({mirror}) => mirror.isTraceFull)) this.#stopFollowing()
    const period = read ?? emptyPeriod(fromMs)
    evidence.recordings.push({group, fromMs, ...period, unreadMs: endMs - period.toMs})
  }

  /** Adds only the duration of the recording to the evidence. */
  endUnread(): void {
    const {evidence, group, now} = this.#options
    const fromMs = this.#fromMs
    evidence.recordings.push({group, fromMs, ...emptyPeriod(fromMs), unreadMs: now() - fromMs, isDiscarded: true})
  }

  stackOf(id: string): CallStack | undefined {
    return this.#replicas.map(({stacks}) => stacks.get(id)).find(Boolean)
  }

  close(): void {
    this.#stopFollowing()
    rmSync(this.#options.dir, {recursive: true, force: true})
  }

  /** Undefined if the operations do not account for the nodes' disks. */
  async #read(endMs: number, withinMs: number): Promise<Period | undefined> {
    const {evidence, readsEveryWrite} = this.#options
    for (const replica of this.#replicas) replica.readNode()
    const contents = new EntryContents()
    const untilMs = readsEveryWrite ? Infinity : realMs() + withinMs
    const {isApplied, unreadFromMs, writes} = await this.#replay(this.#takeOperations(), contents, untilMs)
    if (!isApplied || !this.#replicas.every(replica => replica.hasFollowedNode())) return undefined
    const toMs = Math.max(this.#fromMs, Math.min(endMs, unreadFromMs))
    return {
      toMs,
      first: this.#first,
      writes,
      acknowledgements: contents.acknowledgementsIn(this.#fromMs, toMs, evidence),
    }
  }

  #stopFollowing(): void {
    for (const {mirror} of this.#replicas) mirror.end()
  }

  /** Those of all nodes, in the order of their times. */
  #takeOperations(): OfReplica[] {
    const offsetMs = this.#options.now() - monotonicMs()
    return this.#replicas
      .flatMap(replica => replica.takeOperations(offsetMs).map(traced => ({...traced, replica})))
      .sort((a, b) => a.atMs - b.atMs)
  }

  /** Applies all operations to the mirrors, and reads the state after each one until the time is over. */
  async #replay(
    operations: readonly OfReplica[],
    contents: EntryContents,
    untilMs: number,
  ): Promise<{isApplied: boolean; unreadFromMs: number; writes: LogWrite[]}> {
    const writes: LogWrite[] = []
    let unreadFromMs = Infinity
    let turnMs = realMs()
    for (const traced of operations) {
      const {atMs, operation, replica} = traced
      if (realMs() - turnMs > TURN_MS) {
        await setImmediate(undefined, {signal: this.#options.signal})
        turnMs = realMs()
      }
      if (!replica.mirror.apply(operation)) return {isApplied: false, unreadFromMs, writes}
      if (realMs() > untilMs) unreadFromMs = Math.min(unreadFromMs, atMs)
      const change = atMs < unreadFromMs ? replica.read(traced) : undefined
      if (!change) continue
      writes.push(change.write)
      for (const entry of change.newEntries) contents.add(entry, atMs)
    }
    return {isApplied: true, unreadFromMs, writes}
  }
}

function emptyPeriod(atMs: number): Period {
  return {toMs: atMs, first: [], writes: [], acknowledgements: []}
}
