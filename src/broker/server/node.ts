import {isObserver} from '../../base/contracts/first-members.ts'
import type {InsideRequest} from '../../base/contracts/inside.ts'
import type {NodeConfig, NodeIdentity} from '../../base/contracts/node-config.ts'
import type {MembersRequest} from '../../base/contracts/node-control.ts'
import type {NodeLive, RefusedGroup} from '../../base/contracts/node-state.ts'
import {ChronikError, EXIT, isDiskFull} from '../../base/errors.ts'
import {type GroupName, METADATA_GROUP, type NodeId} from '../../base/ids.ts'
import {pause} from '../../base/io/pause.ts'
import type {Io} from '../../base/io/ports.ts'
import {type GroupsFile, openGroupsFile} from '../wal/groups-file.ts'
import {RESERVE_FILE, ReserveFile} from '../wal/reserve.ts'
import {Control} from './control.ts'
import type {Group} from './group/group.ts'
import {Groups, type GroupsEvents} from './group/groups.ts'
import {readIdentity, refusesToStart} from './identity.ts'
import {SERVER_LIMITS, type ServerLimits} from './kafka/limits.ts'
import {type KafkaServer, startKafkaServer} from './kafka/server.ts'
import {Reconfiguration} from './members/reconfiguration.ts'
import {RemovalDetector} from './members/removal-detector.ts'
import {createInitialUsers} from './metadata/first-users.ts'
import type {MetadataImage} from './metadata/image.ts'
import type {NewCommand} from './metadata/machine.ts'
import {MetadataMachine} from './metadata/machine.ts'
import {openMetadata} from './metadata/open.ts'
import {register} from './metadata/registration.ts'
import {endReassignment} from './metadata/topic-changes.ts'
import {ImageView} from './metadata/view.ts'
import {NodeBackend} from './node-backend.ts'
import type {PartitionReplica} from './partition/partition.ts'
import {Retention} from './partition/retention.ts'
import {Topics} from './partition/topics.ts'
import type {BrokerParts} from './parts.ts'
import {Leaders} from './peers/leaders.ts'
import {type PeerEvents, Peers} from './peers/peers.ts'

/**
 * File descriptors that are kept for segments, group directories, peers and the control socket; clients never get them.
 */
const FILES_KEPT = 512
const CONNECTIONS_MIN = 16
/** The first start does not wait for the reserve. */
const RESERVE_AFTER_MS = 1_000

export interface RunningNode {
  ready: {incarnation: string; kafkaPort: number; raftPort: number}
  /** Membership requests from the control socket. */
  members(request: MembersRequest): Promise<unknown>
  /** Clean shutdown: accepts nothing new, syncs what is queued, and ends files with an idle mark. */
  stop(): Promise<void>
}

/** Facts and functions of the process that runs the node. */
export interface ProcessFacts {
  pid: number
  residentBytes(): number
  /** How many files and sockets it may open; undefined: no limit. */
  openFilesMax?: number
  /** Executes a fault request from the control socket; absent: not supported. */
  injectFault?(request: InsideRequest): Promise<unknown>
  /** Called when the control socket asks the node to stop. */
  stopRequested(): void
  /** Called once, before recovery, with a read-only view of the node's internals. */
  onView?(view: NodeView): void
}

/** A read-only view of a running node. The simulator checks its invariants on it after every event. */
export interface NodeView {
  groups(): Iterable<Group>
  group(name: GroupName): Group | undefined
  replicas(): Iterable<PartitionReplica>
  refused: readonly RefusedGroup[]
  image: MetadataImage
  /** A write failed with a full disk, and no retry has succeeded yet. */
  isDiskFull(): boolean
  /** The shortest election timeout; longer while the machine is busy. */
  electionMs(): number
  /** The nodes that are reported to clients, because they were heard from recently. */
  alive(): ReadonlySet<NodeId>
}

/**
 * Runs one node until `stop`. Rejects with a ChronikError if the data directory belongs to another node, or the disk is
 * too full to start.
 */
export async function runNode(
  io: Io,
  config: NodeConfig,
  parts: BrokerParts,
  facts: ProcessFacts,
): Promise<RunningNode> {
  try {
    const identity = await readIdentity(io.disk, config)
    const listing = await openGroupsFile(io.disk)
    if ('refused' in listing) throw refusesToStart(config.node, listing.refused)
    const reserve = await ReserveFile.open(io.disk)
    const node = new Node(io, config, parts, facts, {identity, listing: listing.file, reserve})
    await node.start()
    return node
  } catch (error) {
    if (!isDiskFull(error)) throw error
    const message = `n${config.node} cannot start: the disk is full (${(error as Error).message})`
    throw new ChronikError('CHRONIK_DISK_FULL', EXIT.diskFailed, message, {cause: error})
  }
}

