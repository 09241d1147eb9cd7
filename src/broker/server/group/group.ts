import type {GroupState} from '../../../base/contracts/node-state.ts'
import {formatMembers} from '../../../base/format-members.ts'
import {type GroupAddress, type GroupName, groupAddress, type Index, type NodeId, type Term} from '../../../base/ids.ts'
import {merged} from '../../../base/merged.ts'
import {
  type ConfChangeV2,
  type ConfState,
  decodeChange,
  type Entry,
  EntryType,
  NO_CONF_STATE,
  type Snapshot,
} from '../../../protocol/wal/eraftpb.ts'
import {emptyMessage} from '../../raft/messages.ts'
import {type Dropped, type Message, MessageType, type RawNode, type Ready, type Role} from '../../raft/types.ts'
import type {GroupLog} from '../../wal/types.ts'
import {HEARTBEAT_TICKS} from '../peers/heartbeat.ts'
import {Compaction} from './compaction.ts'
import type {ElectingGroup} from './election-turns.ts'
import {Lease} from './lease.ts'
import {NO_MEMBERS, type QuiescentGroup} from './quiescence.ts'
import {ReadBarrier} from './read-barrier.ts'
import {ReplayedStates} from './replayed.ts'
import {type GroupReport, Reporter} from './reporter.ts'
import type {GroupRules} from './rules.ts'
import type {StateMachine} from './state-machine.ts'

/** A member as its leader sees it. */
export interface ReplicaSeen {
  node: NodeId
  /** The index after the last entry that it is known to have synced. */
  end: Index
  /**
   * Milliseconds since it was last heard from, and since it was known to have everything committed; undefined: not
   * since this leader began.
   */
  heardAgoMs?: number
  caughtUpAgoMs?: number
}

/** What a group uses of its node. */
export interface GroupHost {
  /** The clock for a leader's contact with its quorum, in ms. */
  now(): number
  /** The clock for lease promises, in ms. */
  monotonicMs(): number
  send(group: GroupAddress, message: Message): void
  /** Schedules a turn for a group that has work, after the current events. */
  scheduleTurn(group: Group): void
  /** Called when role, leader, term, vote, commit or members changed. */
  changed(group: Group, report: GroupReport): void
  /** Called when a sleeping group has something to do. */
  wake(group: Group): void
  /** Up to when (monotonic ms) `node` is known to have heard this node's heartbeats. */
  provenMs(node: NodeId): number
  log(line: string): void
  electionMs: number
  /**
   * How long a voter refuses other candidates after hearing from its leader; less than the shortest election timeout.
   */
  promiseMs: number
  /** How long a leader relies on that promise; shorter, to allow for clock drift. */
  leaseMs: number
  tickMs: number
  /** The node is about to stop, and declines leadership. */
  declinesLeadership(): boolean
  /** Does this other node respond to heartbeats? */
  isAlive(node: NodeId): boolean
  /** The multiplier of the election timeout and the check-quorum interval. */
  timeoutFactor(): number
  /** When this process began (monotonic ms). */
  startedMs: number
  /** True for the group whose log lines people search for. */
  logsVerbosely(group: GroupName): boolean
}

export interface GroupParts {
  /** Hex; empty for the metadata group. */
  topicId: string
  raft: RawNode
  log: GroupLog
  machine: StateMachine
  /** The member that leads a new log without an election. Undefined if an election is needed. */
  firstLeader?: NodeId
  /** This node has the group's first replica. */
  isPreferred: boolean
  /** The number of applied entries between snapshots; undefined: no count-based snapshots. */
  snapshotEvery: number | undefined
  /** The size of a majority of this many voters. */
  quorum(voters: number): number
  rules: GroupRules
  /**
   * Present when the group's log was lost. It takes no part in elections until `until` is committed and synced here;
   * `done` records that.
   */
  rebuild?: {until: Index; done(): Promise<void>}
}

/** Multiplies the election timeout for the first leader of a new log, while its node is alive. */
const FIRST_LEADER_TIMEOUT_FACTOR = 10

/** Messages that a replica ignores while its lost log is being rebuilt. */
const ELECTION: ReadonlySet<number> = new Set([MessageType.MsgVote, MessageType.MsgPreVote, MessageType.MsgTimeoutNow])

