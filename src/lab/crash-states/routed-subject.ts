// Proxies slow down every recovery, so the scripts with network faults run on a second cluster, created on demand.
import {ChronikError} from '../../base/errors.ts'
import {
  type CheckOptions,
  type Outcome,
  type Program,
  type Replay,
  type Subject,
  Untraceable,
} from '../../crash/subject.ts'
import {type Injection, MAIN_SCRIPT} from '../../crash/trace/timeline.ts'
import type {ClusterSubject} from './cluster-subject.ts'
import type {ClusterState, ClusterTimeline} from './cluster-timeline.ts'
import {hasNetworkFaults} from './events/index.ts'
import type {ClusterInjection} from './replay.ts'

const WITHOUT_PROXIES =
  "These nodes advertise the ports of chronik's proxies. Under `start.sh` they recover, but reach each other only if those ports are forwarded."

export class RoutedSubject implements Subject {
  readonly promise: Subject['promise']
  readonly program: Program
  readonly alone: Subject['alone']
  readonly events: Subject['events']
  readonly #direct: ClusterSubject
  readonly #newProxied: () => Promise<ClusterSubject>
  #proxied: ClusterSubject | undefined

  constructor(direct: ClusterSubject, newProxied: () => Promise<ClusterSubject>) {
    this.#direct = direct
    this.#newProxied = newProxied
    this.promise = direct.promise
    this.program = direct.program
    this.alone = direct.alone
    this.events = direct.events
  }

  get scripts(): Subject['scripts'] {
    return this.#direct.scripts
  }

  programFor(script: string): Program {
    const {program} = this.#subjectOf(script)
    return program === this.program
      ? program
      : {...program, instructions: `${program.instructions}\n\n${WITHOUT_PROXIES}`}
  }

  async trace(script = MAIN_SCRIPT): Promise<ClusterTimeline> {
    if (hasNetworkFaults(script))
      this.#proxied ??= await this.#newProxied().catch(error => {
        throw error instanceof ChronikError ? new Untraceable(error.message) : error
      })
    return this.#subjectOf(script).trace(script)
  }

  check(state: ClusterState, options: CheckOptions): Promise<Outcome> {
    return this.#subjectOf(state.timeline.script).check(state, options)
  }

  replay(injection: ClusterInjection, later?: readonly Injection[]): Promise<Replay | undefined> {
    return this.#subjectOf(injection.source.script).replay(injection, later)
  }

  #subjectOf(script: string): ClusterSubject {
    return (hasNetworkFaults(script) && this.#proxied) || this.#direct
  }
}
