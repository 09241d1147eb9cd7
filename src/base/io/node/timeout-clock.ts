import {setTimeout as pause} from 'node:timers/promises'
import {type CpuWaitSample, type CpuWaits, countedBetween} from '../../cpu-waits.ts'
import {describeCpuShare} from '../../units.ts'
import {TIMER_MS_MAX} from './clock.ts'
import {type CpuTime, cpuTimeOf, forgetThreads} from './cpu-time.ts'
import {holdRealTime, skippedMs} from './shared-clock.ts'

/** How often the processes are sampled. */
const SAMPLE_EVERY_MS = 100
/** While the clock skips, samples are at least so far apart in real time, or they would take most of it. */
const REAL_MS_MIN = 60
/** A sample of this age still counts as the current one. */
const FRESH_MS = 20
/** A process that records no run keeps at least this many samples, which is enough for its longest limit. */
const SAMPLES_KEPT = 20_000
/** Sampling continues for this many intervals after the last wait, because the next one often starts soon. */
const IDLE_SAMPLES_MAX = 10
/** The second half of a limit of this length passes in real time. Shorter ones often run out in a correct run. */
const CONFIRMED_MS_MIN = 10_000
/** A caller that polls such a limit does not say when it has finished, so each poll keeps real time only this long. */
const HOLD_MS = 3_000
/** CPU starvation extends a timeout by at most this multiple of its length. */
export const WITHHELD_TIMES_MAX = 9

/** The end of a limit. It moves while the watched processes wait for a CPU. */
export interface Timeout {
  readonly isOver: boolean
  /** Negative once it is over. */
  readonly leftMs: number
}

