import {brokersOf} from '../base/contracts/layout.ts'
import {type GroupChange, outOfSync} from '../base/contracts/node-state.ts'
import {hasCommitIndex} from '../base/contracts/reported-indexes.ts'
import type {ClusterSnapshot, NodeReading, NodeView} from '../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT} from '../base/errors.ts'
import type {GroupName, NodeId} from '../base/ids.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {some} from '../base/lists.ts'
import type {MetadataReading} from '../checks/evidence.ts'
import {disagreements, notCarriedOut, wasDeleted} from '../checks/topic-orders.ts'
import type {SupervisorClient} from '../cluster/supervisor/client.ts'
import type {ClusterState, Condition} from './api.ts'
import type {ConditionInfo} from './condition-info.ts'
import type {EvidenceBook} from './evidence/evidence-book.ts'
import type {Limit, WaitLimits} from './wait-limits.ts'

/** A condition was not met in time. */
export class NotSeen extends ChronikError {
  constructor(o: {awaited?: string; withinMs: number; impossible?: string; last: string}) {
    const how = o.impossible === undefined ? `within ${o.withinMs} ms` : `because ${o.impossible}`
    const what =
      o.awaited === undefined ? `not seen ${how}` : `gave up waiting for ${o.awaited} ${how.replace('within', 'after')}`
    super('CHRONIK_NOT_SEEN', EXIT.failed, `${what}; last seen: ${o.last}`)
  }
}

/** How a wait ended. */
interface Outcome<T> {
  found?: T
  last: ClusterState
  impossible?: string
}

export const POLL_MS = 30
/** An external broker is left alone for several times as long as its last query took, so that a slow one can work. */
const REST = {queries: 3, msMax: 400}
/**
 * A long wait polls less often: after a share of its time so far, but at least so many times in a failover timeout. A
 * change of a role ends that pause.
 */
const LONG_WAIT = {share: 1 / 4, pollsPerFailover: 200}
const RESPONSE_WITHIN_MS = 1_500
const RESPONSIVE_STATES: ReadonlySet<string> = new Set(['up', 'starting', 'refused'])

/** Follows the state of a cluster, records it as evidence, and waits for conditions on it. */
export class ClusterObserver {
  /** Of every node that has been seen. */
  readonly logFiles = new Map<NodeId, string>()
  /** Has any state of the metadata group had a commit index? Undefined: no node has reported a state yet. */
  showsCommitIndex: boolean | undefined
  readonly #client: SupervisorClient
  readonly #book: EvidenceBook
  readonly #signal: AbortSignal
  readonly #waits: WaitLimits
  readonly #catchesUpByIsr: boolean
  readonly #waiting = new Set<() => void>()
  readonly #leaderListeners = new Set<(group: GroupName) => void>()
  /** The last role and term of each replica. */
  readonly #roles = new Map<string, string>()
  /** Unless the nodes push their changes, those come from the queries, so only a new role may cause another. */
  readonly #isPushed: boolean
  readonly #pauseMsMax: number
  #queryMs = 0
  #snapshot: ClusterSnapshot
  #lastQuery: Promise<void> = Promise.resolve()
  #nextQuery: Promise<ClusterState> | undefined

  constructor(o: {
    client: SupervisorClient
    snapshot: ClusterSnapshot
    book: EvidenceBook
    signal: AbortSignal
    waits: WaitLimits
    catchesUpByIsr: boolean
    isPushed: boolean
    failoverTimeoutMs: number
  }) {
    this.#client = o.client
    this.#snapshot = o.snapshot
    this.#book = o.book
    this.#signal = o.signal
    this.#waits = o.waits
    this.#isPushed = o.isPushed
    this.#pauseMsMax = o.failoverTimeoutMs / LONG_WAIT.pollsPerFailover
    this.#catchesUpByIsr = o.catchesUpByIsr
  }

  get snapshot(): ClusterSnapshot {
    return this.#snapshot
  }

