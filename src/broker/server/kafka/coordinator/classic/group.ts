import type {Cancellable, Clock} from '../../../../../base/io/ports.ts'
import {KafkaError} from '../../../../../protocol/kafka/errors.ts'
import {type Generation, NO_MEMBERS} from '../records.ts'
import {CONSUMER_TYPE, readSubscription} from './consumer-protocol.ts'
import {
  type Joined,
  type JoinRequest,
  type Member,
  NOTHING,
  notJoined,
  notSynced,
  protocolOf,
  restoredMember,
  type Synced,
  type SyncRequest,
  sameProtocols,
  settleJoin,
  settleSync,
  sharedProtocols,
  storedMember,
} from './member.ts'

/**
 * How long a new group waits for more members before its first generation. Kafka waits 3 s, which is too long for a
 * lab.
 */
const FIRST_JOIN_MS = 50
/** Members of one group, including those that were given an id and have not joined with it yet. */
const MEMBERS_MAX = 1_000

/** The states by their names in Kafka's protocol. */
const STATE_NAMES = {
  Empty: 'Empty',
  Preparing: 'PreparingRebalance',
  Completing: 'CompletingRebalance',
  Stable: 'Stable',
} as const

export interface DescribedGroup {
  state: (typeof STATE_NAMES)[keyof typeof STATE_NAMES] | 'Dead'
  protocolType: string
  protocol: string
  members: Array<{
    memberId: string
    instanceId: string | null
    clientId: string
    clientHost: string
    metadata: Uint8Array
    assignment: Uint8Array
  }>
}

/** Stores a generation durably. Returns 0, or the error when this node no longer coordinates the group. */
export type Persist = (generation: number, protocolType: string, stand: Generation) => Promise<number>

/**
 * One consumer group with the classic protocol: Empty → Preparing (members join) → Completing (the leader assigns) →
 * Stable. Stable generations and offsets are stored in `__consumer_offsets`, so members need not rejoin after a
 * coordinator failover.
 */
export class ClassicGroup {
  readonly #clock: Clock
  readonly #persist: Persist
  readonly #members = new Map<string, Member>()
  /** Static members (KIP-345): `group.instance.id` → member id. */
  readonly #static = new Map<string, string>()
  /** Ids that were given out, whose owners have not joined with them yet (KIP-394). */
  readonly #pending = new Map<string, Cancellable>()
  state: 'Empty' | 'Preparing' | 'Completing' | 'Stable' = 'Empty'
  generation = 0
  protocolType = ''
  #protocol = ''
  #leader = ''
  /** The timeout of the current join or sync phase. */
  #phase: Cancellable | undefined
  /** The first generation waits for its full time, so that members that start together join together. */
  #first = false
  /** The generation whose assignment is being stored. */
  #assigning: number | undefined

  constructor(clock: Clock, persist: Persist) {
    this.#clock = clock
    this.#persist = persist
  }

  get members(): number {
    return this.#members.size
  }

