/** A time of a run's clock, and the one on the wall then, both in ms. */
export type ClockPoint = readonly [ms: number, wallMs: number]

/** How far a time on the wall may be beside what is told of it. */
const ACCURATE_MS = 20

/**
 * How the clock of a run went beside the one on the wall: slower while a busy machine withheld time. Between two points
 * it went evenly.
 */
export class ClockTrack {
  readonly points: ClockPoint[] = []
  #last: ClockPoint | undefined

  /** Both clocks as they are now. */
  at(now: ClockPoint): void {
    const first = this.points.at(-1)
    if (!first) this.points.push(now)
    else if (this.#last && Math.abs(between(first, now, this.#last[0]) - this.#last[1]) > ACCURATE_MS)
      this.points.push(this.#last)
    this.#last = now
  }

  /** What was told last counts from here on. */
  mark(): void {
    if (this.#last && this.#last !== this.points.at(-1)) this.points.push(this.#last)
  }
}

/** The clock on the wall at a time of the run's clock. Before the first point and behind the last both go alike. */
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
