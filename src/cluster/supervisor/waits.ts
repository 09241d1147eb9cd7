import type {Fact} from '../../base/contracts/fact.ts'

const REPORT_EVERY_MS = 10_000

/** What the supervisor is waiting for, so that an action that takes long can report it. */
export class Waits {
  readonly #pending = new Set<{what: string}>()

  track<T>(what: string, work: Promise<T>): Promise<T> {
    const wait = {what}
    this.#pending.add(wait)
    return work.finally(() => this.#pending.delete(wait))
  }

  /** Reports the pending waits, or else `otherwise`, every ten seconds until `work` has settled. */
  report<T>(work: Promise<T>, otherwise: string, send: (fact: Fact) => void): Promise<T> {
    let afterMs = 0
    const timer = setInterval(() => {
      afterMs += REPORT_EVERY_MS
      const pending = new Set([...this.#pending].map(wait => wait.what))
      send({fact: 'waiting', for: [...pending].join(', ') || otherwise, afterMs})
    }, REPORT_EVERY_MS)
    return work.finally(() => clearInterval(timer))
  }
}
