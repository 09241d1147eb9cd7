/** A time on the lab's clock, and the wall-clock time at that moment, both in ms. */
export type ClockPoint = readonly [ms: number, wallMs: number]

/** The largest permitted error of an interpolated wall-clock time. */
const ACCURATE_MS = 20

/**
 * Maps the lab's clock to the wall clock. The lab's clock runs slower while the run waits for a CPU. The mapping is
 * linear between points.
 */
export class ClockTrack {
  readonly points: ClockPoint[] = []
  #last: ClockPoint | undefined

  /** Adds the current reading of both clocks. */
  at(now: ClockPoint): void {
    const first = this.points.at(-1)
    if (!first) this.points.push(now)
    else if (this.#last && Math.abs(between(first, now, this.#last[0]) - this.#last[1]) > ACCURATE_MS)
      this.points.push(this.#last)
    this.#last = now
  }

  /** Keeps the last reading as a point. */
  mark(): void {
    if (this.#last && this.#last !== this.points.at(-1)) this.points.push(this.#last)
  }
}

/** The wall-clock time for a time on the lab's clock. Outside the points, both clocks run at the same rate. */
export function wallAt(points: readonly ClockPoint[], ms: number): number {
  let low = 0
  let high = points.length - 1
  while (low < high) {
    const middle = (low + high + 1) >> 1
    if (points[middle][0] <= ms) low = middle
    else high = middle - 1
  }
  const [from, to] = [points[low], points[low + 1]]
  return to && ms >= from[0] ? between(from, to, ms) : from[1] + ms - from[0]
}

function between([ms, wallMs]: ClockPoint, [toMs, toWallMs]: ClockPoint, at: number): number {
  return toMs > ms ? wallMs + ((at - ms) * (toWallMs - wallMs)) / (toMs - ms) : toWallMs
}
