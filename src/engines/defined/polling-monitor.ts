import {appendFile} from 'node:fs/promises'
import net from 'node:net'
import {setTimeout as delay} from 'node:timers/promises'
import type {PartitionState} from '../../base/contracts/node-state.ts'
import {messageOf} from '../../base/errors.ts'
import {type GroupName, groupName, type NodeId} from '../../base/ids.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {within} from '../../base/io/node/within.ts'
import {sameJson} from '../../base/same-json.ts'
import {sharedCall} from '../../base/shared-call.ts'
import type {
  Address,
  BrokerId,
  EngineNode,
  GroupState,
  LoggedRecovery,
  NodeMonitor,
  NodeProcess,
  NodeStatus,
  OutputLine,
  PartitionReplica,
  RaftState,
} from '../api.ts'
import type {Incarnation, StateError} from '../engine.ts'
import {ActedTerm} from './acted-term.ts'
import {type Definition, hasOwnClient} from './definition.ts'
import type {LeaderReports} from './leader-reports.ts'
import {isMistake} from './mistakes.ts'
import {numberOf} from './node.ts'
import {PrintedRecovery} from './printed-recovery.ts'

export const RESPONSE_MS = 3_000
const POLL_MS = 100
/** A node prints a few lines when its role changes. They get this long to end. */
const AFTER_OUTPUT_MS = 20
/** A query waits only this long for a node that has not responded to the last one. */
const SILENT_MS = 300
const READY_POLL_MS = 25
const READY_MS = 60_000
/** A broker that is starting may briefly return a response that the engine file does not expect. */
const MISTAKE_MS = 5_000

/** What the monitors of one engine share. */
export interface Monitoring {
  definition: Definition
  metadataGroup: GroupName
  leaders: LeaderReports
}

/** The monitor of a definition that has none: it polls `ready`, `state`, and `partitions` or Kafka's Metadata. */
export class PollingMonitor implements NodeMonitor {
  readonly source: NodeMonitor['source']
  readonly output: NodeMonitor['output']
  readonly #printed: PrintedRecovery | undefined
  readonly #definition: Definition
  readonly #node: EngineNode<string>
  readonly #process: NodeProcess
  readonly #groupName: GroupName
  readonly #incarnation: Incarnation
  readonly #status: NodeStatus = {}
  readonly #pollState = sharedCall(() => this.#readState().catch(error => this.#stateFailed(error)))
  readonly #pollTopics = sharedCall(() => this.#readTopics())
  readonly #leaders: LeaderReports
  /** The last state of each group in this process. */
  readonly #groups = new Map<GroupName, GroupState>()
  readonly #actedTerms = new Map<GroupName, ActedTerm>()
  #timer: NodeJS.Timeout | undefined
  #afterOutput: NodeJS.Timeout | undefined
  #polledAtMs = 0
  #responds = false
  #stateError: StateError | undefined
  #mistakeSinceMs: number | undefined
  #hasLoggedMistake = false
  #closed = false

  constructor(
    {definition, metadataGroup, leaders}: Monitoring,
    node: EngineNode<string>,
    process: NodeProcess,
    incarnation: Incarnation,
  ) {
    this.source = definition.state || hasOwnClient(definition) ? 'control' : 'kafka'
    this.#definition = definition
    this.#node = node
    this.#process = process
    this.#groupName = metadataGroup
    this.#leaders = leaders
    this.#incarnation = incarnation
    this.#printed = definition.recovered && new PrintedRecovery(process.output.file, metadataGroup)
    if (definition.recovered || definition.pollMs) this.output = line => this.#readLine(line)
    void this.#awaitReady()
  }

  start(): Promise<void> {
    this.#timer = setInterval(() => void this.refresh(), this.#definition.pollMs ?? POLL_MS)
    return this.refresh()
  }

