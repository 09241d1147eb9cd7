import {type AttachedNode, type AttachedOptions, nodeOfBroker} from '../../base/contracts/attached.ts'
import type {NodeConfig, ReadyLine} from '../../base/contracts/node-config.ts'
import type {GroupState, LoggedState, NodeLive} from '../../base/contracts/node-state.ts'
import type {NodeId} from '../../base/ids.ts'
import {clientPorts} from '../../base/io/node/client-ports.ts'
import {within} from '../../base/io/node/within.ts'
import type {Address} from '../../base/io/ports.ts'
import {sharedCall} from '../../base/shared-call.ts'
import {type KafkaConnection, NoResponse} from '../../protocol/client/connection.ts'
import {KafkaCluster, type TopicSeen} from '../../protocol/client/metadata.ts'
import {describeQuorum, type Quorum, replicaOf} from '../../protocol/client/quorum.ts'
import {API_KEYS} from '../../protocol/kafka/generated/api-keys.ts'
import {RecoveryReader} from '../chronik-server/log-reader.ts'
import type {AttachedMonitor, Incarnation} from '../engine.ts'
import {IncarnationReporter} from '../incarnation-reporter.ts'
import {KafkaLogReader} from '../kafka/log-reader.ts'
import {LogTail} from '../log-tail.ts'
import {isHost} from './command.ts'
import {attachedContract} from './contract.ts'

const POLL_MS = 200
const LOG_POLL_MS = 20
/** A broker that does not respond for this long counts as down. */
const SILENT_MS = 5_000
/** How often the metadata of all topics is requested: a cluster may have thousands. */
const TOPICS_MS = 2_000
/** The broker forwards DescribeQuorum to the leader. While either of them starts, that takes seconds. */
const QUORUM_RESPONSE_MS = 10_000
/** How long a poll waits for DescribeQuorum; a later response is reported with the next poll. */
const QUORUM_WAIT_MS = 1_000
/** How long a DescribeQuorum response stays valid. */
const QUORUM_MS = 5_000

/**
 * Monitors one incarnation of an attached node over the Kafka protocol: Metadata from its own broker, and each voter's
 * position from DescribeQuorum. Neither includes the vote or the result of recovery, but the node's log may.
 */
export class AttachedNodeMonitor implements AttachedMonitor {
  readonly source = 'kafka'
  readonly ready: Promise<ReadyLine | undefined>
  readonly gone: Promise<string>
  readonly #node: NodeConfig
  readonly #incarnation: Incarnation
  readonly #group: string
  readonly #shift: number
  readonly #cluster: KafkaCluster
  /** Separate connections: brokers respond in order, so Metadata would have to wait for DescribeQuorum. */
  readonly #quorums: KafkaCluster
  readonly #asking = new Map<string, Promise<boolean>>()
  readonly #reporter: IncarnationReporter
  readonly #log: {tail: LogTail; timer: NodeJS.Timeout; reader: KafkaLogReader | RecoveryReader} | undefined
  readonly #polling: NodeJS.Timeout
  #settleReady: (line: ReadyLine | undefined) => void = () => undefined
  #settleGone: (why: string) => void = () => undefined
  #hasResponded = false
  /** When the last request that got a response was sent. */
  #respondedMs = Number.NEGATIVE_INFINITY
  #topics: TopicSeen[] = []
  #topicsMs = Number.NEGATIVE_INFINITY
  /** Does it support DescribeQuorum? Undefined: not known yet. */
  #hasQuorum: boolean | undefined
  #quorum: {seen: Quorum; atMs: number} | undefined
  #commit = -1
  #before = ''
  #probing: Promise<boolean> | undefined
  #closed = false
  readonly #poll = sharedCall(() => this.#pollNow())

  constructor(
    node: NodeConfig,
    incarnation: Incarnation,
    self: AttachedNode,
    {runs, shift, credentials, quorumDenied}: AttachedOptions,
  ) {
    this.#node = node
    this.#incarnation = incarnation
    this.#shift = shift ?? 0
    this.#group = attachedContract(runs).metadataGroup
    this.#reporter = new IncarnationReporter(node, incarnation)
    const ports = clientPorts({...credentials})
    const peers = (): Address[] => node.peers.map(p => p.kafka).filter(({port}) => port !== 0)
    if (quorumDenied) this.#hasQuorum = false
    this.#cluster = new KafkaCluster(ports, peers, 'chronik')
    this.#quorums = new KafkaCluster(ports, [node.kafka], 'chronik')
    this.ready = new Promise(resolve => {
      this.#settleReady = resolve
    })
    this.gone = new Promise(resolve => {
      this.#settleGone = resolve
    })
    if (self.logFile !== undefined) {
      const file = `nodes/n${node.node}.log`
      const reader = runs === 'kafka' ? new KafkaLogReader(file, incarnation.logFrom) : new RecoveryReader(file)
      const tail = new LogTail(self.logFile, incarnation.logFrom, line => reader.take(line))
      this.#log = {reader, tail, timer: setInterval(() => tail.readNew(), LOG_POLL_MS)}
    }
    this.#polling = setInterval(() => void this.#poll(), POLL_MS)
    void this.#poll()
  }

