import {realMs} from '../../base/io/node/real-time.ts'

/** The checks read all reports of the run, so they get at most this share of its time. */
const TIME_SHARE = 0.02

/** Repeats the checks of the nodes' states during an incident, so that a failure ends it. */
export class InvariantWatch {
  readonly #reports: readonly unknown[]
  readonly #check: () => boolean
  #checked = 0
  #nextAtMs = 0
  #isBroken = false

  /** `reports` goes on growing. `check` says whether they break an invariant. */
  constructor(reports: readonly unknown[], check: () => boolean) {
    this.#reports = reports
    this.#check = check
  }

  /** It may miss a recent failure, which the checks at the end of the incident then find. */
  isBroken(): boolean {
    const beganMs = realMs()
    if (this.#isBroken || this.#reports.length === this.#checked || beganMs < this.#nextAtMs) return this.#isBroken
    this.#checked = this.#reports.length
    this.#isBroken = this.#check()
    this.#nextAtMs = beganMs + (realMs() - beganMs) / TIME_SHARE
    return this.#isBroken
  }

  /** Checks all reports again, because later evidence, such as that of a replaced node, may explain an earlier one. */
  isStillBroken(): boolean {
    this.#isBroken &&= this.#check()
    return this.#isBroken
  }
}