  async refresh(): Promise<void> {
    if (!this.#timer || this.#closed) return
    this.#timer.refresh()
    clearTimeout(this.#afterOutput)
    this.#afterOutput = undefined
    this.#polledAtMs = performance.now()
    const state = this.#responds ? this.#pollState() : within(this.#pollState(), SILENT_MS)
    await Promise.all([state, this.#pollTopics()])
  }

  status(): NodeStatus | undefined {
    return this.#responds ? this.#status : undefined
  }

  recovery(): LoggedRecovery | undefined {
    return this.#printed?.state
  }

  close(): void {
    this.#closed = true
    clearInterval(this.#timer)
    clearTimeout(this.#afterOutput)
  }

  /** For a node that is seldom polled. However much it prints, it is polled no more often than other nodes. */
  #pollSoon(): void {
    if (!this.#timer || this.#afterOutput) return
    const waitMs = Math.max(AFTER_OUTPUT_MS, this.#polledAtMs + POLL_MS - performance.now())
    this.#afterOutput = setTimeout(() => void this.refresh(), waitMs)
  }

  #readLine(line: OutputLine): void {
    if (this.#definition.pollMs) this.#pollSoon()
    try {
      const values = this.#definition.recovered?.(line.text)
      if (values) this.#printed?.add(line, {...values, vote: this.#voteOf(values)})
    } catch (error) {
      void this.#logMistake(error)
    }
  }

  async #awaitReady(): Promise<void> {
    const timeout = timeoutClock.start(READY_MS)
    while (!this.#closed) {
      try {
        await this.#probe()
        this.#mistakeSinceMs = undefined
        return this.#process.ready()
      } catch (error) {
        if (this.#isLastingMistake(error)) return this.#process.failed(messageOf(error))
        if (timeout.isOver) return this.#process.failed(`not ready within ${READY_MS / 1_000} s: ${messageOf(error)}`)
      }
      await delay(READY_POLL_MS)
    }
  }

  #isLastingMistake(error: unknown): boolean {
    this.#mistakeSinceMs = isMistake(error) ? (this.#mistakeSinceMs ?? performance.now()) : undefined
    return timeoutClock.countedSince(this.#mistakeSinceMs ?? Infinity) > MISTAKE_MS
  }

  async #probe(): Promise<void> {
    const {ready} = this.#definition
    if (!ready) return connect(this.#node.listen[this.#node.roles.includes('broker') ? 'client' : 'peer'])
    if (!(await this.#call('ready', ready))) throw new Error('ready() returned false')
  }

  async #call<T>(
    name: string,
    part: (node: EngineNode<string>, options: {signal: AbortSignal}) => T | Promise<T>,
  ): Promise<T> {
    const abort = new AbortController()
    const result = await within(Promise.resolve(part(this.#node, {signal: abort.signal})), RESPONSE_MS)
    if (result !== undefined) return result
    abort.abort()
    throw new Error(`${name}() did not return within ${RESPONSE_MS} ms`)
  }

  async #readState(): Promise<void> {
    const {state, isLeader} = this.#definition
    if (isLeader && !state) await this.#readLeadership(isLeader)
    const now = state && (await this.#call('state', state))
    this.#responds = true
    if (!now) return
    this.#mistakeSinceMs = undefined
    this.#reportStateError(undefined)
    this.#printed?.addVote(now.term, this.#voteOf(now))
    const voters = this.#node.members.filter(member => member.roles.includes('controller'))
    this.#status.group = this.#observe(
      this.#groupName,
      now,
      voters.map(member => member.number),
    )
    this.#process.publish()
  }

  /** A program may answer only with a quorum, so a node that does not respond is up, and makes no claim. */
  async #readLeadership(isLeader: NonNullable<Definition['isLeader']>): Promise<void> {
    const before = this.#status.isLeader
    const claim = this.#call('isLeader', isLeader).catch(error => this.#logMistake(error))
    this.#status.isLeader = (await within(claim, SILENT_MS)) === true
    if (this.#status.isLeader !== before) this.#process.publish()
  }

  #stateFailed(error: unknown): Promise<void> {
    this.#responds = false
    this.#reportStateError({message: messageOf(error), isMistake: this.#isLastingMistake(error)})
    return this.#logMistake(error)
  }

  #reportStateError(error: StateError | undefined): void {
    if (this.#closed || sameJson(error, this.#stateError)) return
    this.#stateError = error
    this.#incarnation.stateFailed?.(error)
  }

  async #logMistake(error: unknown): Promise<void> {
    if (!isMistake(error) || this.#hasLoggedMistake) return
    this.#hasLoggedMistake = true
    await appendFile(this.#incarnation.logFile, `chronik: ${messageOf(error)}\n`).catch(() => undefined)
  }

  async #readTopics(): Promise<void> {
    const {partitions} = this.#definition
    if (partitions) {
      const held = await this.#call('partitions', partitions).catch(error => this.#logMistake(error))
      this.#status.replicas = held ? this.#replicasOf(held) : undefined
    } else if (!hasOwnClient(this.#definition)) {
      const metadata = await this.#process.metadata()
      Object.assign(this.#status, {topics: metadata?.topics, brokers: metadata?.brokers})
    } else if (this.#definition.state) return
    this.#process.publish()
  }

  #replicasOf(held: readonly PartitionReplica[]): NodeStatus['replicas'] {
    const numbers = (ids: readonly BrokerId[]): NodeId[] =>
      ids.flatMap(id => this.#numberOf(id) || []).sort((a, b) => a - b)
    const groups: GroupState[] = []
    const partitions = held
      .toSorted((a, b) => (a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1))
      .map(({topic, partition, raft, raftId, ...seen}): PartitionState => {
        const replicas = numbers(seen.replicas)
        const state = raft && {...raft, leader: raft.leader === undefined ? seen.leader : raft.leader}
        if (state) groups.push(this.#observe(groupName(topic, partition), state, replicas, raftId))
        const leader = this.#numberOf(seen.leader)
        const epoch = raft?.term ?? 0
        const isr = numbers(seen.inSync)
        return {topic, partition, leader, epoch, replicas, isr, highWatermark: seen.end}
      })
    return {groups, partitions: this.#leaders.complete(this.#node, partitions)}
  }

  /** Translates a state, and records it as evidence if it has changed. */
  #observe(group: GroupName, state: RaftState, voters: NodeId[], topicId?: string): GroupState {
    const {role, term, commit = 0, lastIndex = commit} = state
    const applied = state.commit === undefined ? 0 : (state.applied ?? commit)
    const unreported = (['commit', 'lastIndex'] as const).filter(index => state[index] === undefined)
    const vote = this.#voteOf(state)
    const last = this.#groups.get(group)
    const before = last?.topicId === topicId ? last : undefined
    if (!before) this.#actedTerms.set(group, new ActedTerm())
    const now: GroupState = {
      group,
      topicId,
      role,
      leader: this.#leaderIn(group, state),
      term,
      actedTerm: this.#actedTerms.get(group)?.after(state, voters.length),
      vote,
      commit,
      applied,
      firstIndex: 1,
      lastIndex,
      synced: lastIndex,
      ...(unreported.length > 0 && {unreported}),
      voters,
      serving: role === 'leader',
      firstObserved: before?.firstObserved ?? {
        term,
        vote,
        commit: state.commit,
        lastIndex: state.lastIndex,
        isBeforePeers: this.#incarnation.hasHeardNoPeer?.() || undefined,
      },
    }
    this.#groups.set(group, now)
    const keys = ['role', 'term', 'actedTerm', 'vote', 'leader', 'commit'] as const
    if (keys.some(key => before?.[key] !== now[key])) this.#process.changed(now)
    return now
  }

  #leaderIn(group: GroupName, {role, term, leader}: RaftState): NodeId {
    if (role === 'leader') {
      this.#leaders.recordLeader(this.#node, group, term)
      return this.#node.number
    }
    if (leader !== undefined) return this.#numberOf(leader)
    return role === 'follower' ? this.#leaders.followedBy(this.#node, group, term) : 0
  }

  #voteOf({vote}: Pick<RaftState, 'vote'>): NodeId | undefined {
    return vote === undefined ? undefined : this.#numberOf(vote)
  }

  #numberOf(id: BrokerId | null | undefined): NodeId {
    if (id === null || id === undefined) return 0
    const member = this.#node.members.find(member => String(member.id) === String(id))
    // A vote may be for a node that has been removed since.
    return member?.number ?? (this.#definition.membership && numberOf(this.#definition, id)) ?? 0
  }
}

function connect({host, port}: Address): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = net.connect(port, host, () => {
      socket.end().resume().unref()
      resolve()
    })
    socket.on('error', () => reject(new Error(`nothing listens on node.listen.client (${host}:${port})`)))
  })
}
