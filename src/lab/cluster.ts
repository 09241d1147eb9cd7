import {type ActionResult, faultNames, hadEffect, type LinkShape, type Selector} from '../base/contracts/action.ts'
import {
  hasPartitionGroups,
  type Lacks,
  lacksOfEngine,
  lacksOfSize,
  lacksWithoutCommitIndex,
  NEED_NAMES,
  type Need,
  offers,
  unmetNeed,
  withDisksOf,
} from '../base/contracts/capabilities.ts'
import type {KafkaDifference} from '../base/contracts/engine.ts'
import type {LinkTraffic, LinkView} from '../base/contracts/faults.ts'
import {brokersOf, controllersOf} from '../base/contracts/layout.ts'
import type {NodeLive} from '../base/contracts/node-state.ts'
import type {FileSystemModel} from '../base/contracts/power-loss.ts'
import type {ClusterSnapshot, NodeReading, NodeView} from '../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT} from '../base/errors.ts'
import type {GroupName, NodeId} from '../base/ids.ts'
import type {CrashPoint} from '../base/io/crash-points.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {SeededRandom} from '../base/random.ts'
import {lastingDamage} from '../checks/damage.ts'
import type {DiskReading} from '../checks/evidence.ts'
import {replicasOf} from '../checks/replicas.ts'
import {type ActionRecord, actionRecord} from '../cluster/faults/action-record.ts'
import type {Action} from '../cluster/faults/catalogue.ts'
import {frequentCrashPoints} from '../cluster/faults/crash-point.ts'
import {isFilePoint} from '../cluster/faults/file-point.ts'
import type {RequestFault} from '../cluster/faults/kinds/request.ts'
import {nemesis} from '../cluster/faults/nemesis.ts'
import type {SupervisorClient} from '../cluster/supervisor/client.ts'
import {contractOf} from '../engines/index.ts'
import type {Codecs} from '../protocol/kafka/codecs.ts'
import {after} from '../workloads/after.ts'
import type {
  ArmedFault,
  Cluster,
  ClusterState,
  CompletedAction,
  Condition,
  NemesisResult,
  NemesisSpec,
  NodeHandle,
  PartitionOptions,
  Undoable,
} from './api.ts'
import {CatchUp} from './catch-up.ts'
import type {ClusterHooks} from './cluster-hooks.ts'
import {ClusterObserver, NotSeen, POLL_MS} from './cluster-observer.ts'
import {described} from './condition-info.ts'
import type {EvidenceBook} from './evidence/evidence-book.ts'
import {lacks, lacksOfAttached} from './evidence/lacking.ts'
import {LogRecorder} from './evidence/log-captures/recorder.ts'
import {DeadNodeFiles} from './evidence/node-files.ts'
import type {KillTraces} from './kill-traces.ts'
import {watchForLeader} from './leader-by-traffic.ts'
import {leaderOf, leaderOfPartition, majorityCrashed, presumedLeader} from './leaders.ts'
import {NodeDisks} from './node-disks.ts'
import {exitedNodes, exitWords} from './unexpected-exits.ts'
import {ClusterUnusable} from './unusable.ts'
import {type Limit, WaitLimits} from './wait-limits.ts'

const FIRST_OBSERVATION_MS = 8_000
const NO_LEADER_SEEN = 'neither the nodes nor their traffic show a leader'

