import {METADATA_GROUP} from '../../base/ids.ts'
import {majorityOf} from '../../base/majority.ts'
import {runCheck} from '../../checks/check.ts'
import {CHECKS} from '../../checks/definitions/index.ts'
import type {About, EvidenceSet} from '../../checks/evidence.ts'
import {REPORTED, RULES} from '../../engines/embedded/contract.ts'
import type {EventLoop} from './event-loop.ts'
import type {Violation} from './invariants/truth.ts'
import type {Schedule} from './schedule.ts'

/** When the faults are over, everything has to work again within this time, µs. */
export const HEALED_WITHIN = 15_000_000

export interface VerdictsHost {
  loop: EventLoop
  /** The nodes of the cluster as it is now. */
  nodes(): number[]
  schedule: Schedule
  /** A violation for which this is false does not end the run. */
  stopAt: ((violation: Violation) => boolean) | undefined
  count(what: string): void
}

/** The violations of this run, from its own invariants and the checks of `chronik verify`. */
export class Verdicts {
  readonly #host: VerdictsHost
  readonly violations: Violation[] = []
  /** The run has to end. */
  isOver = false

  constructor(host: VerdictsHost) {
    this.#host = host
  }

  violate(check: string, text: string): void {
    const {loop} = this.#host
    this.violated({check, text, event: loop.steps, at: loop.now})
  }

  violated(violation: Violation): void {
    // Only the first violation of each kind is reported, because others mostly follow from it.
    if (this.violations.some(v => v.check === violation.check)) return
    this.violations.push(violation)
    if (this.#host.stopAt?.(violation) ?? true) this.isOver = true
  }

  /** Runs one check of `chronik verify`. */
  judge(id: string, evidence: EvidenceSet, what: string): void {
    const check = CHECKS.get(id)
    if (!check) throw new Error(`no check ${id}`)
    const {nodes, topics} = this.#host.schedule
    const about: About = {
      nodes: this.#host.nodes(),
      quorum: majorityOf(nodes),
      replicas: topics[0]?.replicationFactor ?? nodes,
      leaderWithinMs: HEALED_WITHIN / 1_000,
      losesUnsynced: true,
      faultsUnrecorded: true,
      engine: {metadataGroup: METADATA_GROUP, rules: RULES, offers: REPORTED},
    }
    const verdict = runCheck(check, evidence, about, '')
    this.#host.count(`judged ${id} ${verdict.result}`)
    if (verdict.result === 'fail')
      this.violate(
        id,
        `${what}: ${verdict.seen}; expected ${verdict.expected}${verdict.because ? `; ${verdict.because}` : ''}`,
      )
  }
}
