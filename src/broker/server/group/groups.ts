import type {NodeSettings} from '../../../base/contracts/node-config.ts'
import type {RefusedGroup, WalFigures} from '../../../base/contracts/node-state.ts'
import {type GroupAddress, type GroupName, METADATA_GROUP, type NodeId, splitGroupName} from '../../../base/ids.ts'
import type {Io} from '../../../base/io/ports.ts'
import {NO_CONF_STATE} from '../../../protocol/wal/eraftpb.ts'
import type {Message} from '../../raft/types.ts'
import {COMMIT_PROFILES, CommitTurns} from '../../wal/commit-turns.ts'
import {openGroupLog} from '../../wal/group-log.ts'
import type {GroupsFile} from '../../wal/groups-file.ts'
import type {Reserve} from '../../wal/reserve.ts'
import {SegmentChecks} from '../../wal/segment-checks.ts'
import {snapshotName} from '../../wal/snapshot-files.ts'
import {TailBudget} from '../../wal/tail-cache.ts'
import type {GroupLog, GroupLogOptions, WalDamage} from '../../wal/types.ts'
import type {BrokerParts} from '../parts.ts'
import {HEARTBEAT_TICKS, type Led} from '../peers/heartbeat.ts'
import {Waits} from '../waits.ts'
import {AdaptiveTimeout} from './adaptive-timeout.ts'
import {ElectionTurns} from './election-turns.ts'
import {FullDisk} from './full-disk.ts'
import {Group, type GroupHost} from './group.ts'
import {Quiescence} from './quiescence.ts'
import {emptyForRebuild, endRebuild, readRebuild} from './rebuild.ts'
import type {GroupReport} from './reporter.ts'
import type {StateMachine} from './state-machine.ts'

const TICK_MS = 10
const CALM = 5
const ELECTION_TICKS = 15
/** An election timeout may end up to one tick early. */
const PROMISE_TICKS = ELECTION_TICKS - 1
/** How long a group may keep its turn for an election while others wait: the longest timeout, and a campaign. */
const TURN_TICKS = 3 * ELECTION_TICKS
/** How long a leader relies on a promise. It is shorter, because two nodes' clock rates may differ by a quarter. */
const LEASE_TICKS = 11
/**
 * Bytes per group that may be proposed and not committed; beyond that a leader refuses. What waits for the disk has a
 * lower limit.
 */
const UNCOMMITTED_BYTES_MIN = 64 * 1024 * 1024
/**
 * The approximate cost of waking 100 groups. A node with hundreds tolerates that much more heartbeat delay before
 * waking them.
 */
const WAKING_100_MS = 25
/** How many messages are kept for groups that this node does not have yet because they are being created. */
const EARLY_MESSAGES_MAX = 256

export interface GroupsEvents {
  send(group: GroupAddress, message: Message): void
  /** Queues a node heartbeat for one peer, until the next flush. */
  beat(to: NodeId, body: Uint8Array): void
  /** A peer's heartbeat arrived, which may say what the peer leads. */
  heard(from: NodeId, led: Led | undefined): void
  /** The turn is over, so messages may be sent. */
  flush(): void
  changed(report: GroupReport): void
  full(full: boolean): void
}

export interface OpenGroup {
  name: GroupName
  topic: string
  /** Hex; empty for the metadata. */
  topicId: string
  partition: number
  dir: string
  snapshotDir: string
  /** The members with which its log begins. */
  voters: readonly NodeId[]
  learners?: readonly NodeId[]
  /** Every replica's log begins in term 1 with a vote for this one. Without it, the group elects its first leader. */
  first?: {vote: NodeId; leads: boolean}
  machine: StateMachine & {attach(group: Group): void}
  /** Snapshots keep its log short. */
  compacted: boolean
  /** Size and age at which a segment is closed; default: the node's settings. */
  segmentLimits?: GroupLogOptions['segmentLimits']
}

/**
 * All groups of a node. They share one timer and one list of groups that have work, and their messages are flushed at
 * the end of each turn.
 */
