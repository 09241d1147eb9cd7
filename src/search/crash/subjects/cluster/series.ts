// Injects one error after another in one run of a script. Only the nodes that have met an error are restarted.
import {ChronikError} from '../../../../base/errors.ts'
import {monotonicMs} from '../../../../disk/tracer/records.ts'
import {atAnyOperation} from '../../plan/injections.ts'
import {type Failed, PORT_TAKEN, type Replay} from '../../subject.ts'
import type {Injection} from '../../trace/timeline.ts'
import {ClusterTimeline, type TimelinePart} from './cluster-timeline.ts'
import {ArmedFault, type ClusterInjection, restart, writeAfterError} from './replay.ts'
import {finishBackgroundWork, type Stage, stopCleanly} from './scenario.ts'
import {type Session, Violated} from './session.ts'

/** An error that a node has met, and the part of the run that belongs to it. */
interface Hit extends TimelinePart {
  error: ClusterInjection
  failed?: Failed
}

/** A stage is given up after so many times the requests and the time that its source needed, and some more. */
const PATIENCE = {factor: 2, requests: 150, ms: 1_000}

export class ClusterSeries {
  readonly #session: Session
  readonly #source: ClusterTimeline
  readonly #stages: readonly Stage[]
  readonly #hits: Hit[] = []
  readonly #begun = new Set<Stage>()
  /** The first stage that has not run to its end. */
  #next: number

  /** `session`: a new one, from the first start or from a saved state of the source. `stages`: all of the source. */
  constructor(session: Session, source: ClusterTimeline, stages: readonly Stage[]) {
    const {origin} = session.timeline
    this.#session = session
    this.#source = source
    this.#stages = stages
    this.#next = origin ? source.stagesFromMs.indexOf(origin.atMs) : 0
  }

  /** `errors`: in the order of their operations. */
  async run(errors: readonly ClusterInjection[], isLate: () => boolean): Promise<Map<Injection, Replay>> {
    const session = this.#session
    const {cluster, timeline} = session
    let isExact = true
    try {
      cluster.setTracking('trace-only')
      if (timeline.origin) await restart(session)
      for (const error of errors) if (isExact && !isLate()) isExact = await this.#inject(error)
    } catch (error) {
      this.#noteHarm(error)
    } finally {
      await session.end()
    }
    if (!isExact || cluster.whyIncomplete(timeline) !== undefined) return new Map()
    for (const disk of timeline.disks.values()) disk.compact()
    return new Map(this.#hits.map(hit => [hit.error, this.#replayOf(hit)]))
  }

  /** Runs the stage of an error until a node has met it, and kills that node. False: the trace is no longer exact. */
  async #inject(error: ClusterInjection): Promise<boolean> {
    const session = this.#session
    const {cluster, timeline} = session
    const stage = this.#source.stageOf(error.step)
    await this.#restartNodes()
    while (this.#next < stage) {
      this.#prepare(this.#next)
      await this.#runStage(this.#next)
    }
    this.#prepare(stage)
    const fromMs = monotonicMs()
    const injection = this.#isOnAllNodes(error) ? error : atAnyOperation(error)
    const armed = new ArmedFault(cluster, injection, this.#source.stagesFromMs[stage])
    const isOverdue = this.#watchStage(error)
    session.hasReachedFault = () => armed.hit.length > 0 || isOverdue()
    // A node may exit or stall after an error. What counts is its recovery.
    await this.#runStage(stage, injection).catch(thrown => {
      if (!session.hasReachedFault()) throw thrown
    })
    session.options.signal.throwIfAborted()
    session.hasReachedFault = () => false
    const node = armed.settle()
    if (node === undefined) return true
    const nodes = armed.hit
    await writeAfterError(session, node)
    await session.kill(nodes)
    cluster.collect(timeline)
    cluster.collectMapped(timeline, nodes)
    const crash = session.crashOf(node)
    const {calls, tag} = timeline
    const failed = crash && session.failed([crash])
    this.#hits.push({error, node, fromMs, toMs: monotonicMs(), calls, tag, failed})
    return cluster.whyIncomplete(timeline, nodes) === undefined
  }

  /** Returns a test of whether the stage that begins now is far beyond the place of this error in the source. */
  #watchStage({step}: ClusterInjection): () => boolean {
    const source = this.#source
    const {timeline} = this.#session
    const [fromMs, toMs] = [source.stagesFromMs[source.stageOf(step)], step.operation.endedMs]
    const requests = (): number => timeline.history.operations.length + timeline.calls.length
    const needed = source.responsesBy(toMs) - source.responsesBy(fromMs)
    const requestsMax = requests() + PATIENCE.factor * needed + PATIENCE.requests
    const untilMs = monotonicMs() + PATIENCE.factor * (toMs - fromMs) + PATIENCE.ms
    return () => requests() > requestsMax && monotonicMs() > untilMs
  }

  /** Otherwise the site depends on a role, which another node may have in this run. */
  #isOnAllNodes({step}: ClusterInjection): boolean {
    const source = this.#source
    const stage = source.stageOf(step)
    return [...source.disks.values()].every(({steps}) =>
      steps.some(other => other.site === step.site && source.stageOf(other) === stage),
    )
  }

  /** A stage that runs again must not meet the topics of its earlier run. */
  #prepare(nth: number): void {
    const stage = this.#stages[nth]
    const isRepeated = this.#begun.has(stage) && stage !== stopCleanly && stage !== finishBackgroundWork
    if (isRepeated) this.#session.timeline.renewTag()
    this.#begun.add(stage)
  }

  /** `injection`: the error that is waiting. Of a clean stop, it needs only that of its own node. */
  async #runStage(nth: number, injection?: Injection): Promise<void> {
    const session = this.#session
    const stage = this.#stages[nth]
    if (stage === stopCleanly && injection && !injection.isOnAnyNode) {
      session.phase('clean stop')
      await session.cluster.lab.node(injection.node).stop()
      return
    }
    await stage(session, this.#source)
    this.#next = nth + 1
  }

  /** The nodes catch up first, so that the next error meets a whole cluster, and none of their recovery. */
  async #restartNodes(): Promise<void> {
    const session = this.#session
    const {cluster, timeline} = session
    const down = cluster.lab.snapshot().nodes.flatMap(({id, state}) => (state === 'up' ? [] : id))
    if (this.#next === 0 || down.length === 0) return
    const atMs = this.#hits.at(-1)?.toMs ?? monotonicMs()
    await restart(session)
    timeline.faults.push({what: 'kill', nodes: down, atMs, landed: true, doneAtMs: atMs, healedAtMs: monotonicMs()})
    if (cluster.lab.has('failover')) for (const node of down) await session.awaitCatchUp(node)
    session.requireNoExit()
  }

  /** A series ends if the cluster does not go on. An exit or a loss counts against the last error. */
  #noteHarm(error: unknown): void {
    const session = this.#session
    session.options.signal.throwIfAborted()
    if (error instanceof ChronikError) return
    if (!(error instanceof Violated)) throw error
    const {harm, output = []} = error.violation
    const last = this.#hits.at(-1)
    if (last && harm !== 'unavailable' && !output.some(line => PORT_TAKEN.test(line)))
      last.failed ??= session.failed([error.violation])
  }

  #replayOf(hit: Hit): Replay {
    const timeline = ClusterTimeline.partOf(this.#session.timeline, hit)
    timeline.injected = {...hit.error, node: hit.node, from: timeline.origin, isInSeries: true}
    return {timeline, failed: hit.failed}
  }
}
