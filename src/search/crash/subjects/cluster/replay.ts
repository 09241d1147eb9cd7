// Runs a script again with a fault.
import type {NodeId} from '../../../../base/ids.ts'
import {timeoutClock} from '../../../../base/io/node/timeout-clock.ts'
import {ruleSince} from '../../plan/injections.ts'
import type {MissedReplay, Replay} from '../../subject.ts'
import type {Injection} from '../../trace/timeline.ts'
import type {ClusterTimeline} from './cluster-timeline.ts'
import type {Stage} from './scenario.ts'
import {type Session, Violated} from './session.ts'
import type {TracedCluster, TracedNode} from './traced-cluster.ts'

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

/** The rule of one fault, in the nodes that may meet it. */
export class ArmedFault {
  readonly #injection: Injection
  readonly #nodes: readonly TracedNode[]

  /** Sets the rule. `fromMs`: the moment of the source at which the run is now. Default: its start. */
  constructor({nodes}: TracedCluster, injection: Injection, fromMs?: number) {
    const {fault, node, isOnAnyNode, rule} = injection
    this.#injection = injection
    this.#nodes = nodes.filter(({id}) => fault === 'all-nodes' || isOnAnyNode || id === node)
    for (const {control} of this.#nodes)
      control.setRule(SLOT, fromMs === undefined ? rule : ruleSince(injection, fromMs))
  }

  /** The nodes that have met it. */
  get hit(): NodeId[] {
    return this.#nodes.flatMap(({id, control}) => (control.fired(SLOT) > 0 ? id : []))
  }

  /** Withdraws an error from the nodes that have not met it. Returns the node whose fault is tested, if any has. */
  settle(): NodeId | undefined {
    const {fault, node} = this.#injection
    if (fault === 'all-nodes') return this.hit.length > 0 ? node : undefined
    for (const {control} of this.#nodes) control.setRule(SLOT, undefined)
    return this.hit.at(0)
  }
}

export class ClusterReplay {
  readonly #session: Session
  readonly #injection: ClusterInjection
  #armed: ArmedFault | undefined

  constructor(session: Session, injection: ClusterInjection) {
    this.#session = session
    this.#injection = injection
    session.hasReachedFault = () => this.#hasFired
  }

  /** `stages`: all those of the source. */
  async run(stages: readonly Stage[]): Promise<Replay | MissedReplay> {
    const session = this.#session
    const {fault, from} = this.#injection
    const {cluster, timeline, options} = session
    let node: NodeId | undefined
    try {
      // A node may exit or stall after a fault. What counts is its recovery.
      await this.#runStages(stages).catch(error => {
        options.signal.throwIfAborted()
        if (!(error instanceof Violated || this.#hasFired || from)) throw error
      })
      node = this.#armed?.settle()
      if (node !== undefined)
        await (fault === 'error' ? writeAfterError(session, node) : writeUntilAllAreKilled(session))
    } finally {
      await session.end()
    }
    if (node === undefined) return {missed: 'not reached'}
    timeline.injected = {...this.#injection, node}
    const crash = fault === 'error' && session.crashOf(node)
    const detail = cluster.whyIncomplete(timeline)
    if (crash) return {timeline, failed: session.failed([crash]), whyInexact: detail}
    return detail === undefined ? {timeline} : {missed: 'inexact trace', detail}
  }

  get #hasFired(): boolean {
    return (this.#armed?.hit.length ?? 0) > 0
  }

  async #runStages(stages: readonly Stage[]): Promise<void> {
    const session = this.#session
    const {source, from, step, isOnAnyNode} = this.#injection
    if (from) {
      await restart(session)
      session.requireNoExit()
    }
    // Only a rule that counts from the first start can still select its operation in a later stage.
    const first = from ? source.stagesFromMs.indexOf(from.atMs) : 0
    // The first operation of a site may be another one than the planned one, such as an fsync at the start.
    const planned = source.stageOf(step)
    const armed = isOnAnyNode ? Math.max(first, planned) : first
    for (let nth = first; nth < (from ? first + 1 : stages.length) && !this.#hasFired; nth++) {
      if (nth === armed) this.#armed = new ArmedFault(session.cluster, this.#injection, from?.atMs)
      await stages[nth](session, source)
    }
  }
}

export async function restart(session: Session): Promise<void> {
  session.phase('a restart')
  await session.start()
  await session.write(1)
  // A topic can take writes before the metadata group has a leader, and the rule must not count that election.
  if (session.cluster.lab.has('failover')) await session.skipper.during(session.cluster.lab.leader())
}

/** Before and after the disk has recovered. */
export async function writeAfterError(session: Session, node: NodeId): Promise<void> {
  const {lab, nodes} = session.cluster
  const attempt = async (isLarge: boolean): Promise<void> => {
    if (lab.snapshot().nodes.some(({id, state}) => id === node && state === 'up')) await session.append({isLarge})
  }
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
  await timeoutClock.until(hasReached, {withinMs: OTHERS_MS, everyMs: 5})
}
