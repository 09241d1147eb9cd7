// Some scripts run on another cluster, which is created on demand: those with network faults, because proxies slow down
// every recovery, those with one replica, if every node holds all data, and the one without maintenance settings.
import {ChronikError} from '../../../../base/errors.ts'
import {
  type CheckOptions,
  type CheckOutcome,
  type HookedRun,
  type HookedRunLimits,
  type MissedReplay,
  type Program,
  type Replay,
  type Subject,
  Untraceable,
} from '../../subject.ts'
import {type Injection, MAIN_SCRIPT} from '../../trace/timeline.ts'
import type {ClusterSubject} from './cluster-subject.ts'
import type {ClusterState, ClusterTimeline} from './cluster-timeline.ts'
import {hasNetworkFaults} from './events/index.ts'
import {GENERATED_SCRIPT} from './generated-calls.ts'
import type {ClusterInjection} from './replay.ts'
import {hasOneReplica, OWN_TIMING_SCRIPT} from './scripts.ts'

/** The clusters besides the usual one. */
export type ClusterVariant = 'proxies' | 'single node' | 'own timing'

const WITHOUT_PROXIES =
  "These nodes ran behind chronik's proxies. Under `start.sh` they recover, but if they were given advertised addresses, they reach each other only if those ports are forwarded."

export class RoutedSubject implements Subject {
  readonly promise: Subject['promise']
  readonly planner: Subject['planner']
  readonly program: Program
  readonly alone: Subject['alone']
  readonly reusesOnlyRuntime = true
  readonly stopReusedProcesses: Subject['stopReusedProcesses']
  readonly #usual: ClusterSubject
  readonly #create: (variant: ClusterVariant) => Promise<ClusterSubject>
  readonly #others = new Map<ClusterVariant, ClusterSubject>()

  constructor(usual: ClusterSubject, create: (variant: ClusterVariant) => Promise<ClusterSubject>) {
    this.#usual = usual
    this.#create = create
    this.promise = usual.promise
    this.planner = usual.planner
    this.program = usual.program
    if (usual.reused)
      this.stopReusedProcesses = async () => {
        for (const {reused} of [usual, ...this.#others.values()]) reused?.kill()
      }
    const {alone} = usual
    this.alone = alone && {
      recover: (...args) => alone.recover(...args),
      mayShowRecords: alone.mayShowRecords,
      // Generated options let a node remove records at its start, which the screen would take for a loss.
      accepts: ({script}) => script !== GENERATED_SCRIPT && this.#subjectOf(script) === usual,
    }
  }

  get scripts(): Subject['scripts'] {
    return this.#usual.scripts
  }

  get events(): Subject['events'] {
    return this.#usual.events
  }

  programFor(script: string): Program {
    // The lab of a finding asks for the usual cluster, which has this script.
    const program = {...this.#subjectOf(script).program, nodes: this.program.nodes}
    return hasNetworkFaults(script)
      ? {...program, instructions: `${program.instructions}\n\n${WITHOUT_PROXIES}`}
      : program
  }

  async trace(script = MAIN_SCRIPT, isLate?: () => boolean): Promise<ClusterTimeline> {
    if (hasOneReplica(script)) await this.#usual.learnFeatures()
    const variant = this.#variantOf(script)
    if (variant === undefined) return this.#usual.trace(script, isLate)
    try {
      this.#others.set(variant, this.#others.get(variant) ?? (await this.#create(variant)))
      return await this.#subjectOf(script).trace(script, isLate)
    } catch (error) {
      // The engine may not work in this variant, which the user has not asked for.
      throw error instanceof ChronikError ? new Untraceable(error.message) : error
    }
  }

  check(state: ClusterState, options: CheckOptions): Promise<CheckOutcome> {
    return this.#subjectOf(state.timeline.script).check(state, options)
  }

  replay(injection: ClusterInjection): Promise<Replay | MissedReplay> {
    return this.#subjectOf(injection.source.script).replay(injection)
  }

  replaySeries(errors: readonly ClusterInjection[], isLate: () => boolean): Promise<Map<Injection, Replay>> {
    return this.#subjectOf(errors[0].source.script).replaySeries(errors, isLate)
  }

  repeatWithHooks(original: ClusterTimeline, limits: HookedRunLimits): Promise<HookedRun> {
    return this.#subjectOf(original.script).repeatWithHooks(original, limits)
  }

  #variantOf(script: string): ClusterVariant | undefined {
    if (hasNetworkFaults(script)) return 'proxies'
    if (script === OWN_TIMING_SCRIPT) return 'own timing'
    return hasOneReplica(script) && this.#usual.features?.oneReplica === 'single node' ? 'single node' : undefined
  }

  #subjectOf(script: string): ClusterSubject {
    const variant = this.#variantOf(script)
    return (variant && this.#others.get(variant)) || this.#usual
  }
}
