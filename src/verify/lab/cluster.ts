import {ChronikError, EXIT} from '../../base/errors.ts'
import type {GroupAddress, GroupName, Index, NodeId} from '../../base/ids.ts'
import {SeededRandom} from '../../base/random.ts'
import {
  type Action,
  type ActionResult,
  faultNames,
  hadEffect,
  type LinkShape,
  type Selector,
} from '../../contracts/action.ts'
import {hidesQuorum} from '../../contracts/attached.ts'
import type {LinkView} from '../../contracts/faults.ts'
import {type GroupState, isInSync, type NodeLive, outOfSync} from '../../contracts/node-state.ts'
import type {ClusterSnapshot, NodeReading, NodeView} from '../../contracts/supervisor-protocol.ts'
import {contractOf} from '../../engines/index.ts'
import type {Codecs} from '../../formats/kafka/codecs.ts'
import {recordsByLog} from '../../inspect/client-records.ts'
import {readNode} from '../../inspect/node.ts'
import {CRASH_POINTS, type CrashPoint} from '../../io/crash-points.ts'
import {nodeFiles} from '../../io/node/read-only-files.ts'
import type {DiskReading, GroupReading, MetadataReading} from '../../judge/evidence.ts'
import {addressOf, replicasOf, replicasOfEach} from '../../judge/replicas.ts'
import {disagreements, notCarriedOut, wasDeleted} from '../../judge/topic-orders.ts'
import {lacksTopicOf} from '../../judge/topics-gone.ts'
import {some} from '../../judge/words.ts'
import type {SupervisorClient} from '../../supervisor/client.ts'
import {after} from '../../workload/after.ts'
import {collectDisk} from '../evidence/collect.ts'
import {Copies} from '../evidence/copies.ts'
import type {EvidenceBook} from '../evidence/evidence-book.ts'
import {lacks, whyUnreadable} from '../evidence/lacking.ts'
import {LogsBefore} from '../evidence/logs-before.ts'
import {DeadNodeFiles} from '../evidence/node-files.ts'
import {type DiskLogs, SharedLogs} from '../evidence/shared-log.ts'
import type {
  Cluster,
  ClusterState,
  CutHow,
  Fact,
  NemesisDone,
  NemesisSpec,
  NodeHandle,
  Ordered,
  Undoable,
} from './api.ts'
import {leaderOf, leaderOfMost, leaderOfPartition, majorityCrashed} from './leaders.ts'
import {nemesis} from './nemesis.ts'
import {ClusterUnusable} from './unusable.ts'
import {WaitLimits} from './wait-limits.ts'

/** A fact was not seen in time. */
export class NotSeen extends ChronikError {
  constructor(withinMs: number, last: string) {
    super('CHRONIK_NOT_SEEN', EXIT.failed, `not seen within ${withinMs} ms; last seen: ${last}`)
  }
}

const POLL_MS = 30
const ANSWER_WITHIN_MS = 1_500
const ANSWERS: ReadonlySet<string> = new Set(['up', 'starting', 'refused'])
const DEAD: ReadonlySet<string> = new Set(['killed', 'stopped', 'CRASHED'])

/** The cluster as a lab sees it: orders go to the supervisor, answers and pushed changes go into the evidence. */
export class LabCluster implements Cluster {
  readonly #handles = new Map<NodeId, NodeHandle>()
  readonly acks: '1' | 'all'
  readonly #client: SupervisorClient
  readonly #book: EvidenceBook
  readonly #runDir: string
  readonly #seed: number
  readonly #random: SeededRandom
  readonly #signal: AbortSignal
  readonly isScratch: boolean
  readonly #copies: Copies
  #before = new LogsBefore([], false)
  readonly failoverTimeoutMs: number
  readonly servesStaleMetadata: boolean
  readonly patienceMs: number
  readonly cutOffNodesMislead: boolean
  readonly checksQuorum: boolean
  readonly showsElections: boolean
  readonly waits: WaitLimits
  /** A directory of an attached node held no log that chronik can decode. */
  hasUnknownFiles = false
  readonly #codecs: Codecs | undefined
  readonly #catchesUpByIsr: boolean
  readonly cannot: Cluster['cannot']
  /** Its nodes tell of the metadata group alone. */
  readonly #opaqueTopics: boolean
  readonly losesPower: boolean
  readonly syncsOnlyWith: string | undefined
  readonly crashPoints: readonly CrashPoint[]
  #snapshot: ClusterSnapshot
  readonly #waiting = new Set<() => void>()
  /** Until the next order: the part of the logs that is compared, and what disks hold of it. */
  #shared: SharedLogs | undefined
  #lastLook: Promise<void> = Promise.resolve()
  #nextLook: Promise<ClusterState> | undefined

