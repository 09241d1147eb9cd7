import {performance} from 'node:perf_hooks'
import {setTimeout as pause} from 'node:timers/promises'
import {busyWords} from '../../base/units.ts'
import {TIMER_MS_MAX} from './clock.ts'
import {type CpuTime, cpuTimeOf, forgetThreads} from './cpu-time.ts'

/** How often (ms) the processes are checked. */
const LOOK_EVERY_MS = 100
/** Each call returns a later time than the one before, even while the clock waits to be caught up with. */
const STEP_MS = 0.0001
/** So many looks go on when nobody waits any more: the next wait often begins soon. */
const LINGERS = 10
/** A machine may withhold so many times a limit, and no more. */
export const WITHHELD_TIMES_MAX = 9

/**
 * A clock for limits. On a quiet machine it goes as every other clock. While the watched processes (this one, and all
 * that it has started) wait for a CPU it goes slower, at the speed at which they get on, so that a limit means the same
 * amount of work on every machine.
 *
 * Linux says for each thread how long it ran and how long it waited (`/proc/PID/task/TID/schedstat`); waiting for a
 * container's quota counts, too. On other systems only this process counts, by how late its own timer fires.
 */
export class GivenTime {
  readonly #wallMs: () => number
  readonly #cpuTime: (pid: number) => CpuTime | undefined
  readonly #roots = new Set([process.pid])
  readonly #seen = new Map<number, CpuTime>()
  #timer: NodeJS.Timeout | undefined
  #waits = 0
  #idleLooks = 0
  /** The last look: wall time, and what the clock showed. */
  #at: {wallMs: number; ms: number}
  /** How fast the clock goes until the next check: as fast as before the last one. */
  #pace = 1
  #shown: number
  #withheldMs = 0
  /** Waits whose limit was over on the wall while the machine had withheld a part of it. */
  #cutShort = 0

  constructor(o: {wallMs?: () => number; cpuTime?: (pid: number) => CpuTime | undefined} = {}) {
    this.#wallMs = o.wallMs ?? (() => performance.now())
    this.#cpuTime = o.cpuTime ?? cpuTimeOf
    const wallMs = this.#wallMs()
    this.#at = {wallMs, ms: wallMs}
    this.#shown = wallMs
  }

  /** Milliseconds. They begin at those of `performance.now()`, and each call returns more than the one before. */
  now(): number {
    const ms = this.#at.ms + (this.#wallMs() - this.#at.wallMs) * this.#pace
    this.#shown = Math.max(ms, this.#shown + STEP_MS)
    return this.#shown
  }

  /** For how long (ms) the watched processes have waited for a CPU so far. */
  get withheldMs(): number {
    return this.#withheldMs
  }

  /** A process that was not started from here and is waited for all the same, with all that it has started. */
  waitsFor(pid: number): void {
    this.#roots.add(pid)
  }

  /**
   * Watches the processes until what it returns is called. While nobody does, this clock goes as the one on the wall.
   */
  watch(): () => void {
    this.#waits++
    if (!this.#timer) {
      const wallMs = this.#wallMs()
      this.#at = {wallMs, ms: this.#at.ms + wallMs - this.#at.wallMs}
      this.#pace = 1
      this.#seen.clear()
      this.#sinceLook()
      this.#timer = setInterval(() => this.look(), LOOK_EVERY_MS)
      this.#timer.unref()
    }
    let isOver = false
    return () => {
      if (!isOver) this.#waits--
      isOver = true
    }
  }

  /** Calls `late` when so much time was given, unless what it returns is called before. */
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
      if (this.#wallMs() - this.#at.wallMs > LOOK_EVERY_MS) this.look()
      if (!isCounted && this.#withheldMs - withheldMs > ms / 5) this.#cutShort++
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

  /** Looks for a fact again and again; undefined when so much time was given and there is none. */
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
        // Whoever had no time to look does so once more when the time is over.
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

  /** Begins an account: what it returns says how busy the machine was, if a wait ran out since because of that. */
  account(): () => string | undefined {
    if (this.#timer) this.look()
    const begun = {wallMs: this.#wallMs(), withheldMs: this.#withheldMs, cutShort: this.#cutShort}
    return () => {
      if (this.#cutShort === begun.cutShort) return undefined
      if (this.#timer) this.look()
      return busyWords(this.#wallMs() - begun.wallMs, this.#withheldMs - begun.withheldMs)
    }
  }

  /** Asks the system what happened since the last look. */
  look(): void {
    const wallMs = this.#wallMs()
    const passedMs = wallMs - this.#at.wallMs
    if (passedMs <= 0) return
    const lateMs = Math.max(0, passedMs - LOOK_EVERY_MS)
    const {ranMs, waitedMs} = this.#sinceLook()
    // The processes mostly wait for each other's answers, so their times are added up, as far as they fit into the time
    // that passed.
    const fits = Math.min(1, passedMs / (ranMs + waitedMs || 1))
    const withheldMs = Math.max(lateMs, waitedMs * fits)
    this.#withheldMs += withheldMs
    this.#pace = 1 - withheldMs / passedMs
    this.#at = {wallMs, ms: this.#at.ms + passedMs - withheldMs}
    this.#idleLooks = this.#waits > 0 ? 0 : this.#idleLooks + 1
    if (this.#idleLooks > LINGERS) this.stop()
  }

  /** Looks at nobody any more. */
  stop(): void {
    clearInterval(this.#timer)
    forgetThreads()
    this.#timer = undefined
    this.#idleLooks = 0
    this.#pace = 1
  }

  #sinceLook(): CpuTime {
    const sum = {ranMs: 0, waitedMs: 0, children: []}
    const watched = new Set(this.#roots)
    // What is added on the way is visited too.
    for (const pid of watched) {
      const time = this.#cpuTime(pid)
      if (!time) continue
      for (const child of time.children) watched.add(child)
      // What it did before it was watched is not of this time.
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
export const given = new GivenTime()
