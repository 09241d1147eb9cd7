// A cluster as the subject of the crash search.

import {RAFT_EVENTS} from '../../../../base/contracts/crash-search.ts'
import {ChronikError} from '../../../../base/errors.ts'
import {formatCount} from '../../../../base/units.ts'
import type {About} from '../../../../checks/evidence.ts'
import {monotonicMs} from '../../../../disk/tracer/records.ts'
import {contractOf, engineOf} from '../../../../engines/index.ts'
import {CLUSTER_PLAN} from '../../plan/cluster-plan.ts'
import {
  type CheckOptions,
  type CheckOutcome,
  type EventScript,
  FailedByItself,
  type HookedRun,
  type HookedRunLimits,
  isOptional,
  type LoneNodes,
  type MissedReplay,
  mayTraceAgain,
  PORT_TAKEN,
  type Program,
  type PromisedDurability,
  type Replay,
  type Subject,
  type TraceScript,
  Untraceable,
} from '../../subject.ts'
import {type Injection, MAIN_SCRIPT, savedStateOf} from '../../trace/timeline.ts'
import type {ClusterState, ClusterTimeline} from './cluster-timeline.ts'
import {isOptionalEvent, obstacleOf} from './events/index.ts'
import {repeatWithHooks} from './hooked-session.ts'
import {impliedSites} from './implied-sites.ts'
import {limitsOfCluster} from './limits.ts'
import {withOneReplica} from './one-replica.ts'
import {recover, recoveryScript} from './recovery.ts'
import {type ClusterInjection, ClusterReplay, savedMoments} from './replay.ts'
import type {ReusedNodes} from './reused-nodes.ts'
import {finishBackgroundWork, firstStart, type Stage, stopCleanly} from './scenario.ts'
import {allScripts, type ClusterScript, EVENT_SCRIPTS, type Features, scriptsOf} from './scripts.ts'
import {ClusterSeries} from './series.ts'
import {LARGE_VALUE_BYTES, Session, type SessionOptions, Violated} from './session.ts'
import type {TraceExits} from './trace-exits.ts'
import type {TracedCluster} from './traced-cluster.ts'

function durabilityOf({promise, engine, replicas}: About): PromisedDurability {
  if (promise?.unsynced === undefined) return {powerLoss: 'all-nodes', replicas}
  return {powerLoss: 'one-node', hasUnsyncedMetadata: engine?.rules.createsBeforeFsync, replicas}
}

interface SubjectOptions extends SessionOptions {
  /** It is the single node that runs the scripts with one replica of a larger cluster. */
  isSingleNode?: boolean
  exits: TraceExits
  /** Present if the engine can run its nodes in reused processes. */
  reused?: ReusedNodes
}

const SMALL_VALUES = `no write was acknowledged after a value of ${formatCount(LARGE_VALUE_BYTES)} bytes, so only small values were used; let the program store or refuse such a value`

/** The search checks such a state again, in real time. */
const EXCEEDED_LIMIT = "a wait took longer than its limit on the cluster's clock"

export class ClusterSubject implements Subject {
  readonly promise: PromisedDurability
  readonly planner = CLUSTER_PLAN
  readonly program: Program
  readonly alone: LoneNodes | undefined
  scripts: readonly TraceScript[] | undefined
  /** Known after the first trace. */
  features: Features | undefined
  readonly #allScripts: readonly ClusterScript[]
  readonly #cluster: TracedCluster
  readonly #options: SubjectOptions

  constructor(cluster: TracedCluster, program: Program, options: SubjectOptions, alone?: LoneNodes) {
    this.alone = alone
    this.#cluster = cluster
    this.#options = options
    this.program = program
    this.#allScripts = allScripts(this.#ownNames)
    this.promise = durabilityOf(options.about)
  }

  get events(): EventScript[] {
    const {lab} = this.#cluster
    const hasWorkloads = this.scripts?.some(one => !isOptional(one)) ?? true
    if (!lab.has('peers')) return []
    return RAFT_EVENTS.map(name => ({
      name,
      isSlow: name === 'snapshot',
      isOptional: isOptionalEvent(lab, name),
      ...obstacleOf(lab, name, hasWorkloads),
    }))
  }

  get reused(): ReusedNodes | undefined {
    return this.#options.reused
  }

