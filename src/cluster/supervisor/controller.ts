import {dirname} from 'node:path'
import type {Requester, Selector} from '../../base/contracts/action.ts'
import {type Lacks, type Need, withDisksOf} from '../../base/contracts/capabilities.ts'
import type {ActionOutcome, Fact} from '../../base/contracts/fact.ts'
import type {LinkTraffic, LinkView} from '../../base/contracts/faults.ts'
import {isObserver} from '../../base/contracts/first-members.ts'
import type {NodeConfig, ReadyLine} from '../../base/contracts/node-config.ts'
import type {GroupChange} from '../../base/contracts/node-state.ts'
import type {ClusterSnapshot, NodeReading} from '../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT, messageOf} from '../../base/errors.ts'
import type {GroupName, NodeId} from '../../base/ids.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {majorityOf} from '../../base/majority.ts'
import {merged} from '../../base/merged.ts'
import type {Random} from '../../base/random.ts'
import {formatAge} from '../../base/units.ts'
import type {
  AttachedEngine,
  Engine,
  EngineCluster,
  EngineMembership,
  EngineReconfiguration,
  EngineRepair,
  EngineTransfer,
} from '../../engines/engine.ts'
import {contractOf, lossyClusterCommand} from '../../engines/index.ts'
import type {Action} from '../faults/catalogue.ts'
import {actionArguments, definitionOf} from '../faults/catalogue.ts'
import {findLeader} from '../faults/leader.ts'
import {accounted} from './accounted.ts'
import {AttachedHandle} from './attached/attached-handle.ts'
import {withSeparateControllers} from './attached/controllers.ts'
import {shutdownOrder} from './brokers.ts'
import {buildSnapshot, describeNodes} from './cluster-snapshot.ts'
import {ElectionJournal} from './election-journal.ts'
import {InsideFaults} from './faults/inside.ts'
import {type Fault, FaultList} from './faults/list.ts'
import {NetworkFaults} from './faults/network.ts'
import {nameEmptyDisk} from './files/node-folder.ts'
import {nodeConfigs} from './files/plan.ts'
import type {ClusterSpec} from './files/spec.ts'
import {FirstStates} from './first-state.ts'
import type {Journal} from './journal.ts'
import {leaderByMetadata, replicasByMetadata, reportsOf} from './leaders.ts'
import type {Links} from './links/links.ts'
import {Losses} from './losses.ts'
import {whyNoNodeClocks} from './processes/node-clock.ts'
import type {NodeEvents, NodeHandle} from './processes/node-handle.ts'
import {ProcessHandle} from './processes/process-handle.ts'
import {ProcessList} from './processes/process-list.ts'
import {diedStarting} from './processes/started.ts'
import {needsLeader, select} from './select.ts'
import {SessionRecorder} from './session/recorder.ts'
import {verbOf} from './verbs/index.ts'
import type {ActionContext, Cluster} from './verbs/verb.ts'
import {Waits} from './waits.ts'

/** How long an action that selects the leader waits for an election. */
const ELECTION_MS = 5_000
const HEAL_AGAIN_MS = 500
/** Nodes send heartbeats every 40 ms, or every 200 ms with `timing=calm`. */
const QUIET_MS = {normal: 120, calm: 600}

type GroupEvent = GroupChange & {node: NodeId; incarnation: string}

/** Owns every process of a cluster. Actions run one at a time; exits and state changes arrive as events. */
export class Controller implements Cluster {
  readonly spec: ClusterSpec
  readonly dir: string
  readonly journal: Journal
  readonly nodes: NodeHandle[]
  readonly startedWallMs = Date.now()
  readonly random: Random
  readonly #handle: (config: NodeConfig) => NodeHandle
  /** Why this machine gives the nodes no clock faults, although the engine permits them. */
  readonly whyNoClock: string | undefined
  /** The faults that the engine cannot inject. */
  readonly #cannot: Lacks
  readonly membership: EngineMembership | undefined
  readonly repair: EngineRepair | undefined
  readonly transfer: EngineTransfer | undefined
  readonly reconfiguration: EngineReconfiguration | undefined
  readonly #waits = new Waits()
  readonly metadataGroup: GroupName
  /** Why the cluster has no relays, if it has none. */
  readonly #noLinks: string
  readonly #changed = new Set<() => void>()
  readonly #groupListeners = new Set<(g: GroupEvent) => void>()
  #queue: Promise<unknown> = Promise.resolve()
  #scheduled = false
  readonly brokersStandAlone: boolean
  readonly losses: Losses
  readonly firstStates: FirstStates
  readonly #elections: ElectionJournal
  readonly #links: Links | undefined
  readonly faults: FaultList
  readonly network: NetworkFaults
  readonly inside: InsideFaults
  /** When the metadata group last had a leader (monotonic clock, ms). */
  #leaderSeenMs = performance.now()
  #session: SessionRecorder | undefined
  isOver = false
  heldBy: {why: string; owner: unknown} | undefined

