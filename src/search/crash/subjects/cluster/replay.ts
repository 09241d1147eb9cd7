// Runs a script again with a fault.
import type {NodeId} from '../../../../base/ids.ts'
import {timeoutClock} from '../../../../base/io/node/timeout-clock.ts'
import type {TraceControl} from '../../../../disk/tracer/control.ts'
import {ruleSince} from '../../plan/injections.ts'
import type {MissedReplay, Replay} from '../../subject.ts'
import type {Injection} from '../../trace/timeline.ts'
import type {ClusterTimeline} from './cluster-timeline.ts'
import type {Stage} from './scenario.ts'
import {type Session, Violated} from './session.ts'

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

export class ClusterReplay {
  readonly #session: Session
  readonly #injection: ClusterInjection
  /** Those in which the rule is set. */
  #controls: TraceControl[] = []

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
      node = this.#nodeWithFault()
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
    return this.#controls.some(control => control.fired(SLOT) > 0)
  }

  /**
   * Undefined: no rule has fired. An error that was waiting on all nodes is withdrawn from those that have not met it.
   */
  #nodeWithFault(): NodeId | undefined {
    if (!this.#hasFired) return undefined
    if (!this.#injection.isOnAnyNode) return this.#injection.node
    const {nodes} = this.#session.cluster
    for (const {control} of nodes) if (control.fired(SLOT) === 0) control.setRule(SLOT, undefined)
    return nodes.find(({control}) => control.fired(SLOT) > 0)?.id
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
    const planned = source.stagesFromMs.findLastIndex(ms => ms <= step.operation.endedMs)
    const armed = isOnAnyNode ? Math.max(first, planned) : first
    for (let nth = first; nth < (from ? first + 1 : stages.length) && !this.#hasFired; nth++) {
      if (nth === armed) this.#setRule()
      await stages[nth](session, source)
    }
  }

  #setRule(): void {
    const injection = this.#injection
    const {from, fault, node, isOnAnyNode, rule} = injection
    const isOnAllNodes = fault === 'all-nodes' || isOnAnyNode
    this.#controls = this.#session.cluster.nodes.flatMap(({id, control}) =>
      isOnAllNodes || id === node ? control : [],
    )
    for (const control of this.#controls) control.setRule(SLOT, from ? ruleSince(injection, from.atMs) : rule)
  }
}

async function restart(session: Session): Promise<void> {
  session.phase('a restart')
  await session.start()
  await session.write(1)
  // A topic can take writes before the metadata group has a leader, and the rule must not count that election.
  if (session.cluster.lab.has('failover')) await session.cluster.lab.leader()
}

/** Before and after the disk has recovered. */
async function writeAfterError(session: Session, node: NodeId): Promise<void> {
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