/** What a node reads from its directory first. */
interface OnDisk {
  identity: NodeIdentity
  listing: GroupsFile
  reserve: ReserveFile
}

/** One node: creates its parts and connects them. */
class Node implements RunningNode {
  readonly #io: Io
  readonly #config: NodeConfig
  readonly #parts: BrokerParts
  readonly #facts: ProcessFacts
  readonly #identity: NodeIdentity
  readonly #reserve: ReserveFile
  readonly #incarnation: string
  readonly #startedMs: number

  // Raft: the groups of this node, and its connections to the others.
  readonly #peers: Peers
  readonly #leaders: Leaders
  readonly #groups: Groups
  // The metadata group, and what depends on the metadata.
  readonly #machine: MetadataMachine
  #metadata: Group | undefined
  readonly #reconfiguration: Reconfiguration
  readonly #removalDetector: RemovalDetector
  readonly #topics: Topics
  #retention: Retention | undefined
  // For clients and the lab.
  readonly #view: ImageView
  readonly #backend: NodeBackend
  readonly #control: Control
  #kafka: KafkaServer | undefined

  /** How many changes have been reported to watchers. */
  #sequence = 0
  #stopped = false
  ready: RunningNode['ready'] = {incarnation: '', kafkaPort: 0, raftPort: 0}

