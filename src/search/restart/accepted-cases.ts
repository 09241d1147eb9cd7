// The accepted findings of `verify restart`. Their cases run first, and new sequences avoid those that fail.
import type {AcceptedFinding, AcceptedList, RestartSignature} from '../../base/contracts/accepted-findings.ts'
import type {CallSequence, RestartCase, ServerPlan} from '../../base/contracts/restart-case.ts'
import {includesAll, isOfRestart} from '../../checks/accepted-findings.ts'
import type {Batches} from './batch.ts'
import {type Evidence, kindOfExit, kindsOf} from './investigation.ts'
import {Trigger} from './triggers.ts'

type Entry = AcceptedFinding<RestartSignature>

export function kindsIn({run, exit}: Evidence): string[] {
  return exit ? [kindOfExit(exit)] : run?.failure ? [...new Set(kindsOf(run.failure))] : []
}

export class AcceptedCases {
  /** Those that these servers can run. */
  readonly entries: readonly Entry[]
  readonly #batches: Batches
  readonly #avoided: Trigger[] = []

  constructor(list: AcceptedList | undefined, batches: Batches) {
    const {sizes, whyNoPowerLoss} = batches.servers
    const canRun = ({nodes, restarts}: RestartCase): boolean =>
      sizes.includes(nodes) && (whyNoPowerLoss === undefined || !restarts.includes('power loss'))
    this.entries = list?.entries.flatMap(entry => (isOfRestart(entry) && canRun(entry.case) ? entry : [])) ?? []
    this.#batches = batches
  }

  avoid(one: RestartCase): void {
    this.#avoided.push(new Trigger(one, this.#batches.catalogue))
  }

  removedFrom(plan: ServerPlan, sequence: CallSequence): CallSequence {
    return this.#avoided.reduce((rest, trigger) => trigger.removedFrom(plan, rest), sequence)
  }

  /** Those that accept all of these kinds of difference. */
  listing(kinds: readonly string[]): Entry[] {
    return this.entries.filter(({reason, differences}) => reason !== '' && includesAll(differences, kinds))
  }

  /** For a shrunk case: it has similar calls, and needs no milder restart or smaller server than the entry's. */
  entryFor(found: RestartCase, kinds: readonly string[]): Entry | undefined {
    const trigger = new Trigger(found, this.#batches.catalogue)
    return this.listing(kinds).find(
      ({case: listed}) =>
        found.nodes >= listed.nodes &&
        listed.restarts.every(one => one === 'stop' || found.restarts.includes(one)) &&
        new Trigger(listed, this.#batches.catalogue).resembles(trigger),
    )
  }
}