  constructor(
    spec: ClusterSpec,
    dir: string,
    configs: NodeConfig[],
    engine: {engine: Engine | AttachedEngine; cluster: EngineCluster},
    journal: Journal,
    random: Random,
    links?: Links,
  ) {
    this.spec = spec
    this.dir = dir
    this.journal = journal
    this.#elections = new ElectionJournal(journal)
    this.random = random
    const contract = contractOf(spec)
    const {setClock} = ('launch' in engine.engine && engine.engine.definition) || {}
    this.whyNoClock = setClock || contract.cannot.clock ? undefined : whyNoNodeClocks()
    const cannot = {...contract.cannot, ...(this.whyNoClock && {clock: this.whyNoClock})}
    this.metadataGroup = contract.metadataGroup
    this.losses = new Losses(this.metadataGroup, journal)
    this.brokersStandAlone = contract.rules.brokersStandAlone ?? false
    this.#noLinks = `Not supported: ${cannot.links ?? 'its links are direct (--set links=direct)'}.`
    this.#cannot = withDisksOf({...spec, attached: spec.engineOptions?.attached}, cannot)
    const managed = 'launch' in engine.engine ? engine.engine : undefined
    this.membership = managed?.membership?.(engine.cluster)
    this.transfer = managed?.transfer?.(engine.cluster)
    this.repair = managed?.repair?.(engine.cluster)
    this.reconfiguration = managed?.reconfiguration?.(engine.cluster)
    this.#links = links
    const {state, recovered, monitor} = ('launch' in engine.engine && engine.engine.definition) || {}
    this.firstStates = new FirstStates(this, state && !recovered && !monitor ? links : undefined)
    this.faults = new FaultList(dir, journal, {expired: fault => this.#expired(fault), changed: () => this.#touch()})
    const processes = new ProcessList(dir)
    this.#handle = config => {
      const handle: NodeHandle = handleOf(dir, config, engine, processes, {
        changed: () => this.#touch(),
        group: change => this.#groupChanged(handle, change),
        starting: async () => links?.starting(config.node),
        ready: async () => links?.up(config.node),
        exited: (how, asked) => this.#exited(handle, how, asked),
        flooded: bytes =>
          this.journal.add('node', `n${config.node} printed ${bytes} bytes: its log was truncated`, {
            node: config.node,
            data: {bytes},
          }),
        ran: (verb, how, data) =>
          this.journal.add('node', `n${config.node} exec ${verb}: ${how}`, {node: config.node, data}),
        noticed: what => this.journal.add('node', what, {node: config.node}),
        vanished: how => {
          this.journal.add('node', `n${config.node} stopped responding: ${how}`, {node: config.node})
          this.faults.over(['pause'], config.node, 'it stopped responding')
        },
      })
      return handle
    }
    this.nodes = configs.map(this.#handle)
    links?.setProcesses(() =>
      this.nodes.flatMap(({id, config, interception}) => (id ? [{node: config.node, pid: id.pid, interception}] : [])),
    )
    this.inside = new InsideFaults(this.faults, id => this.node(id))
    this.network = new NetworkFaults({
      links,
      ...(cannot.links === undefined ? {} : {noLinks: this.#noLinks}),
      whyNotClients: cannot['client-links'],
      faults: this.faults,
      nodes: () => this.nodes.map(n => n.config.node),
      quietMs: QUIET_MS[spec.settings.timing],
      ask: () => this.ask(undefined),
      isResponsive: id => this.nodes.some(n => n.config.node === id && n.running && !n.paused),
    })
  }

  node(id: NodeId): NodeHandle {
    const found = this.nodes.find(n => n.config.node === id)
    if (!found) throw new ChronikError('CHRONIK_NO_NODE', EXIT.usage, `Unknown node n${id}.`)
    return found
  }

  /** From now on, records what `verify session` needs. The session begins with the journal's last event. */
  beginSession(): void {
    this.#session = new SessionRecorder(this, this.journal.number)
  }

  #recorded(action: Action, run: () => Promise<ActionOutcome>): Promise<ActionOutcome> {
    return this.#session ? this.#session.record(action, run) : run()
  }

  onChange(run: () => void): () => void {
    this.#changed.add(run)
    return () => this.#changed.delete(run)
  }

  onGroup(run: (g: GroupEvent) => void): () => void {
    this.#groupListeners.add(run)
    return () => this.#groupListeners.delete(run)
  }

  #touch(): void {
    this.losses.look()
    if (this.leader(this.metadataGroup)) this.#leaderSeenMs = performance.now()
    if (this.#scheduled || this.#changed.size === 0) return
    this.#scheduled = true
    setImmediate(() => {
      this.#scheduled = false
      for (const run of [...this.#changed]) run()
    })
  }

  #groupChanged(handle: NodeHandle, change: GroupChange): void {
    const node = handle.config.node
    for (const run of this.#groupListeners) run(merged(change, {node, incarnation: handle.incarnation ?? ''}))
    if (change.group === this.metadataGroup) this.#elections.record(node, change)
  }

  #exited(handle: NodeHandle, how: string, asked: string | undefined): void {
    const {node} = handle.config
    this.losses.died(handle)
    this.#links?.down(node)
    this.inside.refresh()
    this.faults.over(['pause', 'clock', 'disk'], node, 'its process exited')
    const cause = handle.failure?.diskError ? `, after ${handle.failure.diskError}` : ' unexpectedly'
    if (asked === undefined)
      this.journal.add('node', `n${node} CRASHED${cause}: ${how}`, {
        node,
        data: {how, incarnation: handle.incarnation},
      })
    else
      this.journal.add('proven', `n${node} exited (${how})`, {
        node,
        data: {how, incarnation: handle.incarnation, asked, ...(handle.hasLostTracer && {hasLostTracer: true})},
      })
  }

  /** Waits for a condition on the cluster; undefined on a timeout. */
  until<T>(fact: () => T | undefined, withinMs: number): Promise<T | undefined> {
    return new Promise(resolve => {
      const look = (): void => {
        const found = fact()
        if (found === undefined) return
        end(found)
      }
      const forget = this.onChange(look)
      // The condition is evaluated once even with a timeout of 0.
      const forgetLimit = timeoutClock.after(withinMs, () => end(undefined))
      const end = (found: T | undefined): void => {
        forgetLimit()
        forget()
        resolve(found)
      }
      look()
    })
  }

  /** The running node that reports being leader in the highest term. */
  leader(group: string): {node: NodeHandle; term: number} | undefined {
    const id = findLeader(reportsOf(this.nodes), group, 'elected')
    const node = id === undefined ? undefined : this.node(id)
    return node && {node, term: node.group(group)?.term ?? 0}
  }

  async startAll(progress: (line: string) => void): Promise<void> {
    await Promise.all(
      this.nodes.map(async n => {
        if (this.reconfiguration) nameEmptyDisk(this, n)
        const line = await n.begin()
        if ('failed' in line) throw diedStarting(n, line.failed)
        progress(line.said)
      }),
    )
  }

  /** Waits until every node that is up is in the leader's term. */
  async allFollow(withinMs: number): Promise<void> {
    await this.until(() => {
      const leader = this.leader(this.metadataGroup)
      const behind = this.nodes.some(n => n.state === 'up' && n.group(this.metadataGroup)?.term !== leader?.term)
      return (leader && !behind) || this.hasLostQuorum ? true : undefined
    }, withinMs)
  }

  /** Queues an action. `signal`: the requester has disconnected, which ends a repeating action. */
  async act(
    action: Action,
    by: Requester,
    report: (fact: Fact) => void,
    signal: AbortSignal = new AbortController().signal,
  ): Promise<ActionOutcome> {
    const why = this.nodes[0]?.refuses(action)
    if (why !== undefined) throw new ChronikError('CHRONIK_NO_COMMAND', EXIT.labState, `Not supported: ${why}.`)
    this.require(definitionOf(action)?.needs ?? [])
    const context = {by, report, signal}
    const verb = verbOf(action)
    const run = (): Promise<ActionOutcome> => {
      if (!signal.aborted) return this.#recorded(action, () => verb.run(action, this, context))
      const message = `${action.do}: cancelled, because the client disconnected while the request was queued.`
      throw new ChronikError('CHRONIK_GIVEN_UP', EXIT.interrupted, message)
    }
    const busy: Fact[] = []
    const done = accounted(verb.waits?.(action, this) ? run : () => this.inTurn(run), text => {
      busy.push({fact: 'busy', words: text})
      report(busy[0])
    })
    const reported = this.#waits.report(done, `"${actionArguments(action)}" to finish`, report)
    return reported.then(({did, facts}) => ({did, facts: [...facts, ...busy]}))
  }

  require(needs: readonly Need[]): void {
    const unmet = needs.find(need => this.#cannot[need] !== undefined)
    if (unmet === undefined) return
    const next = unmet === 'disk' ? lossyClusterCommand(this.spec) : undefined
    throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, `Not supported: ${this.#cannot[unmet]}.`, {next})
  }

  waitingFor<T>(what: string, work: Promise<T>): Promise<T> {
    return this.#waits.track(what, work)
  }

  alsoDo(action: Action, context: ActionContext): Promise<ActionOutcome> {
    return verbOf(action).run(action, this, context)
  }

  inTurn<T>(run: () => Promise<T>): Promise<T> {
    const done = this.#queue.then(run)
    this.#queue = done.catch(() => undefined)
    return done
  }

  async membersChanged(): Promise<void> {
    const {spec, dir, nodes} = this
    await followSpec({spec, dir, nodes, links: this.#links, make: this.#handle})
    this.#touch()
  }

  /**
   * Network, disk and clock faults expire outside the queue: the running action may be waiting for a leader that they
   * prevent. For a paused node, the heal is retried.
   */
  #expired(fault: Fault, wasTried = false): void {
    const heal: Action = {do: 'heal', faults: [fault.name]}
    const context = {
      by: {name: 'timer', pid: process.pid},
      report: () => undefined,
      signal: new AbortController().signal,
    }
    const takesTurn = 'act' in fault.undo || fault.state === 'asked'
    const done = takesTurn
      ? this.act(heal, context.by, context.report)
      : this.#recorded(heal, () => this.alsoDo(heal, context))
    done.catch(error => {
      if (!wasTried) this.journal.add('node', `${fault.name} could not be healed: ${messageOf(error)}`)
      if ('act' in fault.undo) return
      const again = (): void => {
        if (this.faults.named(fault.name)) this.#expired(fault, true)
      }
      setTimeout(again, HEAL_AGAIN_MS).unref()
    })
  }

  /** Probes every link. */
  async links(): Promise<LinkView[]> {
    if (this.#links) return this.#links.probe()
    throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, this.#noLinks)
  }

  traffic(): LinkTraffic[] {
    return this.#links?.passed() ?? []
  }

  /** `No leader of __raft_metadata/0 for 30 s: n1 candidate at term 9, n2 n3 killed. Quorum needs 2` */
  leaderless(group: string = this.metadataGroup): string {
    const forMs = performance.now() - this.#leaderSeenMs
    const since = group === this.metadataGroup && forMs >= 1_000 ? ` for ${formatAge(forMs)}` : ''
    const why = describeNodes(group === this.metadataGroup ? this.voters : this.nodes, group)
    return `No leader of ${group}${since}: ${why}${this.quorum > 0 ? `. Quorum needs ${this.quorum}` : ''}`
  }

  get voters(): NodeHandle[] {
    return this.nodes.filter(n => !isObserver(this.spec, n.config.node))
  }

  votersOf(group: GroupName): NodeId[] {
    return group === this.metadataGroup
      ? this.voters.map(n => n.config.node)
      : replicasByMetadata(this.spec, this.nodes, group)
  }

  get quorum(): number {
    // Attached brokers with separate controllers need no majority among themselves.
    return this.spec.engineOptions?.attached?.separateControllers ? 0 : majorityOf(this.voters.length)
  }

  get hasLostQuorum(): boolean {
    return this.voters.filter(n => n.running && !n.paused).length < this.quorum
  }

  async chosen(who: Selector): Promise<NodeHandle[]> {
    await this.#awaitLeaderFor(who)
    return this.#who(who)
  }

  /** For a command that reads files, which a follower also has while it is down. */
  async selectedToRead(who: Selector): Promise<NodeId[]> {
    await this.#awaitLeaderFor(who)
    const includesDown = 'role' in who && who.role === 'followers'
    return this.#who(who, includesDown).map(n => n.config.node)
  }

  async #awaitLeaderFor(who: Selector): Promise<void> {
    const group = who.group ?? this.metadataGroup
    if (needsLeader(who)) await this.until(() => this.hasLostQuorum || this.#selectedLeader(group), ELECTION_MS)
  }

  #selectedLeader(group: GroupName): NodeId | undefined {
    return this.leader(group)?.node.config.node ?? leaderByMetadata(this.spec, this.nodes, group)
  }

  #who(who: Selector, includesDown = false): NodeHandle[] {
    const group = who.group ?? this.metadataGroup
    const view = {
      nodes: this.nodes.map(n => n.config.node),
      controllers: this.spec.controllers,
      addedBrokers: this.spec.addedBrokers,
      voters: this.votersOf(group),
      running: new Set(this.nodes.filter(n => n.running || includesDown).map(n => n.config.node)),
      leader: this.#selectedLeader(group) ?? 0,
      group,
      leaderless: this.leaderless(group),
    }
    return select(who, view, this.random).map(id => this.node(id))
  }

  namedOr(who: Selector | undefined, holds: (n: NodeHandle) => boolean): NodeHandle[] {
    return who ? this.#who(who) : this.nodes.filter(holds)
  }

  async boot(n: NodeHandle, how?: {dieAt: string; by: string}): Promise<ReadyLine> {
    const {node} = n.config
    if (this.isOver) throw new ChronikError('CHRONIK_NOT_UP', EXIT.labState, `${this.spec.name} is shutting down.`)
    if (n.running) throw new ChronikError('CHRONIK_RUNNING', EXIT.labState, `n${node} is now ${n.state}.`)
    if (this.reconfiguration) nameEmptyDisk(this, n)
    const line = await n.start(how).catch((error: unknown) => {
      // Connections do not wait for a node that has no process.
      if (!n.running) this.#links?.down(node)
      throw error
    })
    this.faults.over(['kill', 'stop'], node, 'started again')
    n.restarts++
    return line
  }

  /** Stops all nodes; `kill` allows no grace period. */
  async end(mode: 'stop' | 'kill', by: string): Promise<{stopped: NodeId[]; notes: string[]}> {
    this.isOver = true
    const end = (nodes: NodeHandle[]) =>
      Promise.all(nodes.map(async n => ({node: n.config.node, ...(await n.end(mode, by))})))
    const [brokers, controllers] = shutdownOrder(this.nodes)
    const how = [...(await end(brokers)), ...(await end(controllers))]
    this.faults.end('the cluster was stopped')
    this.#links?.close()
    return {
      stopped: how.filter(h => h.stopped).map(h => h.node),
      notes: how.flatMap(h => h.note ?? []),
    }
  }

  ask(nodes: NodeId[] | undefined): Promise<NodeReading[]> {
    return Promise.all(this.nodes.filter(n => !nodes || nodes.includes(n.config.node)).map(n => n.ask()))
  }

  snapshot(): ClusterSnapshot {
    const snapshot = buildSnapshot(this, this.metadataGroup, this.leader(this.metadataGroup), this.faults.all())
    return snapshot.attached?.separateControllers ? withSeparateControllers(snapshot) : snapshot
  }
}

/** The handle of a managed or attached node. */
function handleOf(
  dir: string,
  config: NodeConfig,
  {engine, cluster}: {engine: Engine | AttachedEngine; cluster: EngineCluster},
  processes: ProcessList,
  events: NodeEvents,
): NodeHandle {
  // Only managed nodes have anything to prepare.
  if ('launch' in engine) return new ProcessHandle(dir, config, {engine, cluster}, processes, events)
  return new AttachedHandle(config, {engine, cluster}, events)
}

/** Updates the node handles and links after a change of the specification's nodes. */
async function followSpec(of: {
  spec: ClusterSpec
  dir: string
  /** Changed in place. */
  nodes: NodeHandle[]
  links: Links | undefined
  make(config: NodeConfig): NodeHandle
}): Promise<void> {
  const {spec, dir, nodes, links} = of
  const configs = nodeConfigs(dir, spec, dirname(nodes[0].config.controlPath))
  const left = nodes.filter(n => !configs.some(c => c.node === n.config.node))
  for (const n of left) nodes.splice(nodes.indexOf(n), 1)
  for (const config of configs) {
    const known = nodes.find(n => n.config.node === config.node)
    if (known) Object.assign(known.config, config)
    else nodes.push(of.make(config))
  }
  links?.nodes(configs)
  // Opens the links from a new node to the running ones.
  await Promise.all(nodes.filter(n => n.running).map(n => links?.up(n.config.node)))
}