  constructor(o: {
    client: SupervisorClient
    snapshot: ClusterSnapshot
    book: EvidenceBook
    runDir: string
    seed: number
    signal: AbortSignal
    /** It is the lab's own: its files may be damaged. */
    isScratch: boolean
    /** Every kill is a power loss. */
    powerLoss?: boolean
    syncsOnlyWith?: string
    codecs?: Codecs
  }) {
    this.#client = o.client
    this.isScratch = o.isScratch
    this.#book = o.book
    this.#runDir = o.runDir
    this.#seed = o.seed
    this.#random = new SeededRandom(o.seed)
    this.#signal = o.signal
    this.losesPower = o.powerLoss ?? false
    this.syncsOnlyWith = o.syncsOnlyWith
    this.#snapshot = o.snapshot
    const {attached, engine} = o.snapshot
    const {cannot, rules} = contractOf(o.snapshot)
    this.crashPoints = cannot['crash-points'] === undefined ? CRASH_POINTS : []
    this.cannot = cannot
    this.failoverTimeoutMs = rules.leaderWithinMs
    this.servesStaleMetadata = rules.cutOffNodesMislead
    this.patienceMs = rules.leaderWithinMs
    this.cutOffNodesMislead = rules.cutOffNodesMislead
    this.checksQuorum = !rules.leadsWithoutQuorum
    this.showsElections = !hidesQuorum(attached)
    this.waits = new WaitLimits(rules.leaderWithinMs)
    this.#codecs = o.codecs
    this.#catchesUpByIsr = rules.catchesUpByIsr === true
    this.acks = rules.loadAcks
    this.#opaqueTopics = rules.opaqueTopics
    // In a cluster of somebody's own no lab writes into files; where power can be cut their ends may change.
    const untouched = !o.isScratch && engine === 'embedded' && o.snapshot.disk !== 'lossy'
    this.#copies = new Copies(o.runDir, {linksSealed: untouched})
  }

