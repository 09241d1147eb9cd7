// Chooses the recovery in which each required second crash is tried, so that every run of a program chooses the same.
import type {Findings} from '../finding/findings.ts'
import type {Ledger} from '../scheduling/ledger.ts'
import {MAIN_SCRIPT, type Timeline} from '../trace/timeline.ts'
import {contentsOf} from './checker.ts'

/** Many recoveries have the same second crash. Otherwise the first to be traced gets it, by chance. */
export class SecondCrashes {
  readonly #ledger: Pick<Ledger, 'pending'>
  readonly #findings: Pick<Findings, 'suspects'>
  readonly #owners = new Map<string, Timeline>()
  readonly #ranks = new WeakMap<Timeline, string>()
  #hasBegun = false

  constructor(ledger: Pick<Ledger, 'pending'>, findings: Pick<Findings, 'suspects'>) {
    this.#ledger = ledger
    this.#findings = findings
  }

  /** They begin once no first crash is left, which could offer another recovery. */
  get mayBegin(): boolean {
    this.#hasBegun ||=
      this.#owners.size > 0 && this.#ledger.pending <= this.#owners.size && this.#findings.suspects.size === 0
    return this.#hasBegun
  }

  wouldTake(key: string, recovery: Timeline): boolean {
    const owner = this.#owners.get(key)
    return !owner || (!this.#hasBegun && this.#rankOf(recovery) < this.#rankOf(owner))
  }

  /** The ledger must have the key. */
  offer(key: string, recovery: Timeline): void {
    if (this.wouldTake(key, recovery)) this.#owners.set(key, recovery)
  }

  belongsTo(key: string, recovery: Timeline): boolean {
    return this.#owners.get(key) === recovery
  }

  /** The main script has the smaller disks. */
  #rankOf(recovery: Timeline): string {
    const {script, origin} = recovery
    const rank = this.#ranks.get(recovery) ?? `${Number(script !== MAIN_SCRIPT)} ${origin && contentsOf(origin)}`
    this.#ranks.set(recovery, rank)
    return rank
  }
}