  constructor(io: Io, config: NodeConfig, parts: BrokerParts, facts: ProcessFacts, disk: OnDisk) {
    const {clock} = io
    this.#io = io
    this.#config = config
    this.#parts = parts
    this.#facts = facts
    this.#identity = disk.identity
    this.#reserve = disk.reserve
    this.#incarnation = hexOf(io, 2)
    this.#startedMs = clock.monotonicMs()
    const {node, settings} = config

    this.#machine = new MetadataMachine({
      io,
      node,
      first: config,
      forward: (to, command) => this.#peers.forward(to, command),
      applied: () => {
        this.#topics.reconcile()
        this.#backend.metadataChanged()
        this.#reconfiguration.checkAll()
      },
      rules: parts.metadata,
    })
    const {image} = this.#machine
    this.#leaders = new Leaders(
      () => clock.monotonicMs(),
      other => this.#groups.silenceMs(other),
    )
    const self = {directoryId: disk.identity.directoryId, incarnation: this.#incarnation}
    this.#peers = new Peers(io, config, self, this.#peerEvents())
    this.#groups = new Groups(io, node, settings, parts, disk.listing, this.#groupsEvents(), {
      logsVerbosely: METADATA_GROUP,
      incarnation: this.#incarnation,
      peers: config.peers.map(p => p.node),
      reserve: disk.reserve,
    })
    this.#removalDetector = new RemovalDetector({
      isObserver: isObserver(config, node),
      now: () => clock.monotonicMs(),
      electionMs: () => this.#groups.electionMs,
      handOver: () => void this.#groups.handOver(),
    })
    this.#reconfiguration = new Reconfiguration(
      clock,
      image,
      () => this.#groups.all(),
      (topic, partition) => endReassignment(this.#machine, topic, partition),
    )
    const host = {
      now: () => clock.monotonicMs(),
      diskFull: () => this.#backend.diskFull,
      pause: () => pause(clock, 1),
      decompress: io.decompress,
      log: (line: string) => io.log('INFO', line),
      leadership: ({partition, topic}: PartitionReplica, leading: boolean, epoch: number) =>
        this.#backend.leadership(topic, partition, leading, epoch),
    }
    this.#topics = new Topics(io, config, this.#groups, image, host, parts)
    this.#view = new ImageView(
      clock,
      config,
      image,
      this.#leaders,
      (topic, partition) => this.#topics.replica(topic, partition),
      () => this.#metadata,
    )
    this.#backend = new NodeBackend(io, config, this.#machine, this.#view, () => this.#topics, facts.openFilesMax)
    this.#control = new Control({
      state: () => this.#state(),
      stop: () => facts.stopRequested(),
      members: request => this.members(request),
      injectFault: facts.injectFault,
    })
  }

  #peerEvents(): PeerEvents {
    return {
      message: (group, message) => {
        this.#leaders.heard(message.from)
        if (group === METADATA_GROUP) this.#removalDetector.received()
        this.#groups.receive(group, message)
      },
      forwarded: (_from, command) => this.#machine.forwarded(command),
      heartbeat: (from, body) => this.#groups.heartbeat(from, body),
      snapshotSent: (group, to, ok) => this.#groups.snapshotSent(group, to, ok),
      reached: node => this.#groups.reached(node),
      unreachable: node => this.#groups.unreachable(node),
      refused: node => {
        this.#io.log('INFO', `n${node} closed its connection and refuses a new one: it is dead`)
        this.#leaders.dead(node)
        this.#groups.nodeDied(node)
      },
      restarted: node => this.#groups.nodeRestarted(node),
      wiped: (node, directoryId) => {
        const configured = this.#config.peers.find(p => p.node === node)?.directoryId
        const known = this.#machine.image.directoryOf(node) ?? configured
        return !this.#parts.metadata.mayRegister(known, directoryId)
      },
    }
  }

  #groupsEvents(): GroupsEvents {
    return {
      send: (group, message) => this.#peers.send(group, message),
      beat: (to, body) => this.#peers.heartbeat(to, body),
      heard: (from, led) => {
        this.#leaders.observe(from, led)
        if (!led) return
        this.#view.leadersChanged()
        if (led.some(([group]) => group === METADATA_GROUP)) this.#removalDetector.observe(from, this.#metadata)
      },
      flush: () => {
        this.#peers.flush()
        this.#control.flush()
      },
      changed: change => {
        const {clock} = this.#io
        const when = {sequence: ++this.#sequence, monotonicMs: clock.monotonicMs(), wallMs: clock.wallMs()}
        this.#control.changed(Object.assign(when, change))
        const group = this.#groups.get(change.group)
        if (group) this.#reconfiguration.check(group)
        this.#view.leadersChanged()
      },
      full: full => {
        this.#backend.diskFull = full
        this.#io.log(
          full ? 'ERROR' : 'INFO',
          full ? 'the disk is full: new produce is refused' : 'the disk has room again',
        )
      },
    }
  }

  /** Recovers the metadata, then listens: first to the other nodes, then to clients, then to the lab. */
  async start(): Promise<void> {
    const config = this.#config
    const {clock, network} = this.#io
    this.#facts.onView?.({
      groups: () => this.#groups.all(),
      group: name => this.#groups.get(name),
      replicas: () => this.#topics.replicas(),
      refused: this.#groups.refused,
      image: this.#machine.image,
      isDiskFull: () => this.#backend.diskFull,
      electionMs: () => this.#groups.electionMs,
      alive: () => this.#view.alive(),
    })
    this.#metadata = await openMetadata(this.#io, config, this.#groups, this.#machine)
    const raftPort = await this.#peers.start()
    if (this.#metadata) {
      const limits = connectionLimits(this.#io, this.#facts.openFilesMax)
      const at = config.kafkaListen ?? config.kafka
      this.#kafka = await startKafkaServer(this.#backend, at, limits, this.#parts.coordinator)
    }
    const address = this.#kafka?.address
    const kafkaPort = address && 'port' in address ? address.port : config.kafka.port
    this.ready = {incarnation: this.#incarnation, kafkaPort, raftPort}
    await this.#control.listen(network, config.controlPath)
    this.#groups.start()
    clock.after(RESERVE_AFTER_MS, () => void this.#fillReserve())
    this.#retention = new Retention(this.#io, config.settings, {
      topicConfigs: topic => this.#machine.image.configsOf(topic, config.node),
      brokerConfigs: () => this.#machine.image.configs.ofBroker(config.node),
      replicas: () => this.#topics.replicas(),
      caughtUp: () => this.#view.caughtUp(),
    })
    // In a new cluster the first voter campaigns at once, instead of after a timeout.
    if (this.#metadata?.log.report.born && config.voters[0] === config.node) this.#metadata.campaign()
    if (!this.#metadata) return
    const {directoryId} = this.#identity
    const broker = {node: config.node, directoryId, host: config.kafka.host, port: kafkaPort}
    void register(clock, this.#machine, broker, () => this.#stopped)
    const {users} = config.security ?? {}
    if (users)
      void createInitialUsers(
        this.#io,
        this.#machine,
        users,
        () => this.#view.caughtUp(),
        () => this.#stopped,
      )
  }

  members(request: MembersRequest): Promise<unknown> {
    return changeMembers(request, {
      config: this.#config,
      groups: this.#groups,
      machine: this.#machine,
      peers: this.#peers,
    })
  }

  async #fillReserve(): Promise<void> {
    if (this.#stopped) return
    try {
      await this.#reserve.fill()
    } catch (error) {
      this.#io.log('ERROR', `disk failed at ${RESERVE_FILE}: ${(error as Error).message}; this node ends`)
      this.#io.exit(EXIT.diskFailed)
    }
  }

  #state(): NodeLive {
    const {clusterId, kafka, node, raft} = this.#config
    const {kafkaPort, raftPort} = this.ready
    const now = this.#io.clock.monotonicMs()
    const {image} = this.#machine
    return {
      node,
      clusterId,
      directoryId: this.#identity.directoryId,
      incarnation: this.#incarnation,
      pid: this.#facts.pid,
      sequence: this.#sequence,
      uptimeMs: now - this.#startedMs,
      monotonicMs: now,
      kafka: {host: kafka.host, port: kafkaPort},
      raft: {host: raft.host, port: raftPort},
      groups: [...this.#groups.all()].map(g => (g.isFormer ? {...g.state(), former: true} : g.state())),
      refused: this.#groups.refused,
      partitions: [...this.#topics.replicas()].map(p => p.state()),
      topics: [...image.topics.values()].map(t => ({name: t.name, id: t.id, partitions: t.replicas.length})),
      connections: this.#kafka?.connections() ?? 0,
      wal: this.#groups.walFigures(),
      heardMs: this.#leaders.heardMs(),
      residentBytes: this.#facts.residentBytes(),
    }
  }

  async stop(): Promise<void> {
    if (this.#stopped) return
    this.#stopped = true
    this.#reconfiguration.stop()
    this.#io.log('INFO', 'stopping')
    this.#kafka?.close()
    this.#groups.declineLeadership()
    await this.#groups.handOver()
    this.#retention?.stop()
    this.#topics.stop()
    await this.#groups.stop()
    await this.#reserve.close()
    this.#peers.stop()
    this.#control.close()
  }
}

/** Leaves descriptors for the node's own files: a client must never take the one that the next WAL segment needs. */
function connectionLimits(io: Io, openFilesMax: number | undefined): Partial<ServerLimits> {
  if (openFilesMax === undefined) return {}
  const connectionsMax = Math.max(CONNECTIONS_MIN, openFilesMax - FILES_KEPT)
  if (connectionsMax >= SERVER_LIMITS.connectionsMax) return {}
  const kept = `${FILES_KEPT} are kept for logs and peers, so at most ${connectionsMax} clients are taken`
  io.log('WARN', `${openFilesMax} open files are allowed (ulimit -n): ${kept}`)
  const {connectionsPerAddressMax} = SERVER_LIMITS
  return {connectionsMax, connectionsPerAddressMax: Math.min(connectionsPerAddressMax, connectionsMax)}
}

function hexOf(io: Io, words: number): string {
  return Array.from({length: words}, () => io.random.u32().toString(16).padStart(8, '0')).join('')
}

/** How long the metadata may take to accept a change of the members. */
const WITHIN_MS = 10_000

/** Executes the lab's membership requests from the control socket. Rejects if the metadata does not accept them. */
async function changeMembers(
  request: MembersRequest,
  node: {config: NodeConfig; groups: Groups; machine: MetadataMachine; peers: Peers},
): Promise<unknown> {
  const {config, groups, machine, peers} = node
  if (request.call === 'peers') {
    config.peers = request.peers
    peers.changed()
    groups.peers(config.peers.map(p => p.node))
    return {}
  }
  if (request.call === 'hand-over') {
    const {group, to} = request
    if (group === undefined || to === undefined) await groups.handOver()
    else if (!groups.get(group)?.handOverTo(to)) {
      const why = groups.get(group)?.raft.role === 'leader' ? `n${to} cannot take over` : 'not the leader'
      throw new ChronikError('CHRONIK_MEMBERS', EXIT.labState, why)
    }
    return {}
  }
  const command: NewCommand =
    request.call === 'admit'
      ? {do: 'admit-broker', node: request.node, directoryId: request.directoryId}
      : {do: 'retire-broker', node: request.node, returns: request.returns, directoryId: request.directoryId}
  const applied = await machine.propose(command, WITHIN_MS)
  if (applied?.done) return {}
  const why = applied ? `refused (${applied.why})` : 'the metadata group did not commit it in time'
  const reason = applied ? 'refused' : 'not committed'
  throw new ChronikError('CHRONIK_MEMBERS', EXIT.labState, `${request.call} n${request.node}: ${why}.`, {reason})
}
