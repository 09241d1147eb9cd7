// Runs a script again with a fault, or with several errors one after another.
import type {NodeId} from '../../base/ids.ts'
import {ruleSince} from '../../crash/plan/injections.ts'
import type {FaultPeriod, Replay} from '../../crash/subject.ts'
import type {Injection} from '../../crash/trace/timeline.ts'
import type {FaultRule, TraceControl} from '../../io/node/file-trace/control.ts'
import {monotonicMs} from '../../io/node/file-trace/records.ts'
import {given} from '../../io/node/given-time.ts'
import type {ClusterTimeline} from './cluster-timeline.ts'
import type {Stage} from './scenario.ts'
import {FaultReached, type Session, Violated} from './session.ts'

const SLOT = 14
/** How long the other nodes get to reach a site after the first. */
const OTHERS_MS = 3_000
/** A saved state must skip at least this much of a script, and half the time of a start. */
const SKIPPED_MS_MIN = 500

export type ClusterInjection = Injection & {source: ClusterTimeline}

/** The starts of the stages that a restart reaches sooner than a new run. */
export function savedMoments({stagesFromMs, topicCreatedAtMs}: ClusterTimeline): number[] {
  const startMs = topicCreatedAtMs - stagesFromMs[0]
  return stagesFromMs.filter(ms => ms - topicCreatedAtMs > Math.max(SKIPPED_MS_MIN, startMs / 2))
}

/** One rule is set at a time, so that an error never meets the handling of another. */
export class ClusterReplay {
  readonly #session: Session
  readonly #first: ClusterInjection
  readonly #periods: FaultPeriod[] = []
  /** In the order of their operations. */
  #waiting: readonly Injection[]
  #armed: (Omit<FaultPeriod, 'untilMs'> & {controls: TraceControl[]}) | undefined
  /** When the current stage ended in the source. */
  #stageEndMs = -Infinity

  constructor(session: Session, first: ClusterInjection, later: readonly Injection[]) {
    this.#session = session
    this.#first = first
    this.#waiting = first.from ? [first, ...later] : later
    session.hasReachedFault = () => this.#hasFired
    session.betweenRequests = () => this.#continueAfterError()
  }

  /** `stages`: all those of the source. */
  async run(stages: readonly Stage[]): Promise<Replay | undefined> {
    const [session, periods] = [this.#session, this.#periods]
    const {cluster, timeline, options} = session
    try {
      // A node may exit or stall after a fault. What counts is its recovery.
      await this.#runStages(stages).catch(error => {
        options.signal.throwIfAborted()
        if (!(error instanceof Violated || this.#hasFired || periods.length > 0 || this.#first.from)) throw error
      })
      if (this.#armed && this.#hasFired) {
        const {injection, fromMs} = this.#armed
        await (injection.fault === 'error' ? writeAfterError(session, injection.node) : writeUntilAllAreKilled(session))
        periods.push({injection, fromMs, untilMs: Infinity})
      }
    } finally {
      await session.end()
    }
    if (periods.length === 0) return undefined
    timeline.injected = this.#first
    const [crash] = periods.flatMap(({injection: {fault, node}}) => (fault === 'error' && session.crashOf(node)) || [])
    if (crash) return {timeline, periods, failed: session.failed([crash])}
    return cluster.whyIncomplete(timeline) === undefined ? {timeline, periods} : undefined
  }

  get #hasFired(): boolean {
    return this.#armed?.controls.some(control => control.fired(SLOT) > 0) ?? false
  }

  async #runStages(stages: readonly Stage[]): Promise<void> {
    const [session, {source, from, rule}] = [this.#session, this.#first]
    const {stagesFromMs} = source
    if (from) await restart(session)
    else this.#arm(this.#first, rule)
    for (let at = from ? stagesFromMs.indexOf(from.atMs) : 0; at < stages.length; at++) {
      this.#stageEndMs = stagesFromMs[at + 1] ?? Infinity
      this.#armNext(stagesFromMs[at])
      await stages[at](session, source)
      await this.#continueAfterError()
      // Only a rule that counts from the first start can still select its operation in a later stage.
      const isMissed = this.#armed && (from || this.#periods.length > 0)
      if (this.#hasFired || isMissed) return
    }
  }

  #arm(injection: Injection, rule: FaultRule): void {
    const nodes = this.#session.cluster.nodes.filter(({id}) => injection.fault === 'all-nodes' || id === injection.node)
    this.#armed = {injection, fromMs: monotonicMs(), controls: nodes.map(node => node.control)}
    for (const {control} of nodes) control.setRule(SLOT, rule)
  }

  /** Sets the next rule, if its stage has begun. `sourceMs`: the moment of the source that this run has reached. */
  #armNext(sourceMs: number): void {
    const [next, ...others] = this.#waiting
    if (this.#armed || !next || next.step.operation.endedMs >= this.#stageEndMs) return
    this.#session.requireNoExit()
    this.#waiting = others
    this.#arm(next, ruleSince(next, sourceMs))
  }

  /** Lets the script go on to the next error, if the cluster still takes writes. */
  async #continueAfterError(): Promise<void> {
    const [session, armed] = [this.#session, this.#armed]
    if (!armed || this.#waiting.length === 0 || !this.#hasFired) return
    const {injection, fromMs} = armed
    const isServing = await writeAfterError(session, injection.node)
    this.#periods.push({injection, fromMs, untilMs: isServing ? monotonicMs() : Infinity})
    this.#armed = undefined
    if (!isServing) throw new FaultReached()
    // The request that met the error is over, and with it the operations that it made in the source.
    const {endedMs} = injection.step.operation
    const response = injection.source.acknowledgements().find(({atMs}) => atMs > endedMs && atMs < this.#stageEndMs)
    this.#armNext(response?.atMs ?? endedMs)
  }
}

async function restart(session: Session): Promise<void> {
  session.phase('a restart')
  await session.start()
  await session.write(1)
  // A topic can take writes before the metadata group has a leader, and the rule must not count that election.
  if (session.cluster.lab.has('failover')) await session.cluster.lab.leader()
}

/** Before and after the disk has recovered. Returns whether the last write was acknowledged, with the node running. */
async function writeAfterError(session: Session, node: NodeId): Promise<boolean> {
  const {lab, nodes} = session.cluster
  const isRunning = (): boolean => lab.snapshot().nodes.some(({id, state}) => id === node && state === 'up')
  const attempt = async (isLarge: boolean): Promise<boolean> =>
    isRunning() && (await session.append({isLarge})).result === 'ok'
  await attempt(true)
  for (const {control} of nodes) control.setFreeBytes(undefined)
  for (const isLarge of [true, false]) await attempt(isLarge)
  return (await attempt(false)) && isRunning()
}

async function writeUntilAllAreKilled(session: Session): Promise<void> {
  const hasReached = async (): Promise<boolean> => {
    if (session.cluster.nodes.every(node => node.control.fired(SLOT) > 0)) return true
    await session.append()
    return false
  }
  await given.until(hasReached, {withinMs: OTHERS_MS, everyMs: 5})
}
