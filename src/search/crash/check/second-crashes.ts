// Chooses the recovery in which each required second crash is tried, so that every run of a program chooses the same.
import type {Findings} from '../finding/findings.ts'
import type {Ledger} from '../scheduling/ledger.ts'
import {startOfRecovery} from '../trace/state-digest.ts'
import {MAIN_SCRIPT, type Timeline} from '../trace/timeline.ts'

/**
 * Many recoveries have the same second crash, so it is chosen only when all first crashes have been checked.
 *
 * A recovery in a reused process must be repeated in a new one before it can be crashed. That is slow, so such a
 * recovery only reserves its second crashes at first, and is repeated if no better one has taken all of them since.
 */
export class SecondCrashes {
  readonly #ledger: Pick<Ledger, 'pending'>
  readonly #findings: Pick<Findings, 'suspects'>
  readonly #owners = new Map<string, Timeline>()
  /** The lowest rank that has reserved each key. */
  readonly #reserved = new Map<string, string>()
  /** The number of recoveries that have made a reservation. Each has an item in the ledger. */
  #reservations = 0
  #stage: 'first crashes' | 'repetitions' | 'second crashes' = 'first crashes'

  constructor(ledger: Pick<Ledger, 'pending'>, findings: Pick<Findings, 'suspects'>) {
    this.#ledger = ledger
    this.#findings = findings
  }

  /** No first crash is left, which could offer a better recovery. So none reserves any more. */
  get mayRepeat(): boolean {
    if (this.#stage === 'first crashes' && this.#areOnlyPending(this.#owners.size + this.#reservations))
      this.#stage = 'repetitions'
    return this.#stage !== 'first crashes'
  }

  /** The second crashes may begin. */
  get mayBegin(): boolean {
    if (this.mayRepeat && this.#areOnlyPending(this.#owners.size)) this.#stage = 'second crashes'
    return this.#stage === 'second crashes'
  }

  wouldTake(key: string, recovery: Timeline): boolean {
    return this.#wouldGoTo(key, rankOf(recovery))
  }

  /** Returns the key of the recovery's item in the ledger, and a test of whether it still needs to be repeated. */
  reserve(keys: readonly string[], recovery: Timeline): {key: string; isNeeded(): boolean} | undefined {
    const rank = rankOf(recovery)
    const own = keys.filter(key => this.#wouldGoTo(key, rank) && this.#reserved.get(key) !== rank)
    if (own.length === 0) return undefined
    for (const key of own) this.#reserved.set(key, rank)
    return {key: `recovery ${++this.#reservations}`, isNeeded: () => own.some(key => this.#wouldGoTo(key, rank))}
  }

  /** The ledger must have the key. */
  offer(key: string, recovery: Timeline): void {
    if (!this.#owners.has(key) || this.wouldTake(key, recovery)) this.#owners.set(key, recovery)
  }

  belongsTo(key: string, recovery: Timeline): boolean {
    return this.#owners.get(key) === recovery
  }

  #wouldGoTo(key: string, rank: string): boolean {
    const owner = this.#owners.get(key)
    const reserved = this.#reserved.get(key)
    if (owner && (this.#stage === 'second crashes' || rankOf(owner) <= rank)) return false
    return reserved === undefined || rank <= reserved
  }

  #areOnlyPending(items: number): boolean {
    return items > 0 && this.#ledger.pending <= items && this.#findings.suspects.size === 0
  }
}

const ranks = new WeakMap<Timeline, string>()

/**
 * The recovery with the lowest rank gets a second crash. The rank depends only on the first crash. A crash without an
 * error before it is the simpler case. The main script and the early crashes have the smaller disks, and are mostly
 * checked first, so owners seldom change.
 */
export function rankOf(recovery: Timeline): string {
  const {script, origin} = recovery
  if (!origin) return ''
  const {timeline, atMs} = origin
  const responses = String(timeline.responsesBy(atMs)).padStart(9, '0')
  const kind = `${timeline.injected ? 1 : 0} ${script === MAIN_SCRIPT ? '' : script}`
  const rank = ranks.get(recovery) ?? `${kind} ${responses} ${startOfRecovery(origin)}`
  ranks.set(recovery, rank)
  return rank
}