  view(id: NodeId): NodeView {
    const view = this.#snapshot.nodes.find(n => n.id === id)
    if (!view) throw new ChronikError('CHRONIK_LAB', EXIT.usage, `the cluster has no n${id}`)
    return view
  }

  /** Records every event and state change from now on. */
  async subscribe(): Promise<void> {
    this.#changed(
      await this.#client.subscribe({
        event: e => this.#book.event(e),
        changed: s => this.#changed(s),
        group: g => {
          this.#book.change(g)
          const isNewRole = this.#isNewRole(g)
          if (isNewRole && g.role === 'leader') for (const listener of this.#leaderListeners) listener(g.group)
          if (this.#isPushed || isNewRole) this.#wake()
        },
      }),
    )
    this.#recordQuietStates()
  }

  /** Calls `listener` whenever a node is seen to have become the leader of a group. */
  onLeader(listener: (group: GroupName) => void): void {
    this.#leaderListeners.add(listener)
  }

  #isNewRole({node, group, role, term}: GroupChange & {node: NodeId}): boolean {
    const [replica, now] = [`${node} ${group}`, `${role} ${term}`]
    const before = this.#roles.get(replica)
    this.#roles.set(replica, now)
    return now !== before
  }

  /** A write changes a state that has a commit index. Other states, and so the first leader, would go unrecorded. */
  #recordQuietStates(): void {
    for (const {id: node, live, state} of this.#snapshot.nodes) {
      if (!live || state !== 'up') continue
      const {incarnation, sequence, monotonicMs} = live
      for (const group of live.groups.filter(one => !hasCommitIndex(one))) {
        const hasChanged = this.#book.evidence.changes.some(c => c.node === node && c.group === group.group)
        if (!hasChanged) this.#book.change({...group, node, incarnation, sequence, monotonicMs, wallMs: Date.now()})
      }
    }
  }

  #noteCommitIndex(nodes: ReadonlyArray<Pick<NodeReading, 'live'>>): void {
    if (this.showsCommitIndex) return
    const states = nodes.flatMap(({live}) => live?.groups.filter(({group}) => group === this.#snapshot.group) ?? [])
    if (states.length > 0) this.showsCommitIndex = states.some(hasCommitIndex)
  }

  async refresh(): Promise<void> {
    this.#changed(await this.#client.snapshot())
  }

  #changed(snapshot: ClusterSnapshot): void {
    this.#snapshot = snapshot
    for (const {id, logFile} of snapshot.nodes) this.logFiles.set(id, logFile)
    this.#book.recordSnapshot(snapshot)
    this.#noteCommitIndex(snapshot.nodes)
    if (this.#isPushed) this.#wake()
  }

  /** Does a working cluster report this topic as missing, although the lab has not deleted it? */
  async isTopicMissing(topic: string): Promise<boolean> {
    const {health} = this.#snapshot
    if (health !== 'HEALTHY' && health !== 'DEGRADED') return false
    if (wasDeleted(`${topic}/0`, this.#book.evidence.topicOrders)) return false
    const readings = await this.ask(brokersOf(this.#snapshot).flatMap(n => (n.state === 'up' ? [n.id] : [])))
    return readings.every(({live}) => live && !live.topicsUnknown && !live.topics.some(t => t.name === topic))
  }

  /** After a start that failed: records the nodes that did start. One that crashed may have logged its recovery. */
  async recordPartialStart(before: ReadonlyMap<NodeId, string>, orderedAtMs: number): Promise<void> {
    await this.refresh()
    const begun = this.#snapshot.nodes.flatMap(n => (n.incarnation === before.get(n.id) ? [] : [n.id]))
    await this.recordStarts(begun, before, orderedAtMs)
  }

  /** Records the first response of each new process, which has the result of its recovery. */
  async recordStarts(
    nodes: readonly NodeId[],
    before: ReadonlyMap<NodeId, string>,
    orderedAtMs: number,
  ): Promise<void> {
    let open = nodes.filter(n => this.#snapshot.nodes.some(v => v.id === n && v.state !== 'stopped'))
    const timeout = timeoutClock.start(RESPONSE_WITHIN_MS)
    for (let isLast = false; open.length > 0 && !isLast && !this.#signal.aborted; ) {
      const readings = await this.ask(open)
      isLast = timeout.isOver
      const left: NodeId[] = []
      for (const node of open) {
        const reading = readings.find(r => r.node === node)
        const written = reading?.told ? reading.incarnation : undefined
        const reported =
          reading?.live?.incarnation ?? written ?? this.#book.incarnationAfter(node, before.get(node) ?? '')
        // Some brokers respond only once they have a quorum.
        const silent = isLast ? this.#snapshot.nodes.find(v => v.id === node && v.state === 'up') : undefined
        const incarnation = reported ?? silent?.incarnation
        if (incarnation !== undefined && incarnation !== before.get(node))
          this.#book.started({
            node,
            incarnation,
            previous: before.get(node) ?? '',
            orderedAtMs,
            readyAtMs: this.#book.now(),
          })
        else left.push(node)
      }
      open = left
      if (open.length > 0) await this.#pause(POLL_MS)
    }
  }

  /** Records the topics of every node, once they agree or `withinMs` has passed. */
  async recordTopics(withinMs: number): Promise<void> {
    const askedAtMs = this.#book.now()
    const {topicOrders: orders} = this.#book.evidence
    const ask = async (limit: Limit): Promise<boolean> => {
      for (;;) {
        const readings = await this.ask(brokersOf(this.#snapshot).map(n => n.id))
        const responses = topicsIn(readings, askedAtMs)
        const differences = notCarriedOut(orders, responses).length + disagreements(orders, responses).length
        const isSettled = differences === 0 && !readings.some(r => r.live?.topicsUnknown)
        // A node learns of a change shortly after another one has acknowledged it. Only a longer difference is checked.
        if (
          isSettled ||
          timeoutClock.leftOf(limit.ms, askedAtMs) <= 0 ||
          limit.whyImpossible() ||
          this.#signal.aborted
        ) {
          this.#book.topics(responses)
          return isSettled
        }
        await this.#pause(POLL_MS)
      }
    }
    await this.#waits.wait(withinMs, ask, isSettled => isSettled)
  }

  async until<T>(condition: Condition<T> & ConditionInfo, {withinMs}: {withinMs: number}): Promise<T> {
    const {found, impossible, last} = await this.#watchFor(condition, withinMs)
    if (found !== undefined) return found
    throw new NotSeen({
      awaited: condition.awaited,
      withinMs,
      impossible,
      last: describeState(last, this.#catchesUpByIsr),
    })
  }

  async seen<T>(condition: Condition<T>, {withinMs}: {withinMs: number}): Promise<T | undefined> {
    return (await this.#watchFor(condition, withinMs)).found
  }

  async ask(nodes: readonly NodeId[]): Promise<NodeReading[]> {
    const readings = await this.#client.ask([...nodes])
    this.#noteCommitIndex(readings)
    return this.#book.readings(readings)
  }

  /** Throws if a fault without effect may be why the condition is not met, which is no failure of the broker. */
  async #watchFor<T>(condition: Condition<T> & ConditionInfo, withinMs: number): Promise<Outcome<T>> {
    const outcome = await this.#waits.wait(
      withinMs,
      limit => this.#poll(condition, limit),
      ({found}) => found !== undefined,
      () => this.#whyNoEffect() ?? condition.whyImpossible?.(),
    )
    const why = outcome.found === undefined && withinMs > 0 && this.#whyNoEffect()
    if (why) throw new ChronikError('CHRONIK_NO_EFFECT', EXIT.unknown, why)
    return outcome
  }

  #whyNoEffect(): string | undefined {
    const fault = this.#snapshot.faults?.find(f => f.bypassed)
    return fault && `the ${fault.kind} fault had no effect: ${fault.proof}`
  }

  async #poll<T>(condition: Condition<T>, limit: Limit): Promise<Outcome<T>> {
    const timeout = timeoutClock.start(limit.ms)
    const beganMs = performance.now()
    for (;;) {
      const last = await this.#sharedQuery()
      const found = condition(last)
      if (found !== undefined && found !== false) return {found, last}
      const impossible = limit.whyImpossible()
      const left = timeout.leftMs
      if (left <= 0 || impossible !== undefined || this.#signal.aborted) return {last, impossible}
      const restMs = this.#isPushed ? 0 : Math.min(REST.queries * this.#queryMs, REST.msMax)
      const longWaitMs = Math.min(LONG_WAIT.share * (performance.now() - beganMs), this.#pauseMsMax)
      await this.#pause(Math.min(left, Math.max(POLL_MS, restMs, longWaitMs)))
    }
  }

  /**
   * Polls all nodes. Callers that arrive during a poll share the next one, because many wait at once after a full
   * restart and each poll queries every node.
   */
  #sharedQuery(): Promise<ClusterState> {
    this.#nextQuery ??= this.#lastQuery.then(() => {
      this.#nextQuery = undefined
      const look = this.#queryAll()
      this.#lastQuery = look.then(
        () => undefined,
        () => undefined,
      )
      return look
    })
    return this.#nextQuery
  }

  async #queryAll(): Promise<ClusterState> {
    const beganMs = performance.now()
    const readings = await this.ask(this.#snapshot.nodes.filter(n => RESPONSIVE_STATES.has(n.state)).map(n => n.id))
    this.#queryMs = performance.now() - beganMs
    const answered = readings.filter(r => r.live)
    return {
      atMs: this.#book.now(),
      snapshot: this.#snapshot,
      readings: answered,
      of: (node, group = this.#snapshot.group) =>
        answered.find(r => r.node === node)?.live?.groups.find(g => g.group === group),
      changes: this.#book.evidence.changes,
    }
  }

  /** Waits for `ms`, or until a node pushes a change. */
  #pause(ms: number): Promise<void> {
    return new Promise(resolve => {
      const end = (): void => {
        clearTimeout(timer)
        this.#waiting.delete(soon)
        resolve()
      }
      const timer = setTimeout(end, ms)
      // Changes that arrive together cause one poll.
      const soon = (): void => {
        this.#waiting.delete(soon)
        setTimeout(end, 2)
      }
      this.#waiting.add(soon)
    })
  }

  #wake(): void {
    for (const soon of [...this.#waiting]) soon()
  }
}

function topicsIn(readings: readonly NodeReading[], askedAtMs: number): MetadataReading[] {
  return readings.flatMap(({live, monotonicMs: atMs, node}) => {
    if (!live || live.topicsUnknown) return []
    const topics = Object.fromEntries(live.topics.map(({id, name, partitions}) => [name, {id, partitions}]))
    return {node, askedAtMs, atMs, topics}
  })
}

function describeState(state: ClusterState, withIsr: boolean): string {
  const words = state.snapshot.nodes.map(n => {
    const live = state.readings.find(r => r.node === n.id)?.live
    const group = live?.groups.find(g => g.group === state.snapshot.group)
    if (!group) return `n${n.id} ${n.state}`
    return `n${n.id} ${group.role} at term ${group.term}${hasCommitIndex(group) ? `, commit ${group.commit}` : ''}`
  })
  const behind = state.readings.flatMap(({live, node}) => {
    const partitions = live && withIsr ? outOfSync(live).map(p => `${p.topic}/${p.partition}`) : []
    return partitions.length > 0 ? `n${node} outside the ISR of ${some(partitions)}` : []
  })
  return [...behind, ...words].join('; ')
}