/** The cluster as a lab sees it: actions go to the supervisor, and their results become evidence. */
export class LabCluster implements Cluster {
  readonly acks: '1' | 'all'
  readonly isTemporary: boolean
  readonly failoverTimeoutMs: number
  readonly sessionTimeoutMs: number
  readonly differsFromKafka: readonly KafkaDifference[]
  readonly servesStaleMetadata: boolean
  readonly checksQuorum: boolean
  readonly cannot: Cluster['cannot']
  readonly losesPower: boolean
  readonly syncsOnlyWith: string | undefined
  readonly promisesFsync: boolean
  readonly minInSyncReplicas: number | undefined
  readonly crashPoints: readonly CrashPoint[]
  readonly waits: WaitLimits
  readonly nodeDisks: NodeDisks
  readonly logRecorder: LogRecorder
  /** For `report shrink`. */
  readonly actions: ActionRecord[] = []
  hasHadNemesis = false
  hooks: ClusterHooks = {awaitCatchUp: () => Promise.reject(lacks('only a lab can judge a recovery'))}
  readonly #observer: ClusterObserver
  readonly #catchUp: CatchUp
  readonly #handles = new Map<NodeId, NodeHandle>()
  readonly #client: SupervisorClient
  readonly #book: EvidenceBook
  readonly #seed: number
  readonly #random: SeededRandom
  readonly #signal: AbortSignal
  readonly #killTraces: KillTraces | undefined
  readonly #brokerLacks: Lacks
  readonly #lacksWithoutCommitIndex: Lacks
  readonly #fileSystem: FileSystemModel | undefined
  #hasShownLeader = false

