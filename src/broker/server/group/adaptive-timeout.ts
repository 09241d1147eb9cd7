import type {NodeId} from '../../../base/ids.ts'

/** A timer that is late by less than this is not a stall. */
const STALL_MS = 40
/** How long a stall is remembered. */
const WINDOW_MS = 5_000
/** One or two pauses do not mean a busy machine: only a delay that occurred this often counts. */
const TIMES = 3
/** The election timeout covers this many consecutive stalls. */
const STALLS_COVERED = 3
/** A heartbeat's round trip may hit this many stalls: two on each node. */
const STALLS_OF_AN_ECHO = 4
/** Even on a very busy machine, a dead leader has to be replaced. */
const FACTOR_MAX = 6
/** The fastest of this many round trips counts: a stall delays one of them, a slow link all. */
const TRIPS = 8
/** A node that has not responded for this many ticks is ignored. */
const SILENT_TICKS = 50
/** The election timeout covers this many round trips to a quorum. */
const TRIPS_COVERED = 1.5

/**
 * Stretches the election timeout and the check-quorum interval. When processes wait for a CPU, a silent leader may be
 * alive, and would be replaced needlessly over and over. Each node therefore measures how late its timers fire, and
 * reports that in its heartbeats. It also measures round trips, because over slow links candidates would time out
 * before any vote arrives (paper 5.6). The factor only delays campaigns: the voters' promises and the leader's lease
 * are unchanged.
 */
export class AdaptiveTimeout {
  readonly #tickMs: number
  readonly #electionMs: number
  #tickedMs: number
  #stalls: Array<{atMs: number; ms: number}> = []
  readonly #reported = new Map<NodeId, {atMs: number; ms: number}>()
  /** The recent round-trip times of each node. */
  readonly #trips = new Map<NodeId, {atMs: number; ms: number[]}>()
  /** When a round trip was last too slow for the normal timeout. */
  #slowAtMs = Number.NEGATIVE_INFINITY
  #nodes = 1

  constructor(times: {tickMs: number; electionMs: number}, nowMs: number) {
    this.#tickMs = times.tickMs
    this.#electionMs = times.electionMs
    this.#tickedMs = nowMs
  }

  /** Call once per tick. */
  tick(nowMs: number): void {
    const ms = nowMs - this.#tickedMs - this.#tickMs
    this.#tickedMs = nowMs
    if (ms >= STALL_MS) this.#stalls.push({atMs: nowMs, ms})
    const since = nowMs - WINDOW_MS
    while (this.#stalls.length > 0 && this.#stalls[0].atMs < since) this.#stalls.shift()
    for (const [node, {atMs}] of this.#reported) if (atMs < since) this.#reported.delete(node)
    for (const [node, {atMs}] of this.#trips) if (atMs < nowMs - SILENT_TICKS * this.#tickMs) this.#trips.delete(node)
  }

  /** Sets the number of nodes, including this one. */
  nodes(count: number): void {
    this.#nodes = count
  }

  /** Records a round-trip time to that node. */
  recordRoundTrip(node: NodeId, afterMs: number, nowMs: number): void {
    const ms = this.#trips.get(node)?.ms ?? []
    if (ms.push(afterMs) > TRIPS) ms.shift()
    this.#trips.set(node, {atMs: nowMs, ms})
    if (TRIPS_COVERED * Math.min(...ms) > this.#electionMs) this.#slowAtMs = nowMs
  }

  /** The round-trip time to a quorum, among the nodes that respond. */
  get #quorumMs(): number {
    const quickest = [...this.#trips.values()].map(({ms}) => Math.min(...ms)).sort((a, b) => a - b)
    const others = Math.floor(this.#nodes / 2)
    return quickest[Math.min(others, quickest.length) - 1] ?? 0
  }

  /** The recurring delay of this node's timers; 0 if they are on time. */
  get lateMs(): number {
    if (this.#stalls.length < TIMES) return 0
    const longest = this.#stalls.map(stall => stall.ms).sort((a, b) => b - a)
    return Math.round(longest[TIMES - 1])
  }

  /** Records the timer delay that another node reports. */
  observe(node: NodeId, lateMs: number, nowMs: number): void {
    if (lateMs > 0) this.#reported.set(node, {atMs: nowMs, ms: lateMs})
    else this.#reported.delete(node)
  }

  /** The timer delay of the busiest node. */
  get #worstLateMs(): number {
    let lateMs = this.lateMs
    for (const {ms} of this.#reported.values()) lateMs = Math.max(lateMs, ms)
    return lateMs
  }

  /** The extra heartbeat delay that sleeping groups tolerate; 0 on an idle machine. */
  get slackMs(): number {
    return Math.min(WINDOW_MS, STALLS_OF_AN_ECHO * this.#worstLateMs)
  }

  /** The timeout multiplier; 1 on an idle machine with fast links. */
  get factor(): number {
    const busy = Math.min(FACTOR_MAX, 1 + (STALLS_COVERED * this.#worstLateMs) / this.#electionMs)
    // Fast path: this runs on every tick, and links are rarely slow.
    if (this.#slowAtMs < this.#tickedMs - SILENT_TICKS * this.#tickMs) return busy
    return Math.max(busy, (TRIPS_COVERED * this.#quorumMs) / this.#electionMs)
  }
}