  /**
   * The group as DescribeGroups shows it. Metadata and assignments belong to a generation, so without one they are
   * empty.
   */
  described(): DescribedGroup {
    const stable = this.state === 'Stable'
    return {
      state: STATE_NAMES[this.state],
      protocolType: this.protocolType,
      protocol: stable ? this.#protocol : '',
      members: [...this.#members.values()].map(m => ({
        memberId: m.memberId,
        instanceId: m.instanceId,
        clientId: m.clientId,
        clientHost: m.clientHost,
        metadata: stable ? protocolOf(m, this.#protocol) : NOTHING,
        assignment: stable ? m.assignment : NOTHING,
      })),
    }
  }

  /** The subscribed topics; undefined if the members do not use the consumer protocol's subscription format. */
  subscribed(): Set<string> | undefined {
    const topics = new Set<string>()
    if (this.#members.size === 0) return topics
    if (this.protocolType !== CONSUMER_TYPE) return undefined
    for (const {metadata} of [...this.#members.values()].flatMap(m => m.protocols)) {
      const subscription = readSubscription(metadata)
      if (!subscription) return undefined
      for (const topic of subscription.topics) topics.add(topic)
    }
    return topics
  }

  /** Its members with what they were assigned; undefined during a rebalance. */
  stableMembers(): Array<Readonly<Member>> | undefined {
    return this.state === 'Stable' ? [...this.#members.values()] : undefined
  }

  /** It has members or pending members. */
  get isUsed(): boolean {
    return this.#members.size > 0 || this.#pending.size > 0
  }

  /** Restores the state from the log. */
  restore(generation: number, protocolType: string, {leader, members, protocol}: Generation): void {
    this.generation = Math.max(this.generation, generation)
    this.protocolType = protocolType
    this.#forgetAll()
    if (members.length === 0) return
    for (const stored of members) {
      const member = restoredMember(stored, protocolType, protocol)
      this.#members.set(member.memberId, member)
      if (member.instanceId !== null) this.#static.set(member.instanceId, member.memberId)
    }
    this.#leader = leader
    this.#protocol = protocol
    this.state = 'Stable'
  }

  /** Applies a tombstone. */
  forget(): void {
    this.#forgetAll()
    this.generation = 0
    this.protocolType = ''
  }

  /** After a coordinator failover every member gets a full session timeout, as in Kafka. */
  resume(): void {
    for (const member of this.#members.values()) this.#alive(member)
  }

  /**
   * Takes over the members of a downgraded consumer group. They rebalance, so that one of them learns that it is the
   * leader.
   */
  takeBack(generation: number, stand: Generation): void {
    this.restore(generation, CONSUMER_TYPE, stand)
    this.resume()
    this.#prepare()
  }

  // Joining

  join(request: JoinRequest): Promise<Joined> {
    const {memberId, instanceId} = request
    const refuse = (error: number, id = memberId): Promise<Joined> => Promise.resolve(notJoined(id, error))
    if (this.#members.size > 0 && (request.protocolType !== this.protocolType || !this.#shares(request)))
      return refuse(KafkaError.INCONSISTENT_GROUP_PROTOCOL)
    if (memberId === '') {
      const former = instanceId === null ? undefined : this.#static.get(instanceId)
      if (former !== undefined) return this.#replace(former, request)
      if (this.#members.size + this.#pending.size >= MEMBERS_MAX) return refuse(KafkaError.GROUP_MAX_SIZE_REACHED)
      if (!request.idRequired || instanceId !== null) return this.#enter({...request, memberId: request.newMemberId})
      this.#expect(request.newMemberId, request.sessionTimeoutMs)
      return refuse(KafkaError.MEMBER_ID_REQUIRED, request.newMemberId)
    }
    if (instanceId === null && this.#pending.has(memberId)) return this.#enter(request)
    const wrong = this.#unknown(memberId, instanceId)
    return wrong ? refuse(wrong) : this.#rejoin(this.#members.get(memberId) as Member, request)
  }

  #expect(memberId: string, withinMs: number): void {
    this.#pending.set(
      memberId,
      this.#clock.after(withinMs, () => this.#pending.delete(memberId)),
    )
  }

  /** Adds a new member. */
  #enter(request: JoinRequest): Promise<Joined> {
    const {memberId, instanceId} = request
    this.#pending.get(memberId)?.cancel()
    this.#pending.delete(memberId)
    const member: Member = {...request, assignment: NOTHING}
    this.#members.set(memberId, member)
    if (instanceId !== null) this.#static.set(instanceId, memberId)
    this.protocolType = request.protocolType
    return this.#awaitGeneration(member)
  }

  #rejoin(member: Member, request: JoinRequest): Promise<Joined> {
    const same = sameProtocols(member, request)
    Object.assign(member, request)
    settleJoin(member, notJoined(member.memberId, KafkaError.REBALANCE_IN_PROGRESS))
    // A member that missed its last JoinGroup response, or rejoins without changes, keeps the generation. But the
    // leader of a stable group rejoins to trigger a new assignment.
    const stands = this.state === 'Completing' || (this.state === 'Stable' && member.memberId !== this.#leader)
    if (!same || !stands) return this.#awaitGeneration(member)
    this.#alive(member)
    return Promise.resolve(this.#joinedOf(member))
  }

  /** A restarted static member replaces its former self, without a rebalance if its protocols are unchanged. */
  #replace(formerId: string, request: JoinRequest): Promise<Joined> {
    const former = this.#members.get(formerId) as Member
    const same = sameProtocols(former, request)
    const led = this.#leader === formerId
    former.expiry?.cancel()
    settleJoin(former, notJoined(formerId, KafkaError.FENCED_INSTANCE_ID))
    settleSync(former, notSynced(KafkaError.FENCED_INSTANCE_ID))
    const member: Member = {
      ...former,
      ...request,
      memberId: request.newMemberId,
      joining: undefined,
      syncing: undefined,
    }
    this.#members.delete(formerId)
    this.#members.set(member.memberId, member)
    this.#static.set(request.instanceId as string, member.memberId)
    if (led) this.#leader = member.memberId
    if (!same || this.state !== 'Stable') return this.#awaitGeneration(member)
    this.#alive(member)
    const joined = this.#joinedOf(member)
    // KIP-814: a restarted leader must not compute a new assignment. If its version lacks that flag, it is not told
    // that it leads.
    const respond = !led
      ? joined
      : request.maySkipAssignment
        ? {...joined, skipAssignment: true}
        : {...joined, leader: formerId, members: []}
    return this.#store(m => m.assignment).then(error => (error ? notJoined(member.memberId, error) : respond))
  }

  #awaitGeneration(member: Member): Promise<Joined> {
    return new Promise(resolve => {
      member.joining = resolve
      // Its session does not expire while it waits for the others.
      member.expiry?.cancel()
      this.#prepare()
      this.#maybeComplete()
    })
  }

  #shares(request: JoinRequest): boolean {
    const former = request.instanceId === null ? undefined : this.#static.get(request.instanceId)
    const others = [...this.#members.values()].filter(m => m.memberId !== request.memberId && m.memberId !== former)
    return sharedProtocols([request, ...others]).length > 0
  }

  #prepare(): void {
    if (this.state === 'Preparing') {
      // Only static members are missing: wait without a limit, until the first of them joins.
      if (!this.#phase) this.#endPhaseAfter(this.#rebalanceMs(), () => this.#complete())
      return
    }
    this.#first = this.state === 'Empty'
    this.state = 'Preparing'
    for (const member of this.#members.values())
      if (settleSync(member, notSynced(KafkaError.REBALANCE_IN_PROGRESS))) this.#alive(member)
    this.#endPhaseAfter(this.#first ? FIRST_JOIN_MS : this.#rebalanceMs(), () => this.#complete())
  }

  #rebalanceMs(): number {
    let longest = 0
    for (const m of this.#members.values()) longest = Math.max(longest, m.rebalanceTimeoutMs)
    return longest
  }

  #endPhaseAfter(ms: number, run: () => void): void {
    this.#phase?.cancel()
    this.#phase = this.#clock.after(ms, () => {
      this.#phase = undefined
      run()
    })
  }

  #maybeComplete(): void {
    if (this.state !== 'Preparing' || this.#first) return
    for (const member of this.#members.values()) if (!member.joining) return
    this.#complete()
  }

  /**
   * All members have joined, or the phase has timed out. Missing members are removed, except static ones, which stay
   * until their sessions expire.
   */
  #complete(): void {
    if (this.state !== 'Preparing') return
    this.#phase?.cancel()
    this.#phase = undefined
    for (const member of [...this.#members.values()])
      if (!member.joining && member.instanceId === null) this.#forget(member)
    const joined = [...this.#members.values()].filter(m => m.joining)
    if (joined.length === 0 && this.#members.size > 0) return
    this.generation++
    if (joined.length === 0) {
      this.state = 'Empty'
      this.#leader = ''
      void this.#persist(this.generation, this.protocolType, NO_MEMBERS)
      return
    }
    if (!joined.some(m => m.memberId === this.#leader)) this.#leader = joined[0].memberId
    this.#protocol = this.#choose()
    this.state = 'Completing'
    for (const member of joined) {
      this.#alive(member)
      settleJoin(member, this.#joinedOf(member))
    }
    this.#endPhaseAfter(this.#rebalanceMs(), () => this.#notSyncedInTime())
  }

  /** Removes a leader that does not assign, and members that do not ask for their assignment. */
  #notSyncedInTime(): void {
    for (const member of [...this.#members.values()]) if (!member.syncing) this.#forget(member)
    this.#prepare()
    this.#maybeComplete()
  }

  /** The protocol that most members prefer, of those that all members know. */
  #choose(): string {
    const members = [...this.#members.values()]
    const common = sharedProtocols(members)
    const votes = new Map<string, number>()
    for (const m of members) {
      const vote = m.protocols.find(p => common.includes(p.name))?.name
      if (vote) votes.set(vote, (votes.get(vote) ?? 0) + 1)
    }
    return [...votes].sort((a, b) => b[1] - a[1])[0]?.[0] ?? ''
  }

  #joinedOf(member: Member): Joined {
    const all = member.memberId === this.#leader
    return {
      error: 0,
      generation: this.generation,
      protocolType: this.protocolType,
      protocol: this.#protocol,
      leader: this.#leader,
      memberId: member.memberId,
      skipAssignment: false,
      members: all
        ? [...this.#members.values()].map(m => ({
            memberId: m.memberId,
            instanceId: m.instanceId,
            metadata: protocolOf(m, this.#protocol),
          }))
        : [],
    }
  }

  // Sessions

  /** Restarts the member's session timer. */
  #alive(member: Member): void {
    member.expiry?.cancel()
    member.expiry = this.#clock.after(member.sessionTimeoutMs, () => this.#remove(member))
  }

  #forget(member: Member): void {
    member.expiry?.cancel()
    this.#members.delete(member.memberId)
    if (member.instanceId !== null) this.#static.delete(member.instanceId)
    if (this.#leader === member.memberId) this.#leader = ''
    settleJoin(member, notJoined(member.memberId, KafkaError.UNKNOWN_MEMBER_ID))
    settleSync(member, notSynced(KafkaError.UNKNOWN_MEMBER_ID))
  }

  #remove(member: Member): void {
    if (this.#members.get(member.memberId) !== member) return
    this.#forget(member)
    this.#prepare()
    this.#maybeComplete()
  }

  #unknown(memberId: string, instanceId: string | null): number {
    if (instanceId !== null) {
      const current = this.#static.get(instanceId)
      if (current === undefined) return KafkaError.UNKNOWN_MEMBER_ID
      if (current !== memberId) return KafkaError.FENCED_INSTANCE_ID
    }
    return this.#members.has(memberId) ? 0 : KafkaError.UNKNOWN_MEMBER_ID
  }

  #check(memberId: string, instanceId: string | null, generation: number): number {
    const wrong = this.#unknown(memberId, instanceId)
    if (wrong) return wrong
    return generation === this.generation ? 0 : KafkaError.ILLEGAL_GENERATION
  }

  async sync(request: SyncRequest): Promise<Synced> {
    const {memberId, generation} = request
    const wrong = this.#check(memberId, request.instanceId, generation)
    if (wrong) return notSynced(wrong)
    const other =
      (request.protocolType !== null && request.protocolType !== this.protocolType) ||
      (request.protocol !== null && request.protocol !== this.#protocol)
    if (other) return notSynced(KafkaError.INCONSISTENT_GROUP_PROTOCOL)
    if (this.state === 'Preparing') return notSynced(KafkaError.REBALANCE_IN_PROGRESS)
    const member = this.#members.get(memberId) as Member
    this.#alive(member)
    if (this.state === 'Stable') return this.#syncedOf(member)
    settleSync(member, notSynced(KafkaError.REBALANCE_IN_PROGRESS))
    member.expiry?.cancel()
    const respond = new Promise<Synced>(resolve => {
      member.syncing = resolve
    })
    if (memberId === this.#leader && this.#assigning !== generation) void this.#assign(generation, request.assignments)
    return respond
  }

  /** The leader's assignment is valid when its generation is in the log. */
  async #assign(
    generation: number,
    assignments: ReadonlyArray<{memberId: string; assignment: Uint8Array}>,
  ): Promise<void> {
    this.#assigning = generation
    const of = ({memberId}: Member): Uint8Array =>
      assignments.findLast(a => a.memberId === memberId)?.assignment ?? NOTHING
    const error = await this.#store(of)
    if (this.#assigning === generation) this.#assigning = undefined
    if (this.generation !== generation || this.state !== 'Completing') return
    if (!error) {
      this.#phase?.cancel()
      this.#phase = undefined
      for (const m of this.#members.values()) m.assignment = of(m)
      this.state = 'Stable'
    }
    for (const m of this.#members.values())
      if (settleSync(m, error ? notSynced(error) : this.#syncedOf(m))) this.#alive(m)
  }

  #store(assignmentOf: (member: Member) => Uint8Array): Promise<number> {
    const members = [...this.#members.values()].map(m => storedMember(m, this.#protocol, assignmentOf(m)))
    return this.#persist(this.generation, this.protocolType, {
      protocol: this.#protocol,
      leader: this.#leader,
      members,
    })
  }

  #syncedOf(member: Member): Synced {
    return {error: 0, assignment: member.assignment, protocolType: this.protocolType, protocol: this.#protocol}
  }

  heartbeat(memberId: string, instanceId: string | null, generation: number): number {
    const wrong = this.#check(memberId, instanceId, generation)
    if (wrong) return wrong
    const member = this.#members.get(memberId) as Member
    if (!member.joining && !member.syncing) this.#alive(member)
    return this.state === 'Preparing' ? KafkaError.REBALANCE_IN_PROGRESS : 0
  }

  /** A static member may be identified by its instance id alone. */
  leave(memberId: string, instanceId: string | null): number {
    const pending = this.#pending.get(memberId)
    if (pending) {
      pending.cancel()
      this.#pending.delete(memberId)
      return 0
    }
    const id = memberId === '' && instanceId !== null ? (this.#static.get(instanceId) ?? '') : memberId
    const wrong = this.#unknown(id, instanceId)
    if (wrong) return wrong
    this.#remove(this.#members.get(id) as Member)
    return 0
  }

  /**
   * May this member commit offsets? A negative generation means a client with a manual assignment, or a transactional
   * producer that does not know its consumer (before KIP-447).
   */
  mayCommit(memberId: string, instanceId: string | null, generation: number, inTransaction = false): number {
    const anonymous = inTransaction && memberId === '' && instanceId === null
    if (generation < 0 && (anonymous || this.#members.size === 0)) return 0
    const wrong = this.#check(memberId, instanceId, generation)
    if (wrong) return wrong
    if (this.state === 'Completing' && !inTransaction) return KafkaError.REBALANCE_IN_PROGRESS
    const member = this.#members.get(memberId) as Member
    if (!member.joining) this.#alive(member)
    return 0
  }

  /** This node does not coordinate the group any more. */
  drop(): void {
    this.#phase?.cancel()
    for (const member of this.#members.values()) {
      member.expiry?.cancel()
      settleJoin(member, notJoined(member.memberId, KafkaError.NOT_COORDINATOR))
      settleSync(member, notSynced(KafkaError.NOT_COORDINATOR))
    }
    for (const timer of this.#pending.values()) timer.cancel()
    this.#pending.clear()
    this.#forgetAll()
  }

  #forgetAll(): void {
    for (const {expiry} of this.#members.values()) expiry?.cancel()
    this.#members.clear()
    this.#static.clear()
    this.state = 'Empty'
  }
}
