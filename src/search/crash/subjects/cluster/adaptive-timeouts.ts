// Learns from one cluster's recoveries how long a wait can be useful.

/** `request`: a creation, a write or a read with its retries, which include an election. */
type Wait = 'start' | 'request' | `final read of ${string}`

/** A short wait lasts so many times the longest one that has succeeded, and at least this long. */
const SHORT = {factor: 3, minMs: 2_000}
/** A program may put anything in its errors, so their number is limited. */
const ERRORS_MAX = 1_000

export class AdaptiveTimeouts {
  readonly #minMs: number
  readonly #longestMs = new Map<Wait, number>()
  readonly #expired = new Set<string>()
  readonly #transient = new Set<string>()

  constructor(minMs: number) {
    this.#minMs = Math.max(SHORT.minMs, minMs)
  }

  /** At most `fullMs`, which also applies until such a wait has succeeded. */
  shortMs(wait: Wait, fullMs = Infinity): number {
    return Math.min(fullMs, Math.max(this.#minMs, Math.ceil(SHORT.factor * (this.#longestMs.get(wait) ?? Infinity))))
  }

  /** For a wait that includes no election. */
  withoutElectionMs(wait: Wait): number {
    return Math.max(2 * SHORT.minMs, Math.ceil(SHORT.factor * (this.#longestMs.get(wait) ?? Infinity)))
  }

  /** `errors`: those of the attempts before the successful one. */
  succeeded(wait: Wait, tookMs: number, errors: Iterable<string> = []): void {
    this.#longestMs.set(wait, Math.max(tookMs, this.#longestMs.get(wait) ?? 0))
    for (const error of errors) if (this.#transient.size < ERRORS_MAX) this.#transient.add(withoutNumbers(error))
  }

  /** Records a failure that has lasted for the whole time limit. */
  expired(failure: string): void {
    this.#expired.add(withoutNumbers(failure))
  }

  hasExpired(failure: string): boolean {
    return this.#expired.has(withoutNumbers(failure))
  }

  /** It has lasted for a whole time limit, and a retry has never helped. */
  isPermanent(error: string): boolean {
    return this.hasExpired(error) && this.#transient.size < ERRORS_MAX && !this.#transient.has(withoutNumbers(error))
  }
}

/** Ports, offsets and the numbers of files differ between states. A number of three digits may be an HTTP status. */
function withoutNumbers(text: string): string {
  return text.replace(/\d+/g, digits => (digits.length === 3 ? digits : '#'))
}
