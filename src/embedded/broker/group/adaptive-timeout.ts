import type {NodeId} from '../../../base/ids.ts'

/** When a timer is late by less than this, the machine is not busy. */
const STALL_MS = 40
/** How long a stall is remembered. */
const WINDOW_MS = 5_000
/** One or two pauses of a process do not make a busy machine: only a delay that was reached this often counts. */
const TIMES = 3
/** A leader is waited for until so many stalls in a row could explain its silence. */
const STALLS_COVERED = 3
/** The echo of a heartbeat may meet so many stalls: two at each of the two nodes. */
const STALLS_OF_AN_ECHO = 4
/** Even on a very busy machine, a dead leader has to be replaced. */
const FACTOR_MAX = 6
/** The quickest of so many answers counts: a stall delays one of them, a slow link all. */
const TRIPS = 8
/** After so many ticks without an answer a node is no longer counted on. */
const SILENT_TICKS = 50
/** A candidate waits as long as so many trips to a quorum and back. */
const TRIPS_COVERED = 1.5

/**
 * How much longer than usual a node waits for its leader, and a leader for its quorum. On a machine where processes
 * wait for a CPU, silence does not mean death, and leaders would be replaced for nothing again and again. Each node
 * measures how late its own timers fire, and tells the others in its heartbeats. Over slow links, candidates would
 * begin anew before any vote can have arrived (paper 5.6): so it also measures how long answers take. The factor only
 * delays campaigns: what voters promise, and how long a leader relies on that, stays the same.
 */
export class AdaptiveTimeout {
  readonly #tickMs: number
  readonly #electionMs: number
  #tickedMs: number
  #stalls: Array<{atMs: number; ms: number}> = []
  readonly #reported = new Map<NodeId, {atMs: number; ms: number}>()
  /** How long the last answers of each node took. */
  readonly #trips = new Map<NodeId, {atMs: number; ms: number[]}>()
  /** When the answers of a node were last found to be too slow for the usual timeout. */
  #slowAtMs = Number.NEGATIVE_INFINITY
  #nodes = 1

  constructor(times: {tickMs: number; electionMs: number}, nowMs: number) {
    this.#tickMs = times.tickMs
    this.#electionMs = times.electionMs
    this.#tickedMs = nowMs
  }

  /** To be called once per tick. */
  tick(nowMs: number): void {
    const ms = nowMs - this.#tickedMs - this.#tickMs
    this.#tickedMs = nowMs
    if (ms >= STALL_MS) this.#stalls.push({atMs: nowMs, ms})
    const since = nowMs - WINDOW_MS
    while (this.#stalls.length > 0 && this.#stalls[0].atMs < since) this.#stalls.shift()
    for (const [node, {atMs}] of this.#reported) if (atMs < since) this.#reported.delete(node)
    for (const [node, {atMs}] of this.#trips) if (atMs < nowMs - SILENT_TICKS * this.#tickMs) this.#trips.delete(node)
  }

  /** So many nodes there are, with this one. */
  nodes(count: number): void {
    this.#nodes = count
  }

  /** An answer of that node came so long after what it answers. */
  answered(node: NodeId, afterMs: number, nowMs: number): void {
    const ms = this.#trips.get(node)?.ms ?? []
    if (ms.push(afterMs) > TRIPS) ms.shift()
    this.#trips.set(node, {atMs: nowMs, ms})
    if (TRIPS_COVERED * Math.min(...ms) > this.#electionMs) this.#slowAtMs = nowMs
  }

  /** How long it takes until a quorum has answered, as far as others answer at all. */
  get #quorumMs(): number {
    const quickest = [...this.#trips.values()].map(({ms}) => Math.min(...ms)).sort((a, b) => a - b)
    const others = Math.floor(this.#nodes / 2)
    return quickest[Math.min(others, quickest.length) - 1] ?? 0
  }

  /** How late (ms) this node's timers fire again and again; 0: they are on time. */
  get lateMs(): number {
    if (this.#stalls.length < TIMES) return 0
    const longest = this.#stalls.map(stall => stall.ms).sort((a, b) => b - a)
    return Math.round(longest[TIMES - 1])
  }

  /** To be called with what another node says of its timers. */
  observe(node: NodeId, lateMs: number, nowMs: number): void {
    if (lateMs > 0) this.#reported.set(node, {atMs: nowMs, ms: lateMs})
    else this.#reported.delete(node)
  }

  /** How late the timers of the busiest node fire. */
  get #worstLateMs(): number {
    let lateMs = this.lateMs
    for (const {ms} of this.#reported.values()) lateMs = Math.max(lateMs, ms)
    return lateMs
  }

  /** How much later than usual a node's heartbeats may come before sleeping groups wake; 0 on a quiet machine. */
  get slackMs(): number {
    return Math.min(WINDOW_MS, STALLS_OF_AN_ECHO * this.#worstLateMs)
  }

  /** The factor for every wait for a leader or a quorum; 1 on a machine that is not busy, with quick links. */
  get factor(): number {
    const busy = Math.min(FACTOR_MAX, 1 + (STALLS_COVERED * this.#worstLateMs) / this.#electionMs)
    // Every tick asks, and links are seldom slow.
    if (this.#slowAtMs < this.#tickedMs - SILENT_TICKS * this.#tickMs) return busy
    return Math.max(busy, (TRIPS_COVERED * this.#quorumMs) / this.#electionMs)
  }
}
