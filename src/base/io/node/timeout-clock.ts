import {performance} from 'node:perf_hooks'
import {setTimeout as pause} from 'node:timers/promises'
import {describeCpuShare} from '../../units.ts'
import {TIMER_MS_MAX} from './clock.ts'
import {type CpuTime, cpuTimeOf, forgetThreads} from './cpu-time.ts'

/** How often the processes are sampled. */
const SAMPLE_EVERY_MS = 100
/** Keeps `now` strictly increasing, even after the clock was corrected backwards. */
const STEP_MS = 0.0001
/** Sampling continues for this many intervals after the last wait, because the next one often starts soon. */
const IDLE_SAMPLES_MAX = 10
/** CPU starvation extends a timeout by at most this multiple of its length. */
export const WITHHELD_TIMES_MAX = 9

/**
 * A clock for timeouts that excludes CPU starvation. On an idle machine it runs at normal speed. While the watched
 * processes (this one and its descendants) wait for a CPU, it slows down with them, so that a timeout allows the same
 * amount of work on every machine.
 *
 * Linux reports each thread's run time and wait time (`/proc/PID/task/TID/schedstat`), which includes throttling by a
 * container's quota. On other systems only this process counts, measured by how late its timer fires.
 */
export class TimeoutClock {
  readonly #wallMs: () => number
  readonly #cpuTime: (pid: number) => CpuTime | undefined
  readonly #roots = new Set([process.pid])
  readonly #seen = new Map<number, CpuTime>()
  #timer: NodeJS.Timeout | undefined
  #waits = 0
  #idleSamples = 0
  /** The wall time and this clock's time at the last sample. */
  #at: {wallMs: number; ms: number}
  /** The clock's speed until the next sample, taken from the previous interval. */
  #pace = 1
  #shown: number
  #withheldMs = 0
  #ranMs = 0
  /** The number of waits that reached their limit in wall time after significant CPU starvation. */
  #starvedWaits = 0

  constructor(o: {wallMs?: () => number; cpuTime?: (pid: number) => CpuTime | undefined} = {}) {
    this.#wallMs = o.wallMs ?? (() => performance.now())
    this.#cpuTime = o.cpuTime ?? cpuTimeOf
    const wallMs = this.#wallMs()
    this.#at = {wallMs, ms: wallMs}
    this.#shown = wallMs
  }

  /** Strictly increasing milliseconds, starting from `performance.now()`. */
  now(): number {
    const ms = this.#at.ms + (this.#wallMs() - this.#at.wallMs) * this.#pace
    this.#shown = Math.max(ms, this.#shown + STEP_MS)
    return this.#shown
  }

  /** How long the watched processes have waited for a CPU so far. */
  get withheldMs(): number {
    return this.#withheldMs
  }

  /** The CPU time that the watched processes have used so far. */
  get ranMs(): number {
    return this.#ranMs
  }

  /** Also watches this process and its descendants, although it is not a child of ours. */
  waitsFor(pid: number): void {
    this.#roots.add(pid)
  }

  /** Samples the processes until the returned function is called. Without watchers, the clock runs at wall speed. */
  watch(): () => void {
    this.#waits++
    if (!this.#timer) {
      const wallMs = this.#wallMs()
      this.#at = {wallMs, ms: this.#at.ms + wallMs - this.#at.wallMs}
      this.#pace = 1
      this.#seen.clear()
      this.#sinceSample()
      this.#timer = setInterval(() => this.sample(), SAMPLE_EVERY_MS)
      this.#timer.unref()
    }
    let isOver = false
    return () => {
      if (!isOver) this.#waits--
      isOver = true
    }
  }