/** A vote response depends on the stored term and vote, but not on entries. */
const isVote = ({type}: Message): boolean => type === MessageType.MsgVoteResp || type === MessageType.MsgPreVoteResp

/**
 * One Raft group of this node: connects the core, its log and its state machine. Messages that do not depend on
 * unsynced state are sent at once. Votes and acknowledgements are sent when their unit is synced.
 */
export class Group implements QuiescentGroup, ElectingGroup {
  readonly name: GroupName
  readonly address: GroupAddress
  /** Hex; empty for the metadata group. */
  readonly topicId: string
  readonly raft: RawNode
  readonly log: GroupLog
  readonly machine: StateMachine
  readonly isPreferred: boolean
  readonly #host: GroupHost
  readonly #node: NodeId
  readonly #quorum: GroupParts['quorum']
  /** The current configuration: the one applied last, or that of a snapshot. */
  #configuration: ConfState = NO_CONF_STATE
  #voters: readonly NodeId[] = []
  readonly #rules: GroupRules
  readonly #lease: Lease
  /** The newest term in which this node led, and its ticks since then. */
  #led: {term: Term; ticks: number} = {term: 0, ticks: 0}
  applied: Index = 0
  appliedTerm: Term = 0
  vote: NodeId
  readonly #reporter: Reporter
  readonly #replayed: ReplayedStates
  readonly #reads: ReadBarrier
  readonly #compaction: Compaction | undefined
  #rebuild: GroupParts['rebuild']
  #rebuildEnds = false
  #closed = false
  /** The group neither ticks nor sends heartbeats: those of the nodes replace its own (broker/group/quiescence). */
  asleep = false
  hasWriters = false
  /** The metadata says that a reassignment removed this replica. Its own log may not say so. */
  isFormer = false
  /**
   * When (monotonic ms) each member was last known to have everything committed, in the newest term that was led here.
   */
  readonly #caughtUp: {term: Term; atMs: Map<NodeId, number>} = {term: 0, atMs: new Map()}
  /** For a sleeping leader: the voters that sleep with it. */
  #sleepers: ReadonlySet<NodeId> = NO_MEMBERS
  /** For voters that slept with this leader: up to when each was heard from. */
  readonly #restedAt = new Map<NodeId, number>()
  /** The first leader of a new log, until it makes contact: its node may be busy creating other groups. */
  #awaited: NodeId
  /** The group waits for its turn. */
  queued = false

  constructor(name: GroupName, node: NodeId, host: GroupHost, parts: GroupParts) {
    this.name = name
    this.topicId = parts.topicId
    this.address = groupAddress(name, parts.topicId)
    this.raft = parts.raft
    this.log = parts.log
    this.machine = parts.machine
    this.isPreferred = parts.isPreferred
    this.#quorum = parts.quorum
    this.#rules = parts.rules
    this.#host = host
    this.#node = node
    this.vote = parts.raft.status().hardState.vote
    this.#configured()
    const begun = parts.log.resumed ?? parts.log.recovered?.metadata
    if (begun) {
      this.applied = begun.index
      this.appliedTerm = begun.term
    }
    this.#replayed = new ReplayedStates(parts.log.report.lastIndex)
    this.#recordReplayed()
    // Nothing was written before the first term of a new log.
    if (parts.firstLeader !== undefined) this.appliedTerm = this.raft.term
    this.#awaited = parts.firstLeader ?? 0
    if (parts.snapshotEvery !== undefined)
      this.#compaction = new Compaction(this, parts.snapshotEvery, parts.rules.snapshotOf)
    this.#rebuild = parts.rebuild
    const earlier = parts.raft.term > 0 || !parts.log.report.born
    this.#lease = new Lease(host.promiseMs, earlier ? host.startedMs : undefined)
    this.#reads = new ReadBarrier(parts.raft, () => 2 * host.electionMs * host.timeoutFactor())
    this.#reporter = new Reporter(this)
  }

  /** It leads, and has applied an entry of its own term: so everything that was committed before is applied here. */
  get leading(): boolean {
    return this.raft.role === 'leader' && this.#rules.mayLead(this.appliedTerm, this.raft.term) && !this.#closed
  }