  /** Those that there are now: orders may add and remove some. */
  get nodes(): readonly NodeHandle[] {
    return this.#snapshot.nodes.map(({id}) => {
      const handle = this.#handles.get(id) ?? this.#handle(id)
      this.#handles.set(id, handle)
      return handle
    })
  }

  /** From here on everything that nodes tell is kept; what lay in their logs before that is not of this run. */
  async watch(): Promise<void> {
    this.changed(
      await this.#client.subscribe({
        event: e => this.#book.event(e),
        changed: s => this.changed(s),
        group: g => {
          this.#book.change(g)
          this.#wake()
        },
      }),
    )
    this.#before = new LogsBefore(await this.#ask(this.#snapshot.nodes.map(n => n.id)), this.#opaqueTopics)
  }

  changed(snapshot: ClusterSnapshot): void {
    this.#snapshot = snapshot
    this.#book.picture(snapshot)
    this.#wake()
  }

  snapshot(): ClusterSnapshot {
    return this.#snapshot
  }

  node(id: NodeId): NodeHandle {
    const found = this.nodes.find(n => n.id === id)
    if (!found) throw new ChronikError('CHRONIK_LAB', EXIT.usage, `the cluster has no n${id}`)
    return found
  }

  async leader(group?: GroupName, except: readonly NodeHandle[] = []): Promise<NodeHandle> {
    const others = (r: NodeReading): boolean => !except.some(n => n.id === r.node)
    const isPartition = this.#opaqueTopics && group !== undefined && group !== this.#snapshot.group
    const find = isPartition ? leaderOfPartition : hidesQuorum(this.#snapshot.attached) ? leaderOfMost : leaderOf
    // Nobody but the lab starts a node of its own cluster that has crashed.
    const isHopeless = this.isScratch && majorityCrashed(this.#snapshot)
    const withinMs = isHopeless && group === undefined ? ANSWER_WITHIN_MS : this.patienceMs
    try {
      return this.node(await this.until(s => find(s.readings.filter(others), group ?? s.snapshot.group), {withinMs}))
    } catch (error) {
      if (!(error instanceof NotSeen) || this.#book.wasDisturbed || except.length > 0) throw error
      throw new ClusterUnusable(`a leader of ${group ?? this.#snapshot.group} was ${error.message}`)
    }
  }

  async follower(group: GroupName = this.#snapshot.group): Promise<NodeHandle> {
    const leader = await this.leader(group)
    const up = new Set(this.#snapshot.nodes.flatMap(n => (n.state === 'up' ? [n.id] : [])))
    const others = (await this.replicas(group)).filter(n => n !== leader && up.has(n.id))
    if (others.length === 0) throw new ChronikError('CHRONIK_LAB', EXIT.unknown, `no follower of ${group} is up`)
    // Without the only node that clients know, writes would stop for a reason that is not the broker's.
    const spare = others.filter(n => !this.#isOnlyAddress(n.id))
    const drawn = spare.length > 0 ? spare : others
    return drawn[this.#random.below(drawn.length)]
  }

  #isOnlyAddress(id: NodeId): boolean {
    const {bootstrap, nodes} = this.#snapshot
    return bootstrap.length === 1 && nodes.some(n => n.id === id && `${n.kafka.host}:${n.kafka.port}` === bootstrap[0])
  }

  async replicas(group: GroupName = this.#snapshot.group): Promise<NodeHandle[]> {
    if (hidesQuorum(this.#snapshot.attached) && group === this.#snapshot.group) return [...this.nodes]
    const {members, readings} = await this.until(
      s => {
        const members = replicasOf(s.readings, group)
        return members && {members, readings: s.readings}
      },
      {withinMs: this.patienceMs},
    )
    // Kafka's brokers follow the metadata without being members of its group.
    const follows = (id: NodeId): boolean =>
      readings.some(r => r.node === id && r.live?.groups.some(g => g.group === group && !g.former))
    return this.nodes.filter(n => members.includes(n.id) || follows(n.id))
  }

  kill(who: Selector, how: {losesAll?: boolean} = {}): Promise<Ordered> {
    // Another engine may never elect a leader again: it is not waited for longer than its contract allows.
    const patience = this.#opaqueTopics ? {patienceMs: this.patienceMs} : {}
    if (!this.losesPower) return this.act({do: 'kill', who, ...patience})
    return this.act({
      do: 'kill',
      who,
      ...patience,
      powerLoss: true,
      ...(how.losesAll ? {losesAll: true} : {seed: this.#random.u32().toString(16)}),
    })
  }

  async #dieAt(who: Selector, at: string, waitMs: number): Promise<Ordered | undefined> {
    if (!CRASH_POINTS.some(p => p.name === at))
      throw new ChronikError('CHRONIK_LAB', EXIT.usage, `there is no point ${at}`)
    const untilMs = this.#book.now() + waitMs
    // The supervisor waits by the clock on the wall; on a busy machine that is not yet the time that was given.
    for (let leftMs = waitMs; leftMs > POLL_MS; leftMs = Math.round(untilMs - this.#book.now()))
      try {
        return await this.act({do: 'kill', who, at, waitMs: leftMs})
      } catch (error) {
        if ((error as Partial<ChronikError>).code !== 'CHRONIK_NOT_REACHED') throw error
        this.changed(await this.#client.snapshot())
      }
    return undefined
  }

  start(who?: Selector): Promise<Ordered> {
    // What lies on the disks and whether they catch up is judged here: the order is done when the nodes are up.
    return this.act({do: 'start', patienceMs: 0, ...(who ? {who} : {})})
  }

  restart(who: Selector): Promise<Ordered> {
    return this.act({do: 'restart', who})
  }

  partition(who: Selector | readonly NodeId[][], how: CutHow = {}): Promise<Undoable> {
    const whom = 'length' in who ? {groups: who.map(g => [...g])} : {who}
    return this.#undoable({do: 'partition', ...whom, ...how})
  }

  link(from: NodeId, to: NodeId, shape: LinkShape): Promise<Undoable> {
    return this.#undoable({do: 'link', from, to, shape})
  }

  slowDisks(who: Selector, byMs: number): Promise<Undoable> {
    return this.#undoable({do: 'disk', who, trouble: {syncDelayMs: byMs}})
  }

  links(): Promise<LinkView[]> {
    return this.#client.links()
  }

  nemesis(spec: NemesisSpec): Promise<NemesisDone> {
    return nemesis(spec, this.#seed.toString(16), {
      nodes: this.nodes.map(n => n.id),
      cannot: this.cannot,
      now: this.#book.now,
      pause: ms => after(ms, this.#signal),
      over: () => this.#signal.aborted,
      act: action => this.act(action),
    })
  }

  heal(): Promise<Ordered> {
    return this.act({do: 'heal'})
  }

  /** A fault with a name of its own: it is undone by that. */
  async #undoable(action: Action): Promise<Undoable> {
    const ordered = await this.act(action)
    return {...ordered, undo: () => this.act({do: 'heal', faults: faultNames(ordered)})}
  }

  async act(action: Action): Promise<Ordered> {
    this.#shared = undefined
    const before = new Map(this.#snapshot.nodes.map(n => [n.id, n.incarnation ?? n.live?.incarnation ?? '']))
    const atMs = this.#book.now()
    this.#book.orders(action)
    const result = await this.#send(action).catch(async error => {
      // What the others recovered is judged all the same.
      if (action.do === 'start' || action.do === 'restart') await this.#answersOfBegun(before, atMs)
      throw error
    })
    this.changed(await this.#client.snapshot())
    const doneAtMs = this.#book.now()
    const nodes = result.did.filter(hadEffect).map(d => d.node)
    this.#book.acted(action, result, {atMs, doneAtMs, before, snapshot: this.#snapshot})
    if (action.do === 'start' || action.do === 'restart') await this.#answersOf(nodes, before, atMs)
    if (action.do === 'start' && nodes.length === this.nodes.length) this.waits.restartedAll()
    return {...result, atMs, doneAtMs}
  }

  /** The supervisor waits for an election after a kill, and for a restarted node. A failing run limits both. */
  async #send(action: Action): Promise<ActionResult> {
    if (!this.waits.hasFailed || (action.do !== 'kill' && action.do !== 'restart') || action.patienceMs === 0)
      return this.#client.act(action)
    const send = async (patienceMs: number): Promise<{result: ActionResult; isLate: boolean}> => {
      const beganMs = this.#book.now()
      const result = await this.#client.act({...action, patienceMs})
      const tookMs = this.#book.now() - beganMs
      const hasSlowNode = action.do === 'kill' || result.did.some(d => (d.afterMs ?? 0) >= patienceMs)
      return {result, isLate: tookMs >= patienceMs && hasSlowNode}
    }
    return (await this.waits.wait(action.patienceMs ?? this.patienceMs, send, done => !done.isLate)).result
  }

  /** Does a working cluster deny that this topic exists, although the lab has not asked to delete it? */
  async isTopicMissing(topic: string): Promise<boolean> {
    const {health, nodes} = this.#snapshot
    if (health !== 'HEALTHY' && health !== 'DEGRADED') return false
    if (wasDeleted(`${topic}/0`, this.#book.evidence.topicOrders)) return false
    const readings = await this.#ask(nodes.flatMap(n => (n.state === 'up' ? [n.id] : [])))
    return readings.every(({live}) => live && !live.topicsUnknown && !live.topics.some(t => t.name === topic))
  }

  /** Of those that were started, though the order failed; one that has crashed may have told its log first. */
  async #answersOfBegun(before: ReadonlyMap<NodeId, string>, orderedAtMs: number): Promise<void> {
    this.changed(await this.#client.snapshot())
    const begun = this.#snapshot.nodes.flatMap(n => (n.incarnation === before.get(n.id) ? [] : [n.id]))
    await this.#answersOf(begun, before, orderedAtMs)
  }

  /** The first answer of each new life: what its recovery found. */
  async #answersOf(nodes: readonly NodeId[], before: ReadonlyMap<NodeId, string>, orderedAtMs: number): Promise<void> {
    let open = nodes.filter(n => this.#snapshot.nodes.some(v => v.id === n && v.state !== 'stopped'))
    const untilMs = this.#book.now() + ANSWER_WITHIN_MS
    while (open.length > 0 && this.#book.now() < untilMs && !this.#signal.aborted) {
      const readings = await this.#ask(open)
      const left: NodeId[] = []
      for (const node of open) {
        const reading = readings.find(r => r.node === node)
        const written = reading?.told ? reading.incarnation : undefined
        const incarnation = reading?.live?.incarnation ?? written ?? this.#book.lifeAfter(node, before.get(node) ?? '')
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

  async ask(id: NodeId): Promise<NodeReading> {
    const [reading] = await this.#ask([id])
    return reading
  }

  async topics(): Promise<void> {
    const askedAtMs = this.#book.now()
    const {topicOrders: orders} = this.#book.evidence
    const ask = async (limitMs: number): Promise<boolean> => {
      for (;;) {
        const readings = await this.#ask(this.#snapshot.nodes.map(n => n.id))
        const answers = topicsIn(readings, askedAtMs)
        const differences = notCarriedOut(orders, answers).length + disagreements(orders, answers).length
        const isSettled = differences === 0 && !readings.some(r => r.live?.topicsUnknown)
        // A node hears of a change a moment after another one has acknowledged it. What differs for longer is judged.
        if (isSettled || this.#book.now() >= askedAtMs + limitMs || this.#signal.aborted) {
          this.#book.topics(answers)
          return isSettled
        }
        await this.#pause(POLL_MS)
      }
    }
    await this.waits.wait(this.patienceMs, ask, isSettled => isSettled)
  }

  async disks(): Promise<DiskReading[]> {
    return Promise.all(this.nodes.map(n => n.disk()))
  }

  async until<T>(fact: Fact<T>, o: {withinMs: number}): Promise<T> {
    let last: ClusterState | undefined
    const found = await this.#watchFor(fact, o.withinMs, s => {
      last = s
    })
    if (found === undefined) throw new NotSeen(o.withinMs, last ? inWords(last, this.#catchesUpByIsr) : 'nothing')
    return found
  }

  seen<T>(fact: Fact<T>, o: {withinMs: number}): Promise<T | undefined> {
    return this.#watchFor(fact, o.withinMs, () => undefined)
  }

  /** Copies every disk as it is now, so that a verdict can say where a lost record still is. */
  search(): void {
    for (const view of this.#snapshot.nodes) {
      if (whyUnreadable(this.#snapshot, view) !== undefined) continue
      const after = DEAD.has(view.state) ? (view.incarnation ?? '') : ''
      this.#copy(view, after)
    }
  }

  #copy(view: NodeView, after: string): DiskReading {
    const written = new Set(this.#opaqueTopics ? this.#book.evidence.history.map(o => o.topic) : [])
    const reading = collectDisk({
      node: view.id,
      dataDir: view.dataDir,
      runDir: this.#runDir,
      copies: this.#copies,
      after,
      atMs: this.#book.now(),
      codecs: this.#codecs,
      above: (group, topicId) => this.#before.lastOf(group, topicId, written),
      before: this.#book.evidence.disks.findLast(d => d.node === view.id),
    })
    // A running broker has logs. If none is found in its directory, that is not evidence of an empty disk.
    if (this.#snapshot.attached && reading.groups.length === 0) this.hasUnknownFiles = true
    else this.#book.disk(reading)
    return reading
  }

  /** Keeps what lies on the disks in the end: `nodes/nN-end`. */
  keepDisks(): void {
    for (const {id, dataDir} of this.#snapshot.nodes) this.#copies.take(id, dataDir, `nodes/n${id}-end`)
  }

  /** A step is over: copies that nothing rests on go. */
  stepOver(o: {passed: boolean}): void {
    this.#copies.stepOver(o)
  }

  #handle(id: NodeId): NodeHandle {
    const one: Selector = {nodes: [id]}
    const caughtUp = (): Fact<ClusterState> => this.#caughtUp(id)
    const opened = (): Fact<NodeLive> => this.#opened(id)
    return {
      id,
      kill: () => this.kill(one),
      dieAt: (point, o) => this.#dieAt(one, point, o.withinMs),
      stop: () => this.act({do: 'stop', who: one}),
      start: () => this.start(one),
      resume: () => this.act({do: 'resume', who: one}),
      pause: () => this.#undoable({do: 'pause', who: one}),
      isolate: how => this.partition(one, how),
      state: () => this.ask(id),
      disk: async () => {
        const view = this.#dead(id)
        // What cannot be read is no evidence: checks say what it would need.
        if (whyUnreadable(this.#snapshot, view) !== undefined)
          return {node: id, dir: '', after: '', copiedAtMs: this.#book.now(), groups: [], records: []}
        return this.#copy(view, this.#book.lastLife(id))
      },
      files: new DeadNodeFiles({
        node: id,
        dataDir: () => {
          const view = this.#dead(id)
          if (this.#snapshot.attached) throw lacks(`n${id} is not of the lab: nothing is written beside its files`)
          return view.dataDir
        },
        may: this.isScratch,
        damaged: (what, why) => this.#book.damaged(what, id, why),
      }),
      logHash: () => this.#logHash(id),
      // Each waiting begins with a target of its own.
      get caughtUp() {
        return caughtUp()
      },
      get opened() {
        return opened()
      },
    }
  }

  #dead(id: NodeId): NodeView {
    const view = this.#view(id)
    if (DEAD.has(view.state)) return view
    throw new ChronikError('CHRONIK_LAB', EXIT.usage, `n${id} is ${view.state}: its files are for when it is dead`)
  }

  #view(id: NodeId): NodeView {
    const view = this.#snapshot.nodes.find(n => n.id === id)
    if (!view) throw new ChronikError('CHRONIK_LAB', EXIT.usage, `the cluster has no n${id}`)
    return view
  }

  /**
   * The target is what was committed anywhere at the first look: under load the log never stands still. It has to hold
   * the groups of which it is a replica, and who that is may change meanwhile: a topic is deleted, a replica is moved.
   */
  #caughtUp(id: NodeId): Fact<ClusterState> {
    if (hidesQuorum(this.#snapshot.attached))
      return state => {
        const own = state.readings.find(r => r.node === id)?.live
        if (!own || !isInSync(own)) return undefined
        this.#book.caughtUp(id, own.incarnation)
        return state
      }
    // When all were dead nobody has opened a topic yet: what it held itself it must have opened too.
    const held = this.#copied(id)?.filter(g => g.entries > 0) ?? []
    let target: Map<GroupAddress, Index> | undefined
    return state => {
      if (!target) {
        if (leaderOf(state.readings, state.snapshot.group) === undefined) return undefined
        target = commits(state.readings)
      }
      const {live: own, source} = state.readings.find(r => r.node === id) ?? {}
      // A log names no leader: who is in the leader's term follows it.
      const {leaderTerm} = state.snapshot
      const follows = (g: GroupState): boolean => g.leader !== 0 || (source === 'log' && g.term === leaderTerm)
      const replicas = replicasOfEach(state.readings)
      if (!own || !speaksOf(own, stillThere(held, state), replicas)) return undefined
      if (this.#catchesUpByIsr && !isInSync(own)) return undefined
      for (const [address, index] of target) {
        const here = own.groups.find(g => addressOf(g) === address)
        if ((!here || here.former) && !replicas.get(address)?.includes(id)) continue
        if (!here || Math.min(here.synced, here.commit, here.applied) < index || !follows(here)) return undefined
      }
      this.#book.caughtUp(id, own.incarnation)
      return state
    }
  }

  /** A node opens its groups one after the other, those of topics some time after it has answered first. */
  #opened(id: NodeId): Fact<NodeLive> {
    const copy = this.#copied(id)
    if (!copy)
      throw new ChronikError('CHRONIK_LAB', EXIT.usage, `no copy of n${id} was taken: n${id}.disk() comes first`)
    return state => {
      const live = state.readings.find(r => r.node === id)?.live
      return live && speaksOf(live, stillThere(copy, state), replicasOfEach(state.readings)) && live
    }
  }

  /**
   * The groups on the newest copy of a node that it will tell of: not of topics that were deleted, nor of any where
   * they are no groups.
   */
  #copied(id: NodeId): GroupReading[] | undefined {
    const {disks, topicOrders} = this.#book.evidence
    const silent = (group: GroupName): boolean =>
      (this.#opaqueTopics && group !== this.#snapshot.group) || wasDeleted(group, topicOrders)
    return disks.findLast(d => d.node === id)?.groups.filter(g => !silent(g.group))
  }

  async #logHash(id: NodeId): Promise<string> {
    if (!this.#shared) {
      const up = this.#snapshot.nodes.filter(n => n.state === 'up').map(n => n.id)
      const lives = (await this.#ask(up)).flatMap(r => r.live ?? [])
      this.#shared = new SharedLogs(lives, node => this.#logsOf(node))
    }
    return this.#shared.hashOf(id)
  }

  #logsOf(id: NodeId): DiskLogs {
    const view = this.#view(id)
    const why = whyUnreadable(this.#snapshot, view)
    if (why !== undefined) throw lacks(why)
    const {dataDir} = view
    return {groups: readNode(nodeFiles, dataDir), eachRecord: recordsByLog(nodeFiles, dataDir, this.#codecs)}
  }

  async #ask(nodes: readonly NodeId[]): Promise<NodeReading[]> {
    const readings = await this.#client.ask([...nodes])
    return this.#book.readings(readings)
  }

  #watchFor<T>(fact: Fact<T>, withinMs: number, look: (s: ClusterState) => void): Promise<T | undefined> {
    return this.waits.wait(
      withinMs,
      limitMs => this.#poll(fact, limitMs, look),
      found => found !== undefined,
    )
  }

  async #poll<T>(fact: Fact<T>, withinMs: number, look: (s: ClusterState) => void): Promise<T | undefined> {
    const untilMs = this.#book.now() + withinMs
    for (;;) {
      const state = await this.#look()
      look(state)
      const found = fact(state)
      if (found !== undefined && found !== false) return found
      const left = untilMs - this.#book.now()
      if (left <= 0 || this.#signal.aborted) return undefined
      await this.#pause(Math.min(left, POLL_MS))
    }
  }

  /**
   * The cluster as it is now. Whoever asks while a look is under way gets the next one, together with all who ask
   * meanwhile: many wait at once (each node for itself, when all were restarted), and each look asks every node.
   */
  #look(): Promise<ClusterState> {
    this.#nextLook ??= this.#lastLook.then(() => {
      this.#nextLook = undefined
      const look = this.#askAll()
      this.#lastLook = look.then(
        () => undefined,
        () => undefined,
      )
      return look
    })
    return this.#nextLook
  }

  async #askAll(): Promise<ClusterState> {
    const readings = await this.#ask(this.#snapshot.nodes.filter(n => ANSWERS.has(n.state)).map(n => n.id))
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

  /** Waits, or until something was told. */
  #pause(ms: number): Promise<void> {
    return new Promise(resolve => {
      const end = (): void => {
        clearTimeout(timer)
        this.#waiting.delete(soon)
        resolve()
      }
      const timer = setTimeout(end, ms)
      // Several changes arrive together: one look for all of them.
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

/** The node has opened or refused each of these groups, but for those that have other replicas by now. */
function speaksOf(
  live: NodeLive,
  groups: readonly GroupReading[],
  replicas: ReadonlyMap<GroupAddress, readonly NodeId[]>,
): boolean {
  const told = new Set([...live.groups, ...live.refused].map(g => g.group))
  return groups.every(g => told.has(g.group) || replicas.get(addressOf(g))?.includes(live.node) === false)
}

/** Without those whose topic somebody else has deleted: whoever leads the metadata does not know it any more. */
function stillThere(held: readonly GroupReading[], {readings, snapshot}: ClusterState): readonly GroupReading[] {
  const leader = leaderOf(readings, snapshot.group)
  const live = readings.find(r => r.node === leader)?.live
  return live ? held.filter(g => !lacksTopicOf(live, g)) : held
}

function topicsIn(readings: readonly NodeReading[], askedAtMs: number): MetadataReading[] {
  return readings.flatMap(({live, monotonicMs: atMs, node}) => {
    if (!live || live.topicsUnknown) return []
    const topics = Object.fromEntries(live.topics.map(({id, name, partitions}) => [name, {id, partitions}]))
    return {node, askedAtMs, atMs, topics}
  })
}

function commits(readings: readonly NodeReading[]): Map<GroupAddress, Index> {
  const found = new Map<GroupAddress, Index>()
  for (const r of readings)
    for (const g of r.live?.groups ?? []) found.set(addressOf(g), Math.max(found.get(addressOf(g)) ?? 0, g.commit))
  return found
}

function inWords(state: ClusterState, withIsr: boolean): string {
  const words = state.snapshot.nodes.map(n => {
    const live = state.readings.find(r => r.node === n.id)?.live
    const group = live?.groups.find(g => g.group === state.snapshot.group)
    return group ? `n${n.id} ${group.role} at term ${group.term}, commit ${group.commit}` : `n${n.id} ${n.state}`
  })
  const behind = state.readings.flatMap(({live, node}) => {
    const partitions = live && withIsr ? outOfSync(live).map(p => `${p.topic}/${p.partition}`) : []
    return partitions.length > 0 ? `n${node} outside the ISR of ${some(partitions)}` : []
  })
  return [...behind, ...words].join('; ')
}