  async watch(): Promise<void> {
    await this.#poll()
    this.#reporter.watch()
    if (!this.#closed) this.#incarnation.reportState(this.#live())
  }

  async ask(withinMs: number): Promise<NodeLive | undefined> {
    if (this.#closed || !this.#hasResponded) return undefined
    const askedMs = performance.now()
    await within(this.#askedNow(), withinMs)
    // A stale response does not count as the current state.
    return this.#closed || this.#respondedMs < askedMs ? undefined : this.#live()
  }

  /** The quorum leader may not respond for seconds, so this does not wait for it. */
  async #askedNow(): Promise<void> {
    await this.#probing
    if (this.#closed) return
    this.#topicsMs = Number.NEGATIVE_INFINITY
    await this.#pollNow()
  }

  loggedState(): LoggedState | undefined {
    this.#log?.tail.readNew()
    const logged = this.#log?.reader.result()
    return logged?.hardState || logged?.entries ? logged : undefined
  }

  close(): void {
    if (this.#closed) return
    this.#closed = true
    clearInterval(this.#polling)
    this.#log?.tail.readNew()
    clearInterval(this.#log?.timer)
    this.#cluster.close()
    this.#quorums.close()
    this.#settleReady(undefined)
    this.#settleGone('it is no longer monitored')
  }

  async #pollNow(): Promise<void> {
    if (this.#closed || !(await this.#probe())) return
    await this.#pollQuorum()
    if (!this.#hasResponded) this.#began()
    if (this.#closed || !this.#reporter.watched) return
    this.#incarnation.reportState(this.#live())
    this.#report()
  }

  /** Does its own broker respond? Concurrent calls share one request. */
  #probe(): Promise<boolean> {
    this.#probing ??= this.#probeNow().finally(() => {
      this.#probing = undefined
    })
    return this.#probing
  }

  /** A broker that was down when the cluster was attached appears in the others' Metadata once it is back. */
  async #learnAddress(): Promise<boolean> {
    await this.#cluster.refresh([], SILENT_MS).catch(() => undefined)
    const found = this.#cluster.brokers.get(this.#node.node - this.#shift)
    if (!found || !isHost(found.host) || found.port < 1 || found.port > 65_535) return false
    Object.assign(this.#node.kafka, found)
    return true
  }

  async #probeNow(): Promise<boolean> {
    if (this.#node.kafka.port === 0 && !(await this.#learnAddress())) return false
    const own = this.#cluster.to(this.#node.kafka)
    try {
      await this.#askBroker(own)
      return true
    } catch (error) {
      // A connection may close for many reasons. The broker is down only if it refuses a new one too.
      if (own.lost !== undefined) await this.#askAgain(own.lost)
      else if (error instanceof NoResponse) this.#silent()
      else own.close()
      return false
    }
  }

  async #askBroker(at: KafkaConnection): Promise<void> {
    const askedMs = performance.now()
    const all = askedMs - this.#topicsMs > TOPICS_MS
    const seen = await this.#cluster.refresh(all ? undefined : [], SILENT_MS, at)
    this.#respondedMs = askedMs
    if (!all) return
    this.#topics = seen.map(t => ({...t, partitions: t.partitions.map(p => this.#shifted(p))}))
    this.#topicsMs = performance.now()
  }

  async #askAgain(lost: string): Promise<void> {
    if (!this.#hasResponded) return
    const again = this.#cluster.to(this.#node.kafka)
    try {
      await this.#askBroker(again)
    } catch {
      if (again.lost !== undefined) this.#reportGone(`its connection was lost (${lost}), and it accepts no new one`)
      else this.#silent()
    }
  }

  #silent(): void {
    if (this.#incarnation.isPaused?.() !== true) this.#reportGone(`no response for ${SILENT_MS / 1_000} s`)
  }

  #began(): void {
    this.#hasResponded = true
    this.#settleReady(this.#reporter.readyLine)
  }

  #reportGone(why: string): void {
    if (this.#hasResponded) this.#settleGone(why)
  }

  /** Asks its own broker first; if that does not know, the leader, then all others. */
  async #pollQuorum(): Promise<void> {
    const {node, kafka, peers} = this.#node
    this.#hasQuorum ??= await this.#offersQuorum()
    if (!this.#hasQuorum) return
    if (await this.#quorumOf(kafka)) return
    const leader = this.#quorum?.seen.leader
    const known = leader === node ? undefined : peers.find(p => p.node === leader)
    if (known && (await this.#quorumOf(known.kafka))) return
    await Promise.all(peers.filter(p => p !== known).map(p => this.#quorumOf(p.kafka)))
  }

  async #offersQuorum(): Promise<boolean | undefined> {
    try {
      return (await this.#quorums.to(this.#node.kafka).versions(QUORUM_WAIT_MS)).has(API_KEYS.DescribeQuorum)
    } catch {
      return undefined
    }
  }

  /** Sends DescribeQuorum to one broker, one request at a time. True if it responded in time. */
  async #quorumOf(at: Address): Promise<boolean> {
    if (at.port === 0) return false
    const key = `${at.host}:${at.port}`
    const asking = this.#asking.get(key) ?? this.#askQuorum(at).finally(() => this.#asking.delete(key))
    this.#asking.set(key, asking)
    return (await within(asking, QUORUM_WAIT_MS)) ?? false
  }

  async #askQuorum(at: Address): Promise<boolean> {
    const connection = this.#quorums.to(at)
    try {
      const logged = await describeQuorum(connection, QUORUM_RESPONSE_MS)
      if (typeof logged === 'number') return false
      const seen = this.#shiftedQuorum(logged)
      // Responses may arrive out of order; an older one is ignored.
      if (this.#quorum && seen.epoch < this.#quorum.seen.epoch) return false
      this.#quorum = {seen, atMs: performance.now()}
      const own = replicaOf(seen, this.#node.node)
      const committed = Math.min(seen.highWatermark, own?.logEndOffset ?? 0) - 1
      this.#commit = Math.max(this.#commit, committed)
      return true
    } catch {
      connection.close()
      return false
    }
  }

  #nodeOf(broker: number): NodeId {
    return nodeOfBroker(broker, this.#shift)
  }

  #shifted(p: TopicSeen['partitions'][number]): TopicSeen['partitions'][number] {
    const nodes = (brokers: readonly number[]): NodeId[] => brokers.map(b => this.#nodeOf(b))
    return {...p, leader: this.#nodeOf(p.leader), replicas: nodes(p.replicas), isr: nodes(p.isr)}
  }

  #shiftedQuorum(quorum: Quorum): Quorum {
    const replicas = (all: Quorum['voters']): Quorum['voters'] => all.map(r => ({...r, node: this.#nodeOf(r.node)}))
    const {leader, voters, observers} = quorum
    return {...quorum, leader: this.#nodeOf(leader), voters: replicas(voters), observers: replicas(observers)}
  }

  #report(): void {
    const state = this.#state()
    if (!state) return
    const now = `${state.term} ${state.leader} ${state.role} ${state.serving}`
    if (now === this.#before) return
    this.#before = now
    this.#reporter.changed(state)
  }

  /** The leader's view of this node; undefined while no leader responds. */
  #state(): GroupState | undefined {
    if (!this.#quorum || performance.now() - this.#quorum.atMs > QUORUM_MS) return undefined
    const {seen} = this.#quorum
    const {node} = this.#node
    const end = replicaOf(seen, node)?.logEndOffset ?? 0
    const leads = seen.leader === node
    const commit = Math.max(this.#commit, 0)
    return {
      group: this.#group,
      role: leads ? 'leader' : 'follower',
      leader: Math.max(seen.leader, 0),
      term: seen.epoch,
      commit,
      applied: commit,
      firstIndex: 0,
      lastIndex: Math.max(end - 1, 0),
      synced: Math.max(end - 1, 0),
      voters: seen.voters.map(v => v.node).sort((a, b) => a - b),
      match: leads ? Object.fromEntries(seen.voters.map(v => [v.node, v.logEndOffset - 1])) : undefined,
      serving: leads && seen.highWatermark >= 0,
    }
  }

  #live(): NodeLive {
    return this.#reporter.live(this.#state(), this.#topics)
  }
}