  /** It leads and holds a valid lease. */
  get serving(): boolean {
    return this.leading && !this.#lease.isTransferring(this.raft.term) && this.#quorumHeard()
  }

  /**
   * `serving` as reported to watchers. On a CPU-starved machine, the lease expires between two quorum responses and
   * clients are served after a round trip, so there a leader counts as serving until it loses its quorum.
   */
  get countsAsServing(): boolean {
    return (
      this.serving || (this.leading && this.#host.timeoutFactor() > 1 && !this.#lease.isTransferring(this.raft.term))
    )
  }

  /**
   * The voters of the current configuration, sorted; of both halves while it is joint. A new array when they change.
   */
  get voters(): readonly NodeId[] {
    return this.#voters
  }

  get configuration(): ConfState {
    return this.#configuration
  }

  #configured(configuration = this.raft.status().confState): void {
    this.#configuration = configuration
    const {voters, votersOutgoing} = configuration
    this.#voters = [...new Set([...voters, ...votersOutgoing])].sort((a, b) => a - b)
  }

  #quorumHeard(): boolean {
    const {voters, votersOutgoing} = this.#configuration
    return this.#majorityHeard(voters) && (votersOutgoing.length === 0 || this.#majorityHeard(votersOutgoing))
  }

  #majorityHeard(voters: readonly NodeId[]): boolean {
    const since = this.#host.now() - this.#host.leaseMs
    let heard = 0
    for (const voter of voters) if (voter === this.#node || this.#heardMs(voter) >= since) heard++
    return heard >= this.#quorum(voters.length)
  }

  #heardMs(voter: NodeId): number {
    return Math.max(this.#lease.promisedFromMs(voter), this.restedMs(voter))
  }

  /** Until when this voter is known to have slept as a fully caught-up follower of this leader; -1: never. */
  restedMs(voter: NodeId): number {
    if (this.#sleepers.has(voter) && this.leading && this.#matched(voter)) return this.#host.provenMs(voter)
    return this.#restedAt.get(voter) ?? -1
  }

  #matched(voter: NodeId): boolean {
    return this.raft.progress.get(voter)?.match === this.raft.lastIndex
  }

  // Quiescence

  get term(): Term {
    return this.raft.term
  }

  get leader(): NodeId {
    return this.raft.leader
  }

  get role(): Role {
    return this.raft.role
  }

  get quiescentIndex(): Index | undefined {
    const {raft, log} = this
    const {commit} = raft
    if (this.#lease.isTransferring(raft.term)) return undefined
    if (this.#closed || this.queued || !this.#reads.idle || commit !== raft.lastIndex || this.applied !== commit)
      return undefined
    // A membership change is in progress: a learner is about to become a voter.
    const {learners, votersOutgoing} = this.#configuration
    if (learners.length > 0 || votersOutgoing.length > 0) return undefined
    return log.syncedIndex === commit && !raft.hasReady() ? commit : undefined
  }

  matched(node: NodeId): boolean {
    return this.#respondedRecently(node) && this.raft.progress.get(node)?.state === 'replicate' && this.#matched(node)
  }

  /**
   * Has this follower responded within the last election timeout? Neither indicator suffices alone. The core clears
   * `recentActive` at each check-quorum, until the next response. The clock keeps running while this node is starved,
   * so a response looks older than it is in ticks.
   */
  #respondedRecently(node: NodeId): boolean {
    if (this.raft.progress.get(node)?.recentActive) return true
    return this.#heardMs(node) >= this.#host.now() - this.#host.electionMs * this.#host.timeoutFactor()
  }

  heardLeader(): void {
    const {leader, term} = this.raft
    const heartbeat = {...emptyMessage(MessageType.MsgHeartbeat), from: leader, to: this.#node, term}
    this.#lease.accepted(heartbeat, this.#host.monotonicMs())
    // Its election timer has been stopped since the last heartbeat.
    if (this.asleep) return
    this.raft.step(heartbeat)
    this.#awaited = 0
    this.#host.scheduleTurn(this)
  }

  fallAsleep(sleepers: ReadonlySet<NodeId>): void {
    this.asleep = true
    this.hasWriters = false
    this.#sleepers = sleepers
    // While the group sleeps, no tick will check for changes.
    if (this.#reporter.checkForChanges()) this.#host.scheduleTurn(this)
  }

  wake(ticks: number): void {
    if (this.leading)
      for (const voter of this.voters) {
        const restedMs = voter === this.#node ? -1 : this.restedMs(voter)
        if (restedMs >= 0) this.#restedAt.set(voter, restedMs)
      }
    // The node heartbeats that it received while asleep also counted as promises.
    else this.#lease.promise(this.#host.monotonicMs() - ticks * this.#host.tickMs)
    this.asleep = false
    this.#sleepers = NO_MEMBERS
    if (this.#mayCampaign) for (let i = 0; i < ticks; i++) this.raft.tick()
    this.#host.scheduleTurn(this)
  }

  /** Does this message wake a sleeping group? A vote request that is rejected because of the lease does not. */
  #wakes(message: Message, before: {term: Term; leader: NodeId; commit: Index}): boolean {
    const {raft} = this
    if (raft.term !== before.term || raft.leader !== before.leader || raft.commit !== before.commit) return true
    const {from, type} = message
    // A replica that missed its removal keeps sending pre-votes.
    if (type === MessageType.MsgPreVote && !this.#voters.includes(from)) return false
    if (this.leading) return type !== MessageType.MsgHeartbeatResp
    return type !== MessageType.MsgHeartbeat && type !== MessageType.MsgVote && type !== MessageType.MsgPreVote
  }

  /**
   * `beats`: all leaders of the node send their heartbeats in this tick, so that they share frames. A new leader gets a
   * few extra ticks once, to align with them.
   */
  tick(beats: boolean): void {
    const {raft} = this
    raft.waitLonger(this.#host.timeoutFactor() * (this.#host.isAlive(this.#awaited) ? FIRST_LEADER_TIMEOUT_FACTOR : 1))
    // A follower's ticks only count towards elections.
    if (raft.role === 'leader' || this.#mayCampaign) raft.tick()
    if (raft.role === 'leader') {
      if (this.#led.term !== raft.term) this.#led = {term: raft.term, ticks: 0}
      this.#led.ticks++
      for (; beats && this.#led.ticks % HEARTBEAT_TICKS !== 0 && raft.role === 'leader'; this.#led.ticks++) raft.tick()
      // The transferee is silent. Another node may lead by now, so this one must not serve clients.
      const silent = this.#lease.overdueTransfer(raft.term, this.#host.now(), 2 * this.#host.electionMs)
      if (silent !== undefined) this.handOver(silent)
    }
    if (this.#reporter.checkForChanges() || this.raft.hasReady() || !this.#reads.idle) this.#host.scheduleTurn(this)
  }

  /**
   * Resolves to true when everything committed before this call is applied here, and the leader was still the leader
   * then.
   */
  readable(): Promise<boolean> {
    if (this.#closed) return Promise.resolve(false)
    // The ReadIndex request may be lost, and only a ticking group retries it or times it out.
    if (this.asleep) this.#host.wake(this)
    const wait = this.#reads.wait()
    this.#host.scheduleTurn(this)
    return wait
  }

  /**
   * Resolves to true if this node was the only leader at the time of the call, by its lease or else by a round trip to
   * the quorum. Resolves to false if another node leads, or no quorum responds.
   */
  async leadsStill(): Promise<boolean> {
    if (this.serving) return true
    return this.raft.role === 'leader' && (await this.readable()) && this.leading
  }

  /** Transfers leadership to the most up-to-date voter other than `not`. Returns false if there is none. */
  handOver(not: NodeId = 0): boolean {
    if (this.#closed || this.raft.role !== 'leader') return false
    let best: NodeId = 0
    let most = -1
    for (const [node, p] of this.raft.progress)
      if (node !== this.#node && node !== not && this.#canTakeOver(node) && p.match > most) {
        best = node
        most = p.match
      }
    return best !== 0 && this.handOverTo(best)
  }

  /** Transfers leadership to this voter, if it is available. */
  handOverTo(node: NodeId): boolean {
    if (this.#closed || this.raft.role !== 'leader' || !this.#canTakeOver(node)) return false
    if (this.asleep) this.#host.wake(this)
    this.raft.transferLeader(node)
    this.#host.scheduleTurn(this)
    return true
  }

  /** Is this member a responsive voter? */
  #canTakeOver(node: NodeId): boolean {
    return this.raft.progress.get(node)?.learner === false && this.#respondedRecently(node)
  }

  /** The leader is dead, so its followers need not wait for it. */
  forgetLeader(): void {
    this.#lease.endPromise()
    this.raft.forgetLeader()
  }

  /** That node has restarted, so its log position must be probed again. */
  memberRestarted(node: NodeId): void {
    if (this.#closed || !this.raft.progress.has(node)) return
    if (this.asleep) this.#host.wake(this)
    this.raft.reportRestarted(node)
    this.#host.scheduleTurn(this)
  }

  receive(message: Message): void {
    if (this.#closed) return
    if (this.#rebuild && ELECTION.has(message.type)) return
    if (message.type === MessageType.MsgTimeoutNow && this.#host.declinesLeadership()) return
    if (this.#lease.refuses(message, this.#host.monotonicMs())) return
    this.#lease.readResponse(message)
    this.#reporter.countVote(message)
    if (this.asleep) {
      const {term, leader, commit} = this.raft
      this.raft.step(message)
      if (this.#wakes(message, {term, leader, commit})) this.#host.wake(this)
    } else this.raft.step(message)
    if (this.raft.leader === message.from && this.raft.term === message.term) {
      this.#lease.accepted(message, this.#host.monotonicMs())
      this.#awaited = 0
    }
    this.#host.scheduleTurn(this)
  }

  /**
   * When (monotonic ms) this member was last known to have everything committed, as its leader sees it; -1: not in this
   * term.
   */
  caughtUpMs(node: NodeId): number {
    const atMs = this.#caughtUp.term === this.raft.term ? this.#caughtUp.atMs.get(node) : undefined
    return Math.max(atMs ?? -1, this.restedMs(node))
  }

  #noteCaughtUp(): void {
    const {commit, progress, role, term} = this.raft
    if (role !== 'leader') return
    const {atMs} = this.#caughtUp
    if (this.#caughtUp.term !== term) atMs.clear()
    this.#caughtUp.term = term
    const now = this.#host.now()
    for (const [node, p] of progress) if (p.match >= commit && p.recentActive) atMs.set(node, now)
  }

  /** Every voter and learner as this leader sees it; undefined when this node does not lead. */
  replicasSeen(): ReplicaSeen[] | undefined {
    if (!this.leading) return undefined
    const now = this.#host.now()
    const ago = (ms: number): number | undefined => (ms < 0 ? undefined : Math.max(0, now - ms))
    return [...this.voters, ...this.#configuration.learners].map(node => {
      if (node === this.#node) return {node, end: this.raft.lastIndex + 1, heardAgoMs: 0, caughtUpAgoMs: 0}
      const end = (this.raft.progress.get(node)?.match ?? 0) + 1
      return {node, end, heardAgoMs: ago(this.#heardMs(node)), caughtUpAgoMs: ago(this.caughtUpMs(node))}
    })
  }

  get #mayCampaign(): boolean {
    return !this.#rebuild && !this.#host.declinesLeadership()
  }

  campaignIfIdle(): void {
    const {leader, role} = this.raft
    if (leader === 0 && role === 'follower' && !this.#lease.hasPromised(this.#host.monotonicMs())) this.campaign()
  }

  campaign(): void {
    if (this.#closed || !this.#mayCampaign) return
    this.#host.wake(this)
    this.raft.campaign()
    this.#host.scheduleTurn(this)
  }

  propose(data: Uint8Array, context: Uint8Array): {index: Index} | {dropped: Dropped} {
    if (this.#closed) return {dropped: 'removed'}
    if (this.asleep) this.#host.wake(this)
    this.hasWriters = true
    const result = this.raft.propose(data, context)
    if ('index' in result) this.#host.scheduleTurn(this)
    return result
  }

  /** Proposes a membership change as leader. A change that is not allowed now is dropped. */
  change(change: ConfChangeV2): void {
    if (this.#closed || !this.raft.mayChange) return
    if (this.asleep) this.#host.wake(this)
    if ('index' in this.raft.proposeConfChange(change)) this.#host.scheduleTurn(this)
  }

  /** Does everything that the core asks for. */
  process(): void {
    if (this.#closed) return
    this.#reads.ask(this.#host.now())
    while (this.raft.hasReady()) {
      const ready = this.raft.ready()
      for (const {context, index} of ready.readStates) this.#reads.confirmed(context, index)
      // A node must store a term before it requests votes in it. Otherwise it could forget the term, and win it again
      // with another log.
      const voteRequests = ready.append ? ready.messages.filter(m => this.#asksForVote(m)) : []
      for (const message of ready.messages) if (!voteRequests.includes(message)) this.#send(message)
      if (ready.append) this.#append(ready.append, voteRequests)
      if (ready.apply) {
        const {entries, done} = ready.apply
        this.#apply(entries)
        this.raft.step(done)
        this.#compaction?.applied()
        // Only leaders are asked for entries that they have applied.
        if (this.raft.role === 'follower') this.log.release(Math.min(this.applied, this.syncedHere))
      }
    }
    this.#noteCaughtUp()
    this.machine.afterTurn()
    this.#rebuilt()
    const report = this.#reporter.takeReport()
    if (report) this.#host.changed(this, report)
    this.#reads.settle(this.applied, this.#host.now())
  }

  /** In the order of the log, so that entries after a change of the members are applied with the new ones. */
  #apply(entries: readonly Entry[]): void {
    let from = 0
    for (let at = 0; at < entries.length; at++) {
      const isChange = entries[at].type !== EntryType.Normal
      if (!isChange && !this.#isReplayed(entries[at].index)) continue
      this.#applied(entries.slice(from, at + 1))
      from = at + 1
      if (!isChange) continue
      this.raft.applyConfChange(decodeChange(entries[at]))
      this.#configured()
      this.#host.log(`${this.name} members: ${formatMembers(this.#configuration)}`)
    }
    if (from < entries.length) this.#applied(from === 0 ? entries : entries.slice(from))
  }

  #applied(entries: readonly Entry[]): void {
    const last = entries[entries.length - 1]
    this.machine.apply(entries)
    this.applied = last.index
    this.appliedTerm = last.term
    this.#recordReplayed()
  }

  #isReplayed(index: Index): boolean {
    return this.#voters.length === 1 && this.#replayed.includes(index)
  }

  #recordReplayed(): void {
    const {applied, machine} = this
    if (this.#isReplayed(applied)) this.#replayed.states.push({applied, stateHash: machine.stateHash()})
  }

  /** It has everything that was committed anywhere when the rebuilding began, so it may vote again. */
  #rebuilt(): void {
    const {until = -1, done} = this.#rebuild ?? {}
    if (!done || this.#rebuildEnds || Math.min(this.raft.commit, this.log.syncedIndex) < until) return
    this.#rebuildEnds = true
    void done().then(() => {
      this.#rebuild = undefined
      this.#host.log(`${this.name} is rebuilt up to index ${until}: it votes again`)
      this.#host.scheduleTurn(this)
    })
  }

  #asksForVote(message: Message): boolean {
    return message.type === MessageType.MsgVote && !this.#rules.beforeSync(message, this.#node)
  }

  /**
   * Writes a unit to the log. Vote requests (`voteRequests`), votes and acknowledgements are sent after the sync. On a
   * full disk, entries and this node's own candidacy wait, but vote responses do not, so that the other nodes can elect
   * a leader that can write.
   */
  #append(unit: NonNullable<Ready['append']>, voteRequests: readonly Message[]): void {
    if (unit.hardState) this.vote = unit.hardState.vote
    const verbose = unit.mustSync && this.#host.logsVerbosely(this.name)
    if (verbose) this.#logPersisting(unit)
    const rules = this.#rules
    const early = unit.after.filter(m => rules.beforeSync(m, this.#node))
    this.#deliver(early)
    const hardState = unit.hardState && rules.stored(unit.hardState, this.#node)
    const votes = unit.after.some(isVote) ? unit.after.filter(m => isVote(m) && m.to !== this.#node) : []
    let sent: readonly Message[] = early
    const voted = (): void => {
      if (this.#closed) return
      this.#deliver(votes.filter(m => !sent.includes(m)))
      sent = [...sent, ...votes]
      this.#host.scheduleTurn(this)
    }
    const stored = hardState === unit.hardState ? unit : {...unit, hardState}
    const appended = this.log.append(stored, votes.length > 0 ? voted : undefined)
    // Nothing waits for a commit index alone.
    if (!unit.mustSync && unit.after.length === 0 && voteRequests.length === 0) return
    void appended.then(() => {
      if (this.#closed) return
      if (unit.snapshot) this.#install(unit.snapshot)
      if (verbose && hardState)
        this.#host.log(
          `✓ Persisted HardState: term=${hardState.term}, vote=${hardState.vote}, commit=${hardState.commit}`,
        )
      this.#deliver(voteRequests)
      this.#deliver(sent.length === 0 ? unit.after : unit.after.filter(m => !sent.includes(m)))
      this.#host.scheduleTurn(this)
    })
  }

  /** A leader's snapshot is durable here: the log begins after it, and its state is the applied one. */
  #install({data, metadata}: Snapshot): void {
    this.machine.restore(data)
    // Not the configuration of the core, which may already have accepted a newer snapshot that is not stored yet.
    this.#configured(metadata.confState)
    this.applied = metadata.index
    this.appliedTerm = metadata.term
    this.#compaction?.installed()
    this.#host.log(
      `${this.name} installed a snapshot of index ${metadata.index} term ${metadata.term}, ${data.length} bytes`,
    )
  }

  #deliver(messages: readonly Message[]): void {
    for (const message of messages)
      if (message.to === this.#node) {
        this.#reporter.countVote(message)
        this.raft.step(message)
      } else this.#send(message)
  }

  /**
   * While a lost log is being rebuilt, nothing is acknowledged beyond the rebuild request: if the new log is also
   * damaged, the same request is run again.
   */
  #send(message: Message): void {
    // A leader's real heartbeats have a context. This is the response to the synthetic one from `heardLeader`.
    if (message.type === MessageType.MsgHeartbeatResp && message.context === undefined) return
    const until = this.#rebuild?.until
    if (until !== undefined && message.type === MessageType.MsgAppResp && !message.reject)
      message.index = Math.min(message.index, until)
    this.#lease.stampOutgoing(message, this.#host.now())
    this.#host.send(this.address, message)
  }

  #logPersisting({hardState, entries}: NonNullable<Ready['append']>): void {
    if (entries.length > 0) this.#host.log(`Persisting ${entries.length} Raft entries to WAL`)
    if (hardState)
      this.#host.log(`Persisting HardState: term=${hardState.term}, vote=${hardState.vote}, commit=${hardState.commit}`)
  }

  /** An entry that is being overwritten does not count, even if its bytes are valid. */
  get syncedHere(): Index {
    return Math.min(this.log.syncedIndex, this.raft.stableIndex)
  }

  state(): GroupState {
    const {raft, log} = this
    const status = raft.status()
    const match: Record<number, Index> = {}
    if (status.progress) for (const [node, p] of status.progress) match[node] = p.match
    const {voters, votersOutgoing, learners} = this.#reporter.members()
    return merged(this.#reporter.current(), {
      vote: status.hardState.vote,
      firstIndex: log.firstIndex(),
      voters,
      votersOutgoing,
      learners,
      match: status.progress && match,
      rebuilding: this.#rebuild !== undefined || undefined,
      asleep: this.asleep || undefined,
      stateHash: this.machine.stateHash(),
      replayed: this.#replayed.states.length > 0 ? [...this.#replayed.states] : undefined,
      recovery: log.report,
    })
  }

  /** Stops the group: it applies and sends nothing more, and writes only what is queued. */
  async close(): Promise<void> {
    this.#closed = true
    this.#reads.close()
    this.machine.afterTurn()
    await this.log.close()
  }

  get closed(): boolean {
    return this.#closed
  }
}