  get #ownNames(): string[] {
    return this.#options.workloads.map(({name}) => name)
  }

  /**
   * A trace gets a second attempt. A process that ignores its stop signal is killed, perhaps between an operation and
   * its record, and a node that has exited by itself may not do so again.
   */
  async trace(name = MAIN_SCRIPT, isLate?: () => boolean): Promise<ClusterTimeline> {
    const once = (): Promise<ClusterTimeline> => this.#traceOnce(this.#requireScript(name), isLate)
    const first = await once().catch(error => (mayTraceAgain(error) ? undefined : Promise.reject(error)))
    if (!first) return once()
    if (first.whyPartial === undefined) return first
    return once().catch(error => (mayTraceAgain(error) ? first : Promise.reject(error)))
  }

  /** Starts the nodes once, unless a trace has done so. */
  async learnFeatures(): Promise<void> {
    if (this.features) return
    const session = this.#session(MAIN_SCRIPT, undefined, false)
    try {
      await firstStart(session)
      await this.#noteFeatures()
    } catch (error) {
      throw error instanceof Violated ? new Untraceable(`without any crash, ${error.message}`) : error
    } finally {
      await session.end()
    }
  }

  async check(state: ClusterState, options: CheckOptions): Promise<CheckOutcome> {
    const session = this.#session(state.timeline.script, state, !options.isThorough, options.keys === 'sample')
    session.options.keepsRealTime = options.isThorough
    const outcome = await recover(session, options, options.reusesProcess ? this.reused : undefined)
    const isLate = outcome.result === 'pass' && session.skipper.hasExceededLimit
    const because = this.#cluster.clients.violation ?? (isLate ? EXCEEDED_LIMIT : undefined)
    return because === undefined ? outcome : {result: 'unknown', because}
  }

  replay(injection: ClusterInjection): Promise<Replay | MissedReplay> {
    const {source, from} = injection
    const session = this.#session(source.script, from ? {...from, timeline: source} : source.origin, true)
    const stages = source.origin ? [recoveryScript] : this.#stagesOf(source.script)
    return new ClusterReplay(session, injection).run(stages)
  }

  replaySeries(errors: readonly ClusterInjection[], isLate: () => boolean): Promise<Map<Injection, Replay>> {
    const [{source}] = errors
    const saved = savedStateOf(errors[0])
    const session = this.#session(source.script, saved && {...saved, timeline: source}, true)
    return new ClusterSeries(session, source, this.#stagesOf(source.script)).run(errors, isLate)
  }

  async repeatWithHooks(original: ClusterTimeline, limits: HookedRunLimits): Promise<HookedRun> {
    const {script, origin, injected} = original
    const {whyNoSourceLines} = (await engineOf(this.#cluster.lab.snapshot())).definition
    if (whyNoSourceLines !== undefined) throw new Untraceable(whyNoSourceLines)
    const session = this.#session(script, origin as ClusterState | undefined, false)
    const stages = (injected?.source ?? original).origin
      ? [recoveryScript, finishBackgroundWork]
      : this.#stagesOf(script)
    return repeatWithHooks(session, original, stages, limits)
  }

  #requireScript(name: string): ClusterScript {
    const events = this.events.filter(one => one.whyUnreachable === undefined)
    const script = [...this.#allScripts, ...EVENT_SCRIPTS].find(one => one.name === name)
    const applies =
      name === MAIN_SCRIPT || [...(this.scripts ?? this.#allScripts), ...events].some(one => one.name === name)
    if (!script || !applies) throw new Untraceable(`this cluster has no script named ${name}`)
    return script
  }

  #session(script: string, origin: ClusterState | undefined, mayEndWaits: boolean, isSampled = false): Session {
    const usesShortTimeout = mayEndWaits && !this.#options.noShortcuts
    const hasOneReplica = this.#requireScript(script).oneReplicaOf !== undefined
    const about = hasOneReplica ? withOneReplica(this.#options.about) : this.#options.about
    const {hasSmallValues} = this.#options.learned
    const options = {...this.#options, hasSmallValues, about, usesShortTimeout, isSampled}
    const session = new Session(this.#cluster, origin, options)
    session.timeline.script = script
    if (hasOneReplica) session.timeline.replicas = 1
    return session
  }

  #stagesOf(script: string): Stage[] {
    return [...this.#requireScript(script).stages, finishBackgroundWork, stopCleanly]
  }

  /** Only running nodes can say what they support. */
  async #noteFeatures(): Promise<void> {
    this.features ??= await this.#features()
    this.scripts ??= scriptsOf(this.features, this.#ownNames)
  }

  async #features(): Promise<Features> {
    const {lab, hasOwnClient} = this.#cluster
    const {unsupported} = await this.#cluster.workloadAccess()
    const {minNodes = 1, maintenanceAddsFsyncs} = contractOf(lab.snapshot())
    const hasGeneratedCalls = lab.has('generated-calls')
    const features = {unsupported, hasOwnClient, hasGeneratedCalls, maintenanceAddsFsyncs, oneReplica: undefined}
    if (this.#options.isSingleNode) return {...features, oneReplica: 'single node'}
    if (this.promise.replicas === 1) return features
    if (lab.has('partition-leaders') && !unsupported['create-topics']) return {...features, oneReplica: 'topics'}
    return minNodes === 1 ? {...features, oneReplica: 'single node'} : features
  }

  /** In a required script, a node that exits after the first start fails the run, and leaves the trace partial. */
  async #runStage(stage: Stage, session: Session, script: ClusterScript): Promise<void> {
    try {
      await stage(session)
    } catch (error) {
      const {timeline} = session
      const isOfCluster = error instanceof Violated ? error.violation.harm === 'exit' : error instanceof ChronikError
      // An event reports its own harm, as a finding.
      if (!isOfCluster || stage === firstStart || timeline.event || isOptional(script)) throw error
      const exits = this.#cluster.unexpectedExits()
      if (exits.length === 0 || exits.some(exit => exit.error?.some(line => PORT_TAKEN.test(line)))) throw error
      const logs = this.#cluster.output()
      for (const exit of exits)
        this.#options.exits.report({exit, script: script.name, output: logs[`n${exit.node}.log`] ?? ''})
      timeline.whyPartial = `n${exits[0].node} exited by itself, so the rest of the script was not traced`
    }
  }

  async #traceOnce(script: ClusterScript, isLate?: () => boolean): Promise<ClusterTimeline> {
    const {name} = script
    const cluster = this.#cluster
    const session = this.#session(name, undefined, false)
    session.isLate = isLate
    let why: string | undefined
    try {
      for (const stage of this.#stagesOf(name)) {
        if (session.timeline.whyPartial !== undefined && stage !== stopCleanly) continue
        if (stage === stopCleanly) why = cluster.whyUntracked()
        session.timeline.stagesFromMs.push(monotonicMs())
        await this.#runStage(stage, session, script)
        const unrecorded = cluster.whyUnrecorded()
        if (unrecorded !== undefined) throw new Untraceable(unrecorded)
        await this.#noteFeatures()
        this.#requireScript(name)
      }
    } catch (error) {
      const {event} = session.timeline
      if (event && error instanceof ChronikError) throw new Untraceable(error.message)
      if (!(error instanceof Violated)) throw error
      if (event && error.violation.harm !== 'unavailable' && cluster.clients.violation === undefined) {
        await session.end()
        event.failed = session.failed([error.violation])
        return session.timeline
      }
      const output = error.violation.output?.join(' ')
      why = `without any crash, ${error.message}${output ? `: ${output}` : ''}`
      if (error.violation.harm !== 'unavailable') throw new FailedByItself(error.violation.harm, why)
      if (name === MAIN_SCRIPT && session.isStalledByLargeValue) this.#options.learned.hasSmallValues = true
    } finally {
      await session.end()
    }
    why ??= cluster.clients.violation ?? cluster.whyIncomplete(session.timeline)
    if ([...session.timeline.disks.values()].every(disk => disk.steps.length === 0))
      why ??= 'the nodes changed no file in their directories'
    if (why !== undefined) throw new Untraceable(why)
    session.timeline.limits.push(...limitsOfCluster(cluster, this.#options.about))
    if (session.options.hasSmallValues) session.timeline.whyUndecided = SMALL_VALUES
    session.timeline.savedAtMs = savedMoments(session.timeline)
    const dirs = cluster.nodes.map(node => node.dataDir)
    session.timeline.implied = impliedSites(await engineOf(cluster.lab.snapshot()), session.timeline, dirs)
    return session.timeline
  }
}