export class Groups {
  readonly #io: Io
  readonly #node: NodeId
  readonly #settings: NodeSettings
  readonly #parts: BrokerParts
  readonly #listing: GroupsFile
  readonly #events: GroupsEvents
  readonly #reserve: Reserve
  readonly #turns: CommitTurns
  readonly #checks: SegmentChecks
  readonly #groups = new Map<GroupName, Group>()
  readonly #addressed = new Map<GroupAddress, Group>()
  readonly #tails: TailBudget
  readonly refused: RefusedGroup[] = []
  #waitForTurn: Group[] = []
  #scheduled = false
  #early: Array<{to: GroupAddress; message: Message}> = []
  #ticks = 0
  #declinesLeadership = false
  #hasHurriedMetadata = false
  #stopped = false
  /** Calls that wait until leaderships were transferred. */
  readonly #waits: Waits
  readonly #tickMs: number
  readonly #host: GroupHost
  readonly #quiescence: Quiescence<Group>
  readonly #elections = new ElectionTurns<Group>()
  readonly #full: FullDisk
  readonly #adaptiveTimeout: AdaptiveTimeout
  /** The timeout factor of the current tick. */
  #factor = 1
  #lastBeatMs: number

  constructor(
    io: Io,
    node: NodeId,
    settings: NodeSettings,
    parts: BrokerParts,
    listing: GroupsFile,
    events: GroupsEvents,
    at: {logsVerbosely: GroupName; incarnation: string; peers: readonly NodeId[]; reserve: Reserve},
  ) {
    this.#io = io
    this.#node = node
    this.#settings = settings
    this.#parts = parts
    this.#tails = new TailBudget(parts.group.tailBytesMax())
    this.#listing = listing
    this.#events = events
    this.#reserve = at.reserve
    this.#checks = new SegmentChecks(io.clock, parts.wal.readAtStart())
    this.#waits = new Waits(io.clock)
    this.#turns = new CommitTurns(COMMIT_PROFILES[settings['wal.profile']])
    this.#tickMs = TICK_MS * (settings.timing === 'calm' ? CALM : 1)
    const electionMs = this.#tickMs * ELECTION_TICKS
    this.#adaptiveTimeout = new AdaptiveTimeout({tickMs: this.#tickMs, electionMs}, io.clock.monotonicMs())
    this.#adaptiveTimeout.nodes(at.peers.length + 1)
    this.#host = {
      timeoutFactor: () => this.#factor,
      now: () => parts.group.contact.nowMs(io.clock),
      monotonicMs: () => io.clock.monotonicMs(),
      send: (group, message) => events.send(group, message),
      scheduleTurn: group => this.#scheduleTurn(group),
      changed: (group, report) => this.#changed(group, report),
      log: line => io.log('INFO', line),
      electionMs,
      tickMs: this.#tickMs,
      promiseMs: this.#tickMs * PROMISE_TICKS,
      leaseMs: this.#tickMs * LEASE_TICKS,
      startedMs: io.clock.monotonicMs(),
      wake: group => this.#quiescence.wake(group),
      declinesLeadership: () => this.#declinesLeadership,
      isAlive: node => this.#quiescence.isAlive(node),
      provenMs: node => this.#quiescence.provenMs(node),
      logsVerbosely: group => group === at.logsVerbosely,
    }
    this.#full = new FullDisk({
      clock: io.clock,
      handOverMs: 2 * electionMs,
      groups: () => this.#groups.values(),
      changed: full => {
        events.full(full)
        // A full disk rejects writes that would otherwise wait for the log. A single-member group gets no other turn in
        // which to do that.
        for (const group of this.#groups.values()) this.#scheduleTurn(group)
      },
    })
    this.#lastBeatMs = io.clock.monotonicMs()
    this.#quiescence = new Quiescence(
      {
        now: () => parts.group.contact.nowMs(io.clock),
        groups: () => this.#groups.values(),
        group: address => this.#addressed.get(address),
        send: (to, body) => events.beat(to, body),
        heard: (from, led, lateMs) => {
          this.#adaptiveTimeout.observe(from, lateMs, io.clock.monotonicMs())
          events.heard(from, led)
        },
        recordRoundTrip: (from, afterMs) =>
          this.#adaptiveTimeout.recordRoundTrip(from, afterMs, io.clock.monotonicMs()),
        lateMs: () => this.#adaptiveTimeout.lateMs,
      },
      {
        node,
        incarnation: at.incarnation,
        peers: at.peers,
        tickMs: this.#tickMs,
        beatTicks: HEARTBEAT_TICKS,
        // The group wakes before the lease that the echoes prove has expired.
        staleMs: this.#tickMs * (LEASE_TICKS - 1),
      },
    )
  }

  /** The election timeout, which is longer while the machine is busy. */
  get electionMs(): number {
    return this.#tickMs * ELECTION_TICKS * this.#factor
  }

  /** The silence (ms) after which a node has certainly missed a heartbeat, or is replaced as leader. */
  silenceMs(node: NodeId): number {
    return Math.max(this.electionMs, this.#quiescence.usualSilenceMs(node) * this.#factor)
  }

  /** The list of the other nodes has changed. */
  peers(nodes: readonly NodeId[]): void {
    this.#quiescence.peers(nodes)
    this.#adaptiveTimeout.nodes(nodes.length + 1)
  }

  start(): void {
    this.#quiescence.beat()
    this.#events.flush()
    this.#io.clock.after(this.#tickMs, () => this.#tick())
  }

  get(name: GroupName): Group | undefined {
    return this.#groups.get(name)
  }

  /** Was a replica of this group ever created here? groups.log says so. */
  listed(name: GroupName): boolean {
    return this.#listing.listed(name) !== undefined
  }

  walFigures(): WalFigures {
    const {running} = this.#turns
    const sum = {
      profile: this.#settings['wal.profile'],
      batches: 0,
      writes: 0,
      bytes: 0,
      syncMs: 0,
      waiting: 0,
      running,
    }
    for (const {log} of this.#groups.values()) {
      const {batches, bytes, syncMs, waiting, writes} = log.figures()
      sum.batches += batches
      sum.writes += writes
      sum.bytes += bytes
      sum.syncMs += syncMs
      sum.waiting += waiting
    }
    return sum
  }

  all(): Iterable<Group> {
    return this.#groups.values()
  }

  /** Opens a group from its log, or creates it. Undefined when its log is damaged: the group is refused. */
  async open(spec: OpenGroup): Promise<Group | undefined> {
    const {clock, disk, random} = this.#io
    const newLogId = new Uint8Array(8)
    for (let i = 0; i < 8; i++) newLogId[i] = random.below(256)
    let group: Group | undefined
    const rebuild = await readRebuild(disk, spec)
    // A rebuilt group starts with the term and vote that the others knew of, whether it is listed or not.
    const settings = this.#settings
    const born = rebuild && rebuild.term > 0 ? rebuild : spec.first && {term: 1, vote: spec.first.vote}
    const options: GroupLogOptions = {
      group: spec.name,
      topic: spec.topic,
      partition: spec.partition,
      dir: spec.dir,
      snapshotDir: spec.snapshotDir,
      logId: this.#listing.listed(spec.name),
      newLogId,
      birthHardState: born && {term: born.term, vote: born.vote, commit: 0},
      birthConfState: {...NO_CONF_STATE, voters: [...spec.voters], learners: [...(spec.learners ?? [])]},
      segmentLimits: spec.segmentLimits ?? (() => ({bytes: settings['segment.bytes'], ms: settings['segment.ms']})),
      tails: this.#tails,
      parts: this.#parts.wal,
      disk: this.#parts.wal.disk(disk),
      clock,
      reserve: this.#reserve,
      sidecars: spec.machine.resume !== undefined && !spec.compacted,
      checks: this.#checks,
      turns: this.#turns,
      electionsWait: () => this.#elections.areQueued,
      listed: logId => this.#parts.group.listed(() => this.#listing.add(spec.name, logId)),
      fail: (error, file) => {
        this.#io.log('ERROR', `disk failed at ${file}: ${(error as Error).message}; this node ends`)
        this.#io.exit(74)
      },
      full: full => this.#full.setFull(spec.name, full),
      fetched: want => {
        group?.raft.entriesFetched(want)
        if (group) this.#scheduleTurn(group)
      },
    }
    let opened = await openGroupLog(options)
    if ('refused' in opened && rebuild) {
      await emptyForRebuild(disk, spec)
      opened = await openGroupLog({...options, logId: undefined})
    }
    if ('refused' in opened) return this.refuse(spec.name, opened.refused)
    const {recovered} = opened.log
    if (recovered)
      try {
        spec.machine.restore(recovered.data)
      } catch (error) {
        await opened.log.close()
        const {index, term} = recovered.metadata
        const why = `its state is not one of this group: ${(error as Error).message}`
        return this.refuse(spec.name, {file: `${spec.snapshotDir}/${snapshotName({index, term})}`, at: 0, why})
      }
    this.#resume(spec, opened.log)
    // Only the first log in its place may lead term 1 without an election. A node that dies while it deletes a topic
    // leaves a log that has led that term, and creates a new one when it replays the metadata.
    const firstLeader = spec.first?.leads && opened.isFirst && !rebuild ? spec.first.vote : undefined
    const core = this.#parts.group.core({
      id: this.#node,
      storage: opened.log,
      applied: opened.log.resumed?.index,
      firstLeader,
      random,
      electionTicks: ELECTION_TICKS,
      heartbeatTicks: HEARTBEAT_TICKS,
      preVote: true,
      checkQuorum: this.#parts.group.contact.required(),
      asyncStorageWrites: true,
      maxSizePerMessage: 1024 * 1024,
      maxCommittedSizePerReady: 4 * 1024 * 1024,
      maxUncommittedSize: Math.max(UNCOMMITTED_BYTES_MIN, 2 * this.#turns.profile.bytesMax),
      maxInflightMessages: 256,
      maxInflightBytes: 16 * 1024 * 1024,
      disableProposalForwarding: true,
      stepDownOnRemoval: true,
      acceptSnapshotOfOthers: true,
      coalesceProposals: true,
      // Every node serves clients from its own metadata, but no client reads from the follower of a partition.
      piggybackCommit: spec.name !== METADATA_GROUP,
      log: this.#host.logsVerbosely(spec.name) ? (level, line) => this.#log(level, line) : undefined,
      parts: this.#parts.raft,
    })
    const raft = this.#parts.group.member(core)
    group = new Group(spec.name, this.#node, this.#host, {
      topicId: spec.topicId,
      raft,
      log: opened.log,
      machine: spec.machine,
      firstLeader,
      isPreferred: spec.voters[0] === this.#node,
      snapshotEvery: spec.compacted ? this.#settings['snapshot.interval.entries'] : undefined,
      quorum: voters => this.#parts.raft.quorum(voters),
      rules: this.#parts.group,
      rebuild: rebuild && {until: rebuild.until, done: () => this.#rebuilt(spec)},
    })
    spec.machine.attach(group)
    if (firstLeader === this.#node) this.#logLeadership(group, ', the first one')
    this.#groups.set(spec.name, group)
    const {address} = group
    this.#addressed.set(address, group)
    this.#quiescence.opened(group)
    this.#scheduleTurn(group)
    const early = this.#early.filter(e => e.to === address)
    this.#early = this.#early.filter(e => e.to !== address)
    for (const {message} of early) group.receive(message)
    return group
  }

  /** Continues from the state in the sidecars of the log, so that earlier entries need not be applied again. */
  #resume({machine, name}: OpenGroup, log: GroupLog): void {
    if (log.states.length === 0 || !machine.resume) return
    try {
      machine.resume(log.states, log.report.lastIndex)
    } catch (error) {
      this.#io.log('WARN', `${name} is applied from its log again: ${(error as Error).message}`)
      return
    }
    log.resume()
    machine.dropped(log.firstIndex() - 1)
    this.#io.log('INFO', `${name} goes on after index ${log.resumed?.index}, by its sidecars`)
  }

  async #rebuilt(spec: OpenGroup): Promise<void> {
    try {
      await endRebuild(this.#io.disk, spec)
    } catch (error) {
      this.#io.log('ERROR', `disk failed in ${spec.dir}: ${(error as Error).message}; this node ends`)
      this.#io.exit(74)
    }
  }

  refuse(group: GroupName, {at, file, why}: WalDamage): undefined {
    this.refused.push({group, file, at, why})
    this.#io.log('ERROR', `refuses ${group}: ${file}@${at} ${why}`)
  }

  /**
   * Clears the refusals of this topic's groups, all or only those for this file, because its directory now belongs to
   * another topic.
   */
  forgetRefusals(topic: string, file?: string): void {
    for (let at = this.refused.length - 1; at >= 0; at--) {
      const refused = this.refused[at]
      if (splitGroupName(refused.group).topic === topic && (file === undefined || refused.file === file))
        this.refused.splice(at, 1)
    }
  }

  async close(name: GroupName): Promise<void> {
    const group = this.#groups.get(name)
    this.#groups.delete(name)
    this.#full.setFull(name, false)
    if (!group) return
    this.#addressed.delete(group.address)
    this.#quiescence.closed(group)
    this.#elections.forget(group)
    await group.close()
  }

  /** Forgets the groups of a topic, as if no replica of them had ever been created or refused here. */
  async forget(topic: string): Promise<void> {
    this.forgetRefusals(topic)
    for (const group of [...this.#listing.all().keys()])
      if (splitGroupName(group).topic === topic) await this.#listing.remove(group)
  }

  receive(to: GroupAddress, message: Message): void {
    const group = this.#addressed.get(to)
    if (group) group.receive(message)
    else {
      if (this.#early.length >= EARLY_MESSAGES_MAX) this.#early.shift()
      this.#early.push({to, message})
    }
  }

  /** Handles a heartbeat of another node. Returns why it cannot be read, or undefined. */
  heartbeat(from: NodeId, body: Uint8Array): string | undefined {
    return this.#quiescence.heard(from, body)
  }

  snapshotSent(address: GroupAddress, to: NodeId, ok: boolean): void {
    const group = this.#addressed.get(address)
    if (!group) return
    group.raft.reportSnapshot(to, ok)
    this.#scheduleTurn(group)
  }

  /** That node has restarted. */
  nodeRestarted(node: NodeId): void {
    for (const group of this.#groups.values()) group.memberRestarted(node)
  }

  reached(node: NodeId): void {
    this.#quiescence.reached(node)
  }

  unreachable(node: NodeId): void {
    this.#quiescence.connectionLost(node)
    for (const group of this.#groups.values()) {
      group.raft.reportUnreachable(node)
      this.#scheduleTurn(group)
    }
  }

  /**
   * A node is dead: it closed its connection and refuses a new one. Its followers skip the election timeout, and
   * campaign one after another in voter order to avoid split votes.
   */
  nodeDied(node: NodeId): void {
    this.#quiescence.connectionLost(node)
    for (const group of this.#groups.values()) {
      if (group.raft.leader !== node) continue
      group.forgetLeader()
      this.#scheduleTurn(group)
      const others = group.voters.filter(v => v !== node)
      // A new replica is no voter yet, and may know of no other member.
      if (!others.includes(this.#node)) continue
      const rank = (others.indexOf(this.#node) + others.length - (group.raft.term % others.length)) % others.length
      this.#io.clock.after(rank * 4 * this.#tickMs, () => {
        if (group.name === METADATA_GROUP) group.campaignIfIdle()
        // While groups are queued for elections, the first voter may not have campaigned yet, and a second candidate
        // would split the vote.
        else if (group.leader === 0 && !group.closed && (rank === 0 || !this.#elections.areQueued))
          this.#elections.campaign(group)
      })
    }
  }

  /** Strips this node's id from the start of the core's log lines, where it is redundant. */
  #log(level: 'DEBUG' | 'INFO' | 'WARN' | 'ERROR', line: string): void {
    const name = `${this.#node.toString(16)} `
    this.#io.log(level, line.startsWith(name) ? line.slice(name.length) : line)
  }

  /** The only log line about a partition's elections. Its core does not even format the others. */
  #logLeadership({name, term}: Group, how = ''): void {
    if (!this.#host.logsVerbosely(name)) this.#io.log('INFO', `${name} became leader at term ${term}${how}`)
  }

  #scheduleTurn(group: Group): void {
    if (!group.queued) {
      group.queued = true
      this.#waitForTurn.push(group)
    }
    if (this.#scheduled) return
    this.#scheduled = true
    // All current events are handled in one turn: one write and sync per group, one frame per peer.
    this.#io.clock.soon(() => this.#turn())
  }

  #turn(): void {
    this.#scheduled = false
    const dirty = this.#waitForTurn
    this.#waitForTurn = []
    for (const group of dirty) {
      group.queued = false
      group.process()
    }
    this.#events.flush()
  }

  #tick(): void {
    if (this.#stopped) return
    const now = this.#io.clock.monotonicMs()
    this.#adaptiveTimeout.tick(now)
    this.#factor = this.#adaptiveTimeout.factor
    // A late tick counts once, however late it is.
    this.#quiescence.tick(this.#adaptiveTimeout.slackMs + Math.floor(this.#groups.size / 100) * WAKING_100_MS)
    // All groups that are led here send their heartbeats in the same tick, together with the node's: one write per
    // peer.
    const together = ++this.#ticks % HEARTBEAT_TICKS === 0
    // Timed by the clock rather than by ticks, because a busy node that ticks late is still alive. A heartbeat that is
    // nearly due is sent along with those of the groups, but before them, because a group with pending messages is not
    // quiescent.
    const beats = now - this.#lastBeatMs >= (together ? 1 : HEARTBEAT_TICKS) * this.#tickMs - 1
    if (beats) {
      this.#lastBeatMs = now
      this.#quiescence.beat()
    }
    this.#elections.tick(TURN_TICKS * this.#factor)
    for (const group of this.#quiescence.awake) if (this.#mayTick(group)) group.tick(together)
    if (beats && !this.#scheduled) this.#events.flush()
    this.#io.clock.after(this.#tickMs, () => this.#tick())
  }

  #mayTick(group: Group): boolean {
    // The metadata group waits for no other.
    if (group.name === METADATA_GROUP) return true
    // Its heartbeats would only delay the elections of other groups.
    if (this.#elections.areQueued && this.#quiescence.isAboutToSleep(group)) return false
    return this.#elections.mayTick(group)
  }

  #changed(group: Group, report: GroupReport): void {
    if (report.votes) {
      this.#logLeadership(group)
      if (this.#elections.areQueued) this.#hurryMetadata()
    }
    this.#quiescence.changed(group)
    this.#waits.recheck()
    this.#events.changed(report)
  }

  /**
   * After a start with many partitions, their elections keep the nodes so busy that the metadata group's election
   * timeout takes seconds. Its first voter therefore campaigns once, as soon as a partition shows that other nodes
   * respond.
   */
  #hurryMetadata(): void {
    const metadata = this.#groups.get(METADATA_GROUP)
    if (!this.#hasHurriedMetadata && metadata?.isPreferred) metadata.campaignIfIdle()
    this.#hasHurriedMetadata = true
  }

  /**
   * Transfers every leadership to another member before a clean stop or this node's removal, to avoid election
   * timeouts. Gives up after two election timeouts; the others then elect new leaders, as after a crash.
   */
  async handOver(): Promise<void> {
    const going = [...this.#groups.values()].filter(group => group.handOver())
    if (going.length === 0) return
    // Stepping down is not enough: its vote for the successor is sent only after a sync.
    const hasSuccessor = ({closed, leader}: Group): boolean => closed || (leader !== 0 && leader !== this.#node)
    await this.#waits.until(() => going.every(hasSuccessor), 2 * this.electionMs)
    const left = going.filter(group => group.raft.role === 'leader').length
    this.#io.log('INFO', `handed over ${going.length - left} of ${going.length} leaderships`)
  }

  /** This node is about to stop: it no longer campaigns, even for a leadership transfer. It still votes. */
  declineLeadership(): void {
    this.#declinesLeadership = true
  }

  async stop(): Promise<void> {
    this.#stopped = true
    await Promise.all([...this.#groups.keys()].map(name => this.close(name)))
    await this.#listing.close()
  }
}
