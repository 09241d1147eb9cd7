// Runs the test server's Raft on fake timers, with random delays, partitions and kills, and records its writes.
import {vi} from 'vitest'
import {SeededRandom} from '../../../src/base/random.ts'
import {Batches} from '../../servers/raft-server/batches.mjs'
import {Raft} from '../../servers/raft-server/raft.mjs'
import {RecordedCluster} from './recorded-cluster.ts'

const RUN_MS = 6_000
const STEP_MS = 10

export interface Simulation {
  seed: number
  nodes: number
  /** Absent: each change is written at once. */
  order?: string
  mistake?: string
}

type Entry = {term: number; key?: string}
type Change = {term?: number; vote?: number | null; after?: number; entries?: Entry[]}

/** What the server's `Storage` holds, without files. */
class State {
  term = 1
  vote: number | null = 1
  entries: Entry[] = [{term: 0}, {term: 1}, {term: 1}]
  readonly snapshotIndex = 0

  get lastIndex(): number {
    return this.entries.length - 1
  }

  get lastTerm(): number {
    return this.entries[this.lastIndex].term
  }

  apply({after = 0, entries, term, vote}: Change): void {
    this.entries = entries ? [...this.entries.slice(0, after + 1), ...entries] : this.entries
    if (term !== undefined) Object.assign(this, {term, vote})
  }
}

/** One process of a node. Once it is killed, it neither writes nor sends. */
class Process extends State {
  isAlive = true
  readonly batches: Batches<Change>

  constructor(disk: State, order: string | undefined, write: (change: Change) => void) {
    super()
    Object.assign(this, disk)
    this.batches = new Batches(order, (change: Change) => this.isAlive && write(change))
  }

  setTermAndVote(term: number, vote: number | null): void {
    this.#store({term, vote})
  }

  append(after: number, entries: Entry[]): void {
    this.#store({after, entries})
  }

  readSnapshot(): [] {
    return []
  }

  whenStored(output: () => void): void {
    this.batches.whenStored(() => this.isAlive && output())
  }

  #store(change: Change): void {
    this.apply(change)
    this.batches.add(change)
  }
}

/** It replaces the timers and `Math.random` for the rest of the test. */
export function simulate({mistake, nodes, order, seed}: Simulation): RecordedCluster {
  const random = new SeededRandom(seed)
  const chance = (one: number): boolean => random.below(one) === 0
  vi.useFakeTimers({toFake: ['setTimeout', 'clearTimeout']}).clearAllTimers()
  vi.spyOn(Math, 'random')
    .mockClear()
    .mockImplementation(() => random.below(1_000) / 1_000)
  const recorded = new RecordedCluster(nodes)
  const ids = recorded.recording.first.map(({node}) => node)
  const anyNode = (): number => ids[random.below(nodes)]
  const running = new Map<number, {process: Process; raft: Raft; incarnation: string}>()
  const delaysMs = new Map<string, number>()

  function transmit(from: number, to: number, message: object): void {
    const delayMs = delaysMs.get(`${from} ${to}`) ?? 0
    const receive = (): void => running.get(to)?.raft.receive(message)
    if (delayMs < Infinity) setTimeout(receive, 1 + random.below(5 + delayMs))
  }

  function start(id: number, disk: State): void {
    let isAfterStart = running.has(id) || undefined
    const process = new Process(disk, order, change => {
      disk.apply(change)
      const log = disk.entries.slice(1).map(({term}) => term)
      recorded.writes(id, {term: disk.term, vote: disk.vote ?? 0, log}, {isAfterStart})
      isAfterStart = undefined
      if (!chance(40)) return
      process.isAlive = false
      setTimeout(() => start(id, disk), random.below(100))
    })
    const send = (to: number, message: object): void => process.whenStored(() => transmit(id, to, message))
    const peers = ids.filter(other => other !== id)
    const raft = new Raft({id, peers, storage: process, send, entriesPerMessage: 1 + random.below(4), mistake})
    running.set(id, {process, raft, incarnation: String(recorded.nowMs)})
  }

  /** The report comes from the node's memory, which may be ahead of its disk. */
  function poll(id: number): void {
    const {incarnation, process, raft} = running.get(id) ?? {}
    if (!process?.isAlive || !raft) return
    const {term, vote} = process
    recorded.reportsState(id, raft.role, raft.commit, {incarnation, term, vote: vote ?? 0})
    const index = process.lastIndex + 1
    const acknowledge = (): unknown => recorded.acknowledges(id, index, term)
    if (chance(3)) raft.put('k', '', (outcome: string) => outcome === 'ok' && process.whenStored(acknowledge))
  }

  function changeLinks(): void {
    const node = anyNode()
    const delayMs = [0, 0, 0, 60, 200, Infinity][random.below(6)]
    if (chance(4)) delaysMs.clear()
    for (const other of chance(2) ? ids : [anyNode()])
      for (const link of [`${node} ${other}`, `${other} ${node}`]) if (!chance(4)) delaysMs.set(link, delayMs)
  }

  for (const id of ids) start(id, new State())
  for (let atMs = 0; atMs < RUN_MS; atMs += STEP_MS) {
    vi.advanceTimersByTime(STEP_MS)
    poll(anyNode())
    if (chance(5)) changeLinks()
  }
  // The recording ends within the faults, as one does whose time for reading is over.
  Object.assign(recorded.recording, {toMs: recorded.nowMs, unreadMs: 1})
  return recorded
}
