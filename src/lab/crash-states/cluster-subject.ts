// A cluster as the subject of the crash search.
import {
  type CheckOptions,
  type Durability,
  type LoneNodes,
  type Outcome,
  type Program,
  type Replay,
  type Subject,
  type TraceScript,
  Untraceable,
} from '../../crash/subject.ts'
import {type Injection, MAIN_SCRIPT} from '../../crash/trace/timeline.ts'
import {given} from '../../io/node/given-time.ts'
import type {About} from '../../judge/evidence.ts'
import type {ClusterState, ClusterTimeline} from './cluster-timeline.ts'
import {withOneReplica} from './one-replica.ts'
import {recover, recoveryScript} from './recovery.ts'
import {finishBackgroundWork, stopCleanly} from './scenario.ts'
import {type ClusterScript, SCRIPTS, scriptsOf} from './scripts.ts'
import {FaultReached, Session, type SessionOptions, Violated} from './session.ts'
import type {TracedCluster} from './traced-cluster.ts'

const SLOT = 14
/** How long the other nodes get to reach a site after the first. */
const OTHERS_MS = 3_000

export function durabilityOf({promise, engine, replicas}: About): Durability {
  if (promise?.unsynced === undefined) return {powerLoss: 'all-nodes', replicas}
  return {powerLoss: engine?.rules.createsBeforeFsync ? undefined : 'one-node', replicas}
}

export class ClusterSubject implements Subject {
  readonly promise: Durability
  readonly program: Program
  readonly alone: LoneNodes | undefined
  scripts: readonly TraceScript[] | undefined
  readonly #cluster: TracedCluster
  readonly #options: SessionOptions

  constructor(cluster: TracedCluster, program: Program, options: SessionOptions, alone?: LoneNodes) {
    this.alone = alone
    this.#cluster = cluster
    this.#options = options
    this.program = program
    this.promise = durabilityOf(options.about)
  }

  /** A process that ignores its stop signal is killed, perhaps between an operation and its record. */
  async trace(name = MAIN_SCRIPT): Promise<ClusterTimeline> {
    const once = (): Promise<ClusterTimeline> => this.#traceOnce(this.#scriptNamed(name))
    return once().catch(error => (error instanceof Untraceable ? once() : Promise.reject(error)))
  }

  async check(state: ClusterState, options: CheckOptions): Promise<Outcome> {
    const outcome = await recover(this.#session(state.timeline.script, state, !options.isThorough), options)
    const because = this.#cluster.clients.violation
    return because === undefined ? outcome : {result: 'unknown', because}
  }

  async replay(injection: Injection & {source: ClusterTimeline}): Promise<Replay | undefined> {
    const {source, fault, rule, node} = injection
    const cluster = this.#cluster
    const session = this.#session(source.script, source.origin, true)
    const controls = cluster.nodes.flatMap(({id, control}) => (fault === 'all-nodes' || id === node ? control : []))
    for (const control of controls) control.setRule(SLOT, rule)
    session.hasReachedFault = () => controls.some(control => control.fired(SLOT) > 0)
    try {
      // A node may exit or stall after the fault. What counts is its recovery.
      await (source.origin ? recoveryScript(session) : this.#run(session, source)).catch(error => {
        if (!(error instanceof FaultReached || error instanceof Violated || session.hasReachedFault())) throw error
      })
      if (!session.hasReachedFault()) return undefined
      await (fault === 'error' ? writeAfterError(session, injection) : writeUntilAllAreKilled(session))
    } finally {
      await session.end()
    }
    const {timeline} = session
    timeline.injected = injection
    const crash = fault === 'error' ? session.crashOf(node) : undefined
    if (crash) return {timeline, failed: session.failed([crash])}
    return cluster.whyIncomplete(timeline) === undefined ? {timeline} : undefined
  }

  #scriptNamed(name: string): ClusterScript {
    const script = SCRIPTS.find(one => one.name === name)
    const applies = name === MAIN_SCRIPT || (this.scripts ?? SCRIPTS).some(one => one.name === name)
    if (!script || !applies) throw new Untraceable(`this cluster has no script named ${name}`)
    return script
  }

  #session(script: string, origin: ClusterState | undefined, isHurried: boolean): Session {
    const hasOneReplica = this.#scriptNamed(script).oneReplicaOf !== undefined
    const about = hasOneReplica ? withOneReplica(this.#options.about) : this.#options.about
    const session = new Session(this.#cluster, origin, {...this.#options, about, isHurried})
    session.timeline.script = script
    if (hasOneReplica) session.timeline.replicas = 1
    return session
  }

  async #run(session: Session, source?: ClusterTimeline): Promise<void> {
    const {script} = session.timeline
    await this.#scriptNamed(script).stages[0](session, source)
    // Only running nodes can say what they support.
    this.scripts ??= await this.#supportedScripts()
    for (const stage of this.#scriptNamed(script).stages.slice(1)) await stage(session, source)
    await finishBackgroundWork(session)
  }

  async #supportedScripts(): Promise<TraceScript[]> {
    const {lab, hasOwnClient} = this.#cluster
    const {unsupported} = await this.#cluster.workloadAccess()
    const placesReplicas = lab.has('partition-leaders') && unsupported['create-topics'] === undefined
    return scriptsOf({unsupported, hasOwnClient, hasReplicationFactor: placesReplicas && this.promise.replicas > 1})
  }

  async #traceOnce({name}: ClusterScript): Promise<ClusterTimeline> {
    const cluster = this.#cluster
    const session = this.#session(name, undefined, false)
    let why: string | undefined
    try {
      await this.#run(session)
      why = cluster.whyUntracked()
      await stopCleanly(session)
    } catch (error) {
      if (!(error instanceof Violated)) throw error
      const output = error.violation.output?.join(' ')
      why = `without any crash, ${error.message}${output ? `: ${output}` : ''}`
    } finally {
      await session.end()
    }
    why ??= cluster.clients.violation ?? cluster.whyIncomplete(session.timeline)
    if ([...session.timeline.disks.values()].every(disk => disk.steps.length === 0))
      why ??= 'the nodes changed no file in their directories'
    if (why !== undefined) throw new Untraceable(why)
    return session.timeline
  }
}

/** Before and after the disk has recovered. */
async function writeAfterError(session: Session, {node}: Injection): Promise<void> {
  const {lab, nodes} = session.cluster
  const isRunning = (): boolean => lab.snapshot().nodes.some(({id, state}) => id === node && state === 'up')
  const attempt = async (isLarge: boolean): Promise<unknown> => isRunning() && session.append({isLarge})
  await attempt(true)
  for (const {control} of nodes) control.setFreeBytes(undefined)
  for (const isLarge of [true, false, false]) await attempt(isLarge)
}

async function writeUntilAllAreKilled(session: Session): Promise<void> {
  const hasReached = async (): Promise<boolean> => {
    if (session.cluster.nodes.every(node => node.control.fired(SLOT) > 0)) return true
    await session.append()
    return false
  }
  await given.until(hasReached, {withinMs: OTHERS_MS, everyMs: 5})
}