  constructor(o: {
    client: SupervisorClient
    snapshot: ClusterSnapshot
    book: EvidenceBook
    runDir: string
    seed: number
    signal: AbortSignal
    /** It was created for this run, so its files may be damaged. */
    isTemporary: boolean
    /** Every kill is a power loss. */
    powerLoss?: boolean
    /** Overrides the model of every power loss. */
    fileSystem?: FileSystemModel
    syncsOnlyWith?: string
    promisesFsync?: boolean
    inSyncMin?: number
    codecs?: Codecs
    killTraces?: KillTraces
  }) {
    this.#killTraces = o.killTraces
    this.#client = o.client
    this.isTemporary = o.isTemporary
    this.#book = o.book
    this.#seed = o.seed
    this.#random = new SeededRandom(o.seed)
    this.#signal = o.signal
    this.losesPower = o.powerLoss ?? false
    this.#fileSystem = o.fileSystem
    this.syncsOnlyWith = o.syncsOnlyWith
    this.promisesFsync = o.promisesFsync ?? true
    this.minInSyncReplicas = o.inSyncMin
    const contract = contractOf(o.snapshot)
    const {cannot, rules} = contract
    this.#brokerLacks = withDisksOf(o.snapshot, lacksOfEngine(contract))
    this.#lacksWithoutCommitIndex = lacksWithoutCommitIndex(contract)
    const {controllerQuorum, nodes} = o.snapshot
    if (controllerQuorum && controllerQuorum.voters.length < 3 && nodes.some(n => !n.observer)) {
      const reason = 'some brokers are voters, and the quorum cannot lose one'
      this.addLacks({failover: reason, 'broker-failover': reason})
    }
    this.crashPoints = contract.crashPoints ?? []
    this.cannot = withDisksOf(o.snapshot, {...cannot, ...(o.snapshot.whyNoClock && {clock: o.snapshot.whyNoClock})})
    this.failoverTimeoutMs = rules.leaderWithinMs
    this.sessionTimeoutMs = rules.sessionTimeoutMs ?? rules.leaderWithinMs
    this.differsFromKafka = rules.differsFromKafka ?? []
    this.servesStaleMetadata = rules.servesStaleMetadata ?? true
    this.checksQuorum = !rules.leadsWithoutQuorum
    this.waits = new WaitLimits(rules.leaderWithinMs, () => this.#whyNoQuorumReturns())
    this.acks = rules.loadAcks
    const {catchesUpByIsr = false} = rules
    const opaqueTopics = !hasPartitionGroups(contract)
    const observer = new ClusterObserver({
      ...o,
      waits: this.waits,
      catchesUpByIsr,
      isPushed: offers(contract, 'pushed-changes'),
      failoverTimeoutMs: this.failoverTimeoutMs,
    })
    this.#observer = observer
    this.#catchUp = new CatchUp({observer, book: o.book, has: need => this.has(need), catchesUpByIsr})
    // No lab damages the files of a named cluster, but a power loss may truncate them.
    const linksSealed = !o.isTemporary && offers(contract, 'wal-format') && o.snapshot.disk !== 'lossy'
    this.logRecorder = new LogRecorder({...o, snapshot: () => this.#snapshot})
    this.nodeDisks = new NodeDisks({...o, observer, opaqueTopics, linksSealed, whyNot: need => this.whyNot(need)})
  }

  /** The lab may start a node that it has killed, but it does not know about one that has exited by itself. */
  #whyNoQuorumReturns(): string | undefined {
    if (!this.isTemporary) return undefined
    if (majorityCrashed(this.#snapshot)) return 'a majority of the nodes has exited'
    if (this.#snapshot.health !== 'NO QUORUM') return undefined
    const exited = exitedNodes(this.#book.evidence).filter(id =>
      this.#snapshot.nodes.some(n => n.id === id && hasExited(n)),
    )
    return exited.length > 0 ? `${exitWords(exited)}, and the others are no quorum` : undefined
  }

  /** What the cluster does not offer now. A lab may add and remove nodes. */
  get lacks(): Lacks {
    const {attached, controllers} = this.#snapshot
    const onlyUnknownFiles = this.nodeDisks.hasUnknownFiles && this.#book.evidence.disks.length === 0
    return {
      ...this.#brokerLacks,
      ...this.nodeDisks.lacks,
      ...(this.#observer.showsCommitIndex === false && this.#lacksWithoutCommitIndex),
      ...lacksOfAttached(attached, onlyUnknownFiles),
      ...lacksOfSize(this.brokers.length, controllers?.length),
    }
  }

  /** Adds what the brokers turn out not to support, from their ApiVersions response. */
  addLacks(found: Lacks): void {
    for (const need of NEED_NAMES) this.#brokerLacks[need] ??= found[need]
  }

  has(need: Need): boolean {
    return this.whyNot(need) === undefined
  }

  whyNot(need: Need): string | undefined {
    return unmetNeed(this.lacks, [need])?.reason
  }

  get showsElections(): boolean {
    return this.has('raft-state')
  }

  get #snapshot(): ClusterSnapshot {
    return this.#observer.snapshot
  }

  /** The current nodes. Actions may add and remove some. */
  get nodes(): readonly NodeHandle[] {
    return this.#snapshot.nodes.map(({id}) => {
      const handle = this.#handles.get(id) ?? this.#handle(id)
      this.#handles.set(id, handle)
      return handle
    })
  }

  /** Also those of nodes that have been removed. */
  get logFiles(): ReadonlyMap<NodeId, string> {
    return this.#observer.logFiles
  }

  get brokers(): readonly NodeHandle[] {
    return brokersOf(this.#snapshot).map(({id}) => this.node(id))
  }

  get controllers(): readonly NodeHandle[] {
    return controllersOf(this.#snapshot).map(({id}) => this.node(id))
  }

  /** Starts to record evidence. */
  async watch(): Promise<void> {
    await this.#observer.subscribe()
    await this.nodeDisks.markStart()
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
    const hasOneGroup = (group ?? this.#snapshot.group) === this.#snapshot.group || !this.has('partition-leaders')
    const observed = hasOneGroup ? await this.observedLeader(except.map(({id}) => id)) : undefined
    if (observed !== undefined) return this.node(observed)
    const find = this.#leaderFinder(group ?? this.#snapshot.group)
    const awaited = `a leader of ${group ?? this.#snapshot.group}`
    try {
      const leader = described(s => find(s.readings.filter(others)), {awaited})
      return this.node(await this.until(leader, {withinMs: this.failoverTimeoutMs}))
    } catch (error) {
      if (!(error instanceof NotSeen) || this.#book.wasDisturbed || except.length > 0) throw error
      throw new ClusterUnusable(error.message)
    }
  }

  async showsLeader(): Promise<boolean> {
    return this.has('raft-state') || this.has('partition-leaders') || (await this.observedLeader()) !== undefined
  }

  /**
   * Without Raft state: the node that says that it leads, or else the one that the traffic shows. If that fails on a
   * cluster that has never shown a leader, it lacks `leader` from then on.
   */
  async observedLeader(except: readonly NodeId[] = []): Promise<NodeId | undefined> {
    if (this.has('raft-state') || !this.has('leader')) return undefined
    const isConnected = ({state, faults}: NodeView): boolean => state === 'up' && faults.length === 0
    const nodes = this.#snapshot.nodes.filter(isConnected).map(({id}) => id)
    const isAsked = this.#snapshot.nodes.some(({live}) => live?.isLeader !== undefined)
    if (this.#snapshot.nodes.length === 1 || nodes.length < (isAsked ? this.#snapshot.quorum : 3)) {
      if (!isAsked && this.#snapshot.nodes.length === 2) this.addLacks({leader: NO_LEADER_SEEN})
      return undefined
    }
    const withinMs = this.#hasShownLeader || isAsked ? this.failoverTimeoutMs : FIRST_OBSERVATION_MS
    const accepts = (node: NodeId): boolean => nodes.includes(node) && !except.includes(node)
    const claimed = ({readings}: ClusterState): NodeId | undefined => {
      const claims = readings.filter(({node, live}) => live?.isLeader && accepts(node))
      return claims.length === 1 ? claims[0].node : undefined
    }
    const traffic = (): Promise<LinkTraffic[]> => this.traffic()
    let leader: NodeId | undefined
    if (isAsked) leader = await this.seen(claimed, {withinMs})
    else if ((await traffic()).length > 0)
      leader = await watchForLeader(traffic, {nodes, accepts, withinMs, signal: this.#signal})
    this.#hasShownLeader ||= leader !== undefined
    if (!this.#hasShownLeader) this.addLacks({leader: NO_LEADER_SEEN})
    return leader
  }

  onLeader(listener: (group: GroupName) => void): void {
    this.#observer.onLeader(listener)
  }

  traffic(): Promise<LinkTraffic[]> {
    return this.#client.traffic()
  }

  /** Uses the best source that the engine offers: Raft state, then partition metadata, then a guess. */
  #leaderFinder(group: GroupName): (readings: readonly NodeReading[]) => NodeId | undefined {
    const isPartition = group !== this.#snapshot.group
    if (this.has(isPartition ? 'partition-raft' : 'raft-state')) return readings => leaderOf(readings, group)
    if (isPartition && this.has('partition-leaders')) return readings => leaderOfPartition(readings, group)
    return readings => presumedLeader(readings, this.#book.evidence.faults)
  }

  async follower(group: GroupName = this.#snapshot.group): Promise<NodeHandle> {
    const leader = await this.leader(group)
    const up = new Set(brokersOf(this.#snapshot).flatMap(n => (n.state === 'up' ? [n.id] : [])))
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
    const isReported = group === this.#snapshot.group ? this.has('raft-state') : this.has('partition-leaders')
    if (!isReported) return [...(group === this.#snapshot.group ? this.nodes : this.brokers)]
    const {members, readings} = await this.until(
      s => {
        const members = replicasOf(s.readings, group)
        return members && {members, readings: s.readings}
      },
      {withinMs: this.failoverTimeoutMs},
    )
    // Kafka's brokers follow the metadata without being members of its group.
    const follows = (id: NodeId): boolean =>
      readings.some(r => r.node === id && r.live?.groups.some(g => g.group === group && !g.former))
    return this.nodes.filter(n => members.includes(n.id) || follows(n.id))
  }

  kill(who: Selector, how: {losesAll?: boolean} = {}): Promise<CompletedAction> {
    // A broker may never elect a leader again, so the wait is limited by its contract.
    const waitLimit = {timeoutMs: this.has('raft-state') ? this.failoverTimeoutMs : 0}
    if (!this.losesPower) return this.act({do: 'kill', who, ...waitLimit})
    return this.act({
      do: 'kill',
      who,
      ...waitLimit,
      powerLoss: true,
      ...(how.losesAll ? {losesAll: true} : {seed: this.#random.u32().toString(16)}),
    })
  }

  #withFileSystem(action: Action): Action {
    const fileSystem = this.#fileSystem
    return fileSystem && action.do === 'kill' && action.powerLoss ? {...action, fileSystem} : action
  }

  async #crashAt(
    who: Selector,
    at: string,
    {withinMs: waitMs, powerLoss}: {withinMs: number; powerLoss?: boolean},
  ): Promise<CompletedAction | undefined> {
    if (!isFilePoint(at) && !this.crashPoints.some(p => p.name === at))
      throw new ChronikError('CHRONIK_LAB', EXIT.usage, `there is no point ${at}`)
    const loss = powerLoss && {powerLoss, seed: this.#random.u32().toString(16)}
    const timeout = timeoutClock.start(waitMs)
    // The supervisor does not extend this wait on a busy machine.
    for (let leftMs = waitMs; leftMs > POLL_MS; leftMs = Math.round(timeout.leftMs))
      try {
        return await this.act({do: 'kill', who, at, waitMs: leftMs, ...loss})
      } catch (error) {
        if ((error as Partial<ChronikError>).code !== 'CHRONIK_NOT_REACHED') throw error
        await this.#observer.refresh()
      }
    return undefined
  }

  start(who?: Selector): Promise<CompletedAction> {
    // The action completes when the nodes are up. The lab's checks cover their disks and their catch-up.
    return this.act({do: 'start', timeoutMs: 0, ...(who ? {who} : {})})
  }

  restart(who: Selector): Promise<CompletedAction> {
    return this.act({do: 'restart', who})
  }

  partition(who: Selector | readonly NodeId[][], how: PartitionOptions = {}): Promise<Undoable> {
    const whom = 'length' in who ? {groups: who.map(g => [...g])} : {who}
    return this.#undoable({do: 'partition', ...whom, ...how})
  }

  link(from: NodeId, to: NodeId, shape: LinkShape): Promise<Undoable> {
    return this.#undoable({do: 'link', from, to, shape})
  }

  async request(fault: RequestFault): Promise<ArmedFault> {
    const armed = await this.#undoable({do: 'request', ...fault})
    const record = this.#book.evidence.faults.findLast(f => f.event === armed.did[0].event)
    const isDecided = (): boolean => !record || record.landed || record.healedAtMs !== undefined || this.#signal.aborted
    return {
      ...armed,
      triggered: async ({withinMs}) => {
        await timeoutClock.until(isDecided, {withinMs, everyMs: POLL_MS})
        return record?.landed === true
      },
    }
  }

  slowDisks(who: Selector, byMs: number): Promise<Undoable> {
    return this.#undoable({do: 'disk', who, trouble: {syncDelayMs: byMs}})
  }

  links(): Promise<LinkView[]> {
    return this.#client.links()
  }

  nemesis(spec: NemesisSpec): Promise<NemesisResult> {
    this.hasHadNemesis = true
    const nodes = this.nodes.map(node => node.id)
    const lacks = {...this.#brokerLacks, links: this.whyNot('peers'), ...this.cannot}
    const driver = {
      act: (action: Action) => this.act(action),
      now: this.#book.now,
      sleep: (ms: number) => after(ms, this.#signal),
      signal: this.#signal,
    }
    const target = {seed: this.#seed.toString(16), nodes, lacks, crashPoints: frequentCrashPoints(this)}
    const run = (): Promise<NemesisResult> => nemesis(spec, target, driver)
    return this.hooks.aroundNemesis?.(run) ?? run()
  }

  heal(): Promise<CompletedAction> {
    return this.act({do: 'heal'})
  }

  /** A fault with an id, by which it is undone. */
  async #undoable(action: Action): Promise<Undoable> {
    const ordered = await this.act(action)
    return {...ordered, undo: () => this.act({do: 'heal', faults: faultNames(ordered)})}
  }

  /** The supervisor selects a leader by its Raft state. Without that, the node is named here. */
  async #withLeaderNamed(action: Action): Promise<Action> {
    const who = 'who' in action ? action.who : undefined
    if (!who || !('role' in who) || who.role !== 'leader') return action
    return {...action, who: {nodes: [(await this.leader(who.group)).id]}} as Action
  }

  /** A single node has no peer, so `same-state` compares what it replays at its next start with this reading. */
  async #observeBeforeExit(action: Action): Promise<void> {
    const [node, ...others] = this.#snapshot.nodes
    const mayEnd = ['kill', 'stop', 'restart', 'pause'].includes(action.do)
    if (mayEnd && others.length === 0 && node.state === 'up' && this.has('state-hash')) await this.ask(node.id)
  }

  async act(requested: Action): Promise<CompletedAction> {
    const action = this.#withFileSystem(this.has('raft-state') ? requested : await this.#withLeaderNamed(requested))
    this.hooks.beforeAction?.(action)
    await this.#observeBeforeExit(action)
    this.nodeDisks.resetHashes()
    const starts = action.do === 'start' || action.do === 'restart'
    const recordRestart = starts ? this.logRecorder.beforeRestart() : undefined
    const before = new Map(this.#snapshot.nodes.map(n => [n.id, n.incarnation ?? n.live?.incarnation ?? '']))
    const atMs = this.#book.now()
    const snapshot = this.#snapshot
    this.#book.beforeAction(action)
    const result = await this.#send(action).catch(async error => {
      if (error.code === 'CHRONIK_TIMEOUT') this.#book.unfinished(action, atMs, error.message)
      recordRestart?.(snapshot.nodes.filter(n => n.pid === undefined).map(n => n.id))
      // The recovery of the other nodes is still checked.
      if (starts) await this.#observer.recordPartialStart(before, atMs)
      throw error
    })
    // A node may answer no query while it waits for a held fsync.
    if (action.do !== 'disk' || !action.trouble.holdsSyncs) await this.#observer.refresh()
    const doneAtMs = this.#book.now()
    const record = actionRecord(action, snapshot, result, {atMs, doneAtMs})
    if (record) this.actions.push(record)
    const nodes = result.did.filter(hadEffect).map(d => d.node)
    this.#book.acted(action, result, {atMs, doneAtMs, before, snapshot: this.#snapshot})
    if (action.do === 'kill')
      for (const node of new Set(nodes))
        this.#killTraces?.killed(node, action.powerLoss ? 'power loss' : 'kill', doneAtMs)
    this.hooks.afterAction?.()
    recordRestart?.([...new Set(nodes)])
    if (starts) await this.#observer.recordStarts(nodes, before, atMs)
    if (action.do === 'start' && nodes.length === this.nodes.length) this.waits.restartedAll()
    return {...result, atMs, doneAtMs}
  }

  /** For a caller that has its own evidence: it neither records the action nor waits for the nodes' first responses. */
  async actUnrecorded(action: Action): Promise<void> {
    try {
      await this.#client.act(action)
    } finally {
      await this.#observer.refresh()
    }
  }

  /** The supervisor waits for an election after a kill, and for a restarted node. A failing run limits both. */
  async #send(action: Action): Promise<ActionResult> {
    if (!this.waits.hasFailed || (action.do !== 'kill' && action.do !== 'restart') || action.timeoutMs === 0)
      return this.#client.act(action)
    const send = async ({ms: timeoutMs}: Limit): Promise<{result: ActionResult; isLate: boolean}> => {
      const timeout = timeoutClock.start(timeoutMs)
      const result = await this.#client.act({...action, timeoutMs})
      const hasSlowNode = action.do === 'kill' || result.did.some(d => (d.afterMs ?? 0) >= timeoutMs)
      return {result, isLate: timeout.isOver && hasSlowNode}
    }
    return (await this.waits.wait(action.timeoutMs ?? this.failoverTimeoutMs, send, done => !done.isLate)).result
  }

  async ask(id: NodeId): Promise<NodeReading> {
    const [reading] = await this.#observer.ask([id])
    return reading
  }

  /** No fault is in force, and every node runs on intact files, apart from a damaged minority that refuses to start. */
  get isHealed(): boolean {
    const {health, nodes, quorum} = this.#snapshot
    const damage = (id: NodeId): string[] => lastingDamage(this.#book.evidence, id).map(f => f.what)
    const up = nodes.filter(n => n.state === 'up' && n.faults.length === 0 && damage(n.id).every(w => w === 'wipe'))
    const refusing = nodes.filter(n => hasExited(n) && damage(n.id).length > 0)
    const hasQuorum = health !== 'NO LEADER' && up.filter(n => !n.observer).length >= quorum
    return hasQuorum && up.length + refusing.length === nodes.length
  }

  isLevelWithLeaders(id: NodeId, state: ClusterState): boolean {
    return this.#catchUp.isLevelWithLeaders(id, state)
  }

  /** Does a working cluster deny that this topic exists, although the lab has not deleted it? */
  async isTopicMissing(topic: string): Promise<boolean> {
    return this.has('kafka-protocol') && this.#observer.isTopicMissing(topic)
  }

  async topics(): Promise<void> {
    if (this.has('kafka-protocol')) await this.#observer.recordTopics(this.failoverTimeoutMs)
  }

  until<T>(condition: Condition<T>, o: {withinMs: number}): Promise<T> {
    return this.#observer.until(condition, o)
  }

  seen<T>(condition: Condition<T>, o: {withinMs: number}): Promise<T | undefined> {
    return this.#observer.seen(condition, o)
  }

  async disks(): Promise<DiskReading[]> {
    return Promise.all(this.nodes.map(n => n.disk()))
  }

  #handle(id: NodeId): NodeHandle {
    const one: Selector = {nodes: [id]}
    const whyImpossible = (): string | undefined =>
      this.isTemporary && hasExited(this.#observer.view(id)) ? `n${id} has exited` : undefined
    const caughtUp = (): Condition<ClusterState> =>
      described(this.#catchUp.caughtUp(id), {awaited: `n${id} to catch up`, whyImpossible})
    const opened = (): Condition<NodeLive> =>
      described(this.#catchUp.opened(id), {awaited: `n${id} to open its logs`, whyImpossible})
    return {
      id,
      kill: () => this.kill(one),
      crashAt: (point, o) => this.#crashAt(one, point, o),
      stop: () => this.act({do: 'stop', who: one}),
      start: () => this.start(one),
      resume: () => this.act({do: 'resume', who: one}),
      pause: () => this.#undoable({do: 'pause', who: one}),
      isolate: how => this.partition(one, how),
      state: () => this.ask(id),
      disk: async () => this.nodeDisks.read(id),
      files: new DeadNodeFiles({
        node: id,
        reader: () => this.nodeDisks.reader,
        dataDir: () => {
          const view = this.nodeDisks.dead(id)
          if (this.#snapshot.attached)
            throw lacks(`n${id} belongs to an attached cluster: chronik does not change its files`)
          return view.dataDir
        },
        may: this.isTemporary,
        patterns: contractOf(this.#snapshot).damage,
        damaged: damage => this.#book.damaged(id, damage),
        saved: () => this.#book.saved(id),
      }),
      logHash: () => this.nodeDisks.logHash(id),
      // Each access returns a new condition with its own target.
      get caughtUp() {
        return caughtUp()
      },
      get opened() {
        return opened()
      },
    }
  }
}

/** It has crashed, or failed to start. */
export function hasExited({state, failure}: NodeView): boolean {
  return state === 'CRASHED' || failure !== undefined
}