/**
 * Measures limits. A limit is extended by the time in which the watched processes (this one and its descendants) wait
 * for a CPU, so that it allows the same amount of work on every machine. It does not tell the time: whatever is
 * recorded or printed comes from `performance.now()`.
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
  readonly #samples: CpuWaitSample[] = []
  #keepsAllSamples = false
  #sampledAtMs = 0
  #tickedAtMs = 0
  #heldUntilMs = 0
  #skippedAtSampleMs = 0
  /** The share of the last interval's real time that was spent waiting. It is assumed to hold until the next sample. */
  #waitedShare = 0
  #withheldMs = 0
  #ranMs = 0
  #idleMs = 0
  /** The number of waits that reached their limit in wall time after significant CPU starvation. */
  #starvedWaits = 0

  constructor(o: {wallMs?: () => number; cpuTime?: (pid: number) => CpuTime | undefined} = {}) {
    this.#wallMs = o.wallMs ?? (() => performance.now())
    this.#cpuTime = o.cpuTime ?? cpuTimeOf
  }

  /** How much of a limit that began at `sinceMs` of `performance.now()` is used up. Never record or print it. */
  countedSince(sinceMs: number): number {
    const nowMs = this.#wallMs()
    const unsampledMs = Math.max(0, Math.min(nowMs - sinceMs, this.#realMsSinceSample(nowMs)))
    return countedBetween(this.#samples, sinceMs, nowMs) - unsampledMs * this.#waitedShare
  }

  /**
   * What is left of a limit that began at `sinceMs`; negative once it is over. No idle time is skipped in the second
   * half of a long limit, so that a failure is confirmed in real time (docs/internals/clock.md).
   */
  leftOf(limitMs: number, sinceMs: number): number {
    const leftMs = limitMs - this.countedSince(sinceMs)
    if (isConfirmed(limitMs) && leftMs > 0 && leftMs <= limitMs / 2) this.#holdRealTime(Math.min(leftMs, HOLD_MS))
    return leftMs
  }

  /** Starts a limit that the caller polls. */
  start(ms: number): Timeout {
    const beganMs = this.#wallMs()
    const leftMs = (): number => this.leftOf(ms, beganMs)
    return {
      get isOver(): boolean {
        return leftMs() <= 0
      },
      get leftMs(): number {
        return leftMs()
      },
    }
  }

  /** Watches until the process ends, and keeps every sample for the checks of a run. */
  record(): void {
    this.#keepsAllSamples = true
    this.watch()
  }

  /** The waits up to now. The list goes on growing. */
  cpuWaits(): CpuWaits {
    if (this.#timer && this.#realMsSinceSample() > FRESH_MS) this.sample()
    return this.#samples
  }

  /** How long the watched processes have waited for a CPU so far. */
  get withheldMs(): number {
    return this.#withheldMs
  }

  /** The CPU time that the watched processes have used so far. */
  get ranMs(): number {
    return this.#ranMs
  }

  /** The real time in which none of them has run or waited for a CPU. It is too low where several ran at once. */
  get idleMs(): number {
    return this.#idleMs
  }

  /** Also watches this process and its descendants, although it is not a child of ours. */
  waitsFor(pid: number): void {
    this.#roots.add(pid)
  }

  /** Samples the processes until the returned function is called. Without watchers, no limit is extended. */
  watch(): () => void {
    this.#waits++
    if (!this.#timer) {
      this.#addSample(this.#wallMs())
      this.#seen.clear()
      this.#sinceSample()
      this.#timer = setInterval(() => this.#tick(), SAMPLE_EVERY_MS)
      this.#timer.unref()
    }
    let isOver = false
    return () => {
      if (!isOver) this.#waits--
      isOver = true
    }
  }

  /** Calls `late` after `ms`, and the waits for a CPU. Returns a function that cancels the timer. */
  after(ms: number, late: () => void): () => void {
    const unwatch = this.watch()
    const timeout = this.start(ms)
    const endMs = this.#wallMs() + ms
    const lastMs = endMs + ms * WITHHELD_TIMES_MAX
    const withheldMs = this.#withheldMs
    let isCounted = false
    const end = (): void => {
      clearTimeout(timer)
      unwatch()
    }
    const due = (): void => {
      if (this.#realMsSinceSample() > SAMPLE_EVERY_MS) this.sample()
      const hasPassed = this.#wallMs() >= endMs - 1
      if (hasPassed && !isCounted && this.#withheldMs - withheldMs > ms / 5) this.#starvedWaits++
      isCounted ||= hasPassed
      const leftMs = Math.min(timeout.leftMs, lastMs - this.#wallMs())
      if (leftMs > 0) timer = setTimeout(due, untilNextPoll(ms, leftMs))
      else {
        end()
        late()
      }
    }
    let timer = setTimeout(due, untilNextPoll(ms, Math.max(0, ms)))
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

  /** Says that the machine was busy, if the processes have waited for a CPU for much of the time since `sinceMs`. */
  describeBusySince(sinceMs: number, enoughPercent?: number): string | undefined {
    const tookMs = this.#wallMs() - sinceMs
    return describeCpuShare(tookMs, tookMs - this.countedSince(sinceMs), enoughPercent)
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

  /** Samples the CPU times. */
  sample(): void {
    const wallMs = this.#wallMs()
    const passedMs = wallMs - this.#sampledAtMs
    if (passedMs <= 0) return
    const lateMs = Math.max(0, wallMs - this.#tickedAtMs - SAMPLE_EVERY_MS)
    const {ranMs, waitedMs} = this.#sinceSample()
    // The processes mostly wait for each other's responses, so their times are summed, capped at the elapsed time.
    const realMs = this.#realMsSinceSample(wallMs)
    const fits = Math.min(1, realMs / (ranMs + waitedMs || 1))
    const withheldMs = Math.max(lateMs, waitedMs * fits)
    this.#withheldMs += withheldMs
    this.#ranMs += ranMs
    this.#idleMs += Math.max(0, realMs - ranMs - withheldMs)
    this.#waitedShare = Math.min(1, withheldMs / (realMs || 1))
    this.#addSample(wallMs)
    this.#idleSamples = this.#waits > 0 ? 0 : this.#idleSamples + 1
    if (this.#idleSamples > IDLE_SAMPLES_MAX) this.stop()
  }

  /** Stops sampling. */
  stop(): void {
    clearInterval(this.#timer)
    forgetThreads()
    this.#timer = undefined
    this.#idleSamples = 0
    this.#waitedShare = 0
  }

  #holdRealTime(ms: number): void {
    if (skippedMs() === 0 || this.#heldUntilMs >= this.#wallMs() + Math.min(ms, (2 * HOLD_MS) / 3) - 1) return
    this.#heldUntilMs = this.#wallMs() + ms
    setTimeout(holdRealTime(), ms).unref()
  }

  #tick(): void {
    if (this.#realMsSinceSample() >= REAL_MS_MIN) this.sample()
    else this.#tickedAtMs = this.#wallMs()
  }

  #realMsSinceSample(nowMs = this.#wallMs()): number {
    return nowMs - this.#sampledAtMs - (skippedMs() - this.#skippedAtSampleMs)
  }

  #addSample(atMs: number): void {
    this.#sampledAtMs = atMs
    this.#tickedAtMs = atMs
    this.#skippedAtSampleMs = skippedMs()
    this.#samples.push([atMs, this.#withheldMs])
    if (!this.#keepsAllSamples && this.#samples.length > 2 * SAMPLES_KEPT) this.#samples.splice(0, SAMPLES_KEPT)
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

function isConfirmed(limitMs: number): boolean {
  return limitMs >= CONFIRMED_MS_MIN && Number.isFinite(limitMs)
}

/** A long limit is polled from its middle on, so that it keeps real time. */
function untilNextPoll(limitMs: number, leftMs: number): number {
  const untilMiddleMs = leftMs - limitMs / 2
  const longPollMs = untilMiddleMs > 0 ? untilMiddleMs : HOLD_MS / 3
  return Math.min(leftMs, isConfirmed(limitMs) ? longPollMs : Infinity, TIMER_MS_MAX)
}

/** Measures the limits of this process. */
export const timeoutClock = new TimeoutClock()