  /** Calls `late` after `ms` on this clock. Returns a function that cancels the timer. */
  after(ms: number, late: () => void): () => void {
    const unwatch = this.watch()
    const dueMs = this.now() + ms
    const lastMs = this.#wallMs() + ms * (1 + WITHHELD_TIMES_MAX)
    const withheldMs = this.#withheldMs
    let isCounted = false
    const end = (): void => {
      clearTimeout(timer)
      unwatch()
    }
    const due = (): void => {
      if (this.#wallMs() - this.#at.wallMs > SAMPLE_EVERY_MS) this.sample()
      if (!isCounted && this.#withheldMs - withheldMs > ms / 5) this.#starvedWaits++
      isCounted = true
      const leftMs = Math.min(dueMs - this.now(), lastMs - this.#wallMs())
      if (leftMs > 0) timer = setTimeout(due, Math.min(leftMs, TIMER_MS_MAX))
      else {
        end()
        late()
      }
    }
    let timer = setTimeout(due, Math.min(Math.max(0, ms), TIMER_MS_MAX))
    return end
  }

  /** Polls until `fact` returns a value; undefined on timeout. */
  async until<T>(
    fact: () => T | false | undefined | Promise<T | false | undefined>,
    o: {withinMs: number; everyMs: number},
  ): Promise<T | undefined> {
    let isOver = false
    const end = this.after(o.withinMs, () => {
      isOver = true
    })
    try {
      for (;;) {
        // Polls once more after the timeout, in case this process was starved.
        const isLast = isOver
        const found = await fact()
        if (found !== undefined && found !== false) return found
        if (isLast) return undefined
        await pause(o.everyMs)
      }
    } finally {
      end()
    }
  }

  /** Starts a measurement. The returned function describes the CPU starvation since then, if it affected a wait. */
  account(): () => string | undefined {
    if (this.#timer) this.sample()
    const begun = {wallMs: this.#wallMs(), withheldMs: this.#withheldMs, cutShort: this.#starvedWaits}
    return () => {
      if (this.#starvedWaits === begun.cutShort) return undefined
      if (this.#timer) this.sample()
      return describeCpuShare(this.#wallMs() - begun.wallMs, this.#withheldMs - begun.withheldMs)
    }
  }

  /** Samples the CPU times and adjusts the clock. */
  sample(): void {
    const wallMs = this.#wallMs()
    const passedMs = wallMs - this.#at.wallMs
    if (passedMs <= 0) return
    const lateMs = Math.max(0, passedMs - SAMPLE_EVERY_MS)
    const {ranMs, waitedMs} = this.#sinceSample()
    // The processes mostly wait for each other's responses, so their times are summed, capped at the elapsed time.
    const fits = Math.min(1, passedMs / (ranMs + waitedMs || 1))
    const withheldMs = Math.max(lateMs, waitedMs * fits)
    this.#withheldMs += withheldMs
    this.#ranMs += ranMs
    this.#pace = 1 - withheldMs / passedMs
    this.#at = {wallMs, ms: this.#at.ms + passedMs - withheldMs}
    this.#idleSamples = this.#waits > 0 ? 0 : this.#idleSamples + 1
    if (this.#idleSamples > IDLE_SAMPLES_MAX) this.stop()
  }

  /** Stops sampling. */
  stop(): void {
    clearInterval(this.#timer)
    forgetThreads()
    this.#timer = undefined
    this.#idleSamples = 0
    this.#pace = 1
  }

  #sinceSample(): CpuTime {
    const sum = {ranMs: 0, waitedMs: 0, children: []}
    const watched = new Set(this.#roots)
    // The loop also visits the children that it adds.
    for (const pid of watched) {
      const time = this.#cpuTime(pid)
      if (!time) continue
      for (const child of time.children) watched.add(child)
      // CPU time from before the first sample does not count.
      const before = this.#seen.get(pid) ?? time
      sum.ranMs += Math.max(0, time.ranMs - before.ranMs)
      sum.waitedMs += Math.max(0, time.waitedMs - before.waitedMs)
      this.#seen.set(pid, time)
    }
    for (const pid of this.#seen.keys()) if (!watched.has(pid)) this.#seen.delete(pid)
    return sum
  }
}

/** The clock of this process. */
export const timeoutClock = new TimeoutClock()
