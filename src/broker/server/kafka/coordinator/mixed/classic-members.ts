import {KafkaError} from '../../../../../protocol/kafka/errors.ts'
import {CONSUMER_TYPE, readSubscription} from '../classic/consumer-protocol.ts'
import {
  type Joined,
  type JoinRequest,
  notJoined,
  notSynced,
  type Synced,
  type SyncRequest,
  sharedProtocols,
} from '../classic/member.ts'
import {
  applyHeartbeat,
  type GroupContext,
  isRefused,
  metadataHash,
  removed,
  unknownMember,
} from '../consumer/decisions.ts'
import type {ConsumerGroup} from '../consumer/group.ts'
import {MEMBER_STATE} from '../consumer/reconciliation.ts'
import {assignmentOf, partitionSetByName} from './conversion.ts'

/**
 * Classic-protocol members of a group that uses the consumer protocol. The coordinator computes their assignments
 * too, so none of them is the leader or waits for another. A member's generation is its epoch.
 *
 * - JoinGroup reports the owned partitions, and takes the next step towards the target assignment.
 * - SyncGroup returns the assignment after that step.
 * - Heartbeat returns REBALANCE_IN_PROGRESS whenever another step is due, so that the member rejoins.
 *
 * Call all methods within the group's `inTurn`.
 */
export class ClassicMembers {
  readonly #group: ConsumerGroup
  readonly #context: GroupContext

  constructor(group: ConsumerGroup, context: GroupContext) {
    this.#group = group
    this.#context = context
  }

  async join(request: JoinRequest): Promise<Joined> {
    const {clientHost, clientId, instanceId, protocols, rebalanceTimeoutMs, sessionTimeoutMs} = request
    const subscription = request.protocolType === CONSUMER_TYPE ? readSubscription(protocols[0].metadata) : undefined
    if (!subscription || !this.#sharesProtocol(request))
      return notJoined(request.memberId, KafkaError.INCONSISTENT_GROUP_PROTOCOL)
    if (request.memberId === '' && instanceId === null && request.idRequired)
      return notJoined(request.newMemberId, KafkaError.MEMBER_ID_REQUIRED)
    const memberId = request.memberId || request.newMemberId
    // Issued ids are not tracked, so a dynamic member may join with any unused id.
    const isNew = instanceId === null ? !this.#group.state.members.has(memberId) : request.memberId === ''
    const wrong = isNew ? 0 : this.#unknown(memberId, instanceId)
    if (wrong) return notJoined(request.memberId, wrong)
    const {owned, rackId, topics} = subscription
    const identity = {memberId, instanceId, rackId, clientId, clientHost, rebalanceTimeoutMs}
    const wants = {topics, expression: '', assignor: null, sees: () => true}
    const beat = {...identity, ...wants, epoch: 0, owned: partitionSetByName(owned, this.#context.metadata)}
    const standing = await this.#group.decide(draft =>
      applyHeartbeat(draft, {...beat, classic: {sessionTimeoutMs, protocols}}, this.#context),
    )
    if (isRefused(standing)) return notJoined(request.memberId, standing.error)
    this.#group.heardFrom(memberId)
    this.#group.expectCall(memberId, 'SyncGroup')
    return {
      error: 0,
      memberId,
      generation: standing.epoch,
      protocolType: CONSUMER_TYPE,
      protocol: protocols[0].name,
      // The coordinator assigns, so no member leads or learns of the others.
      leader: '',
      skipAssignment: false,
      members: [],
    }
  }

  /** The group can go back to the classic protocol only if there is an assignor that all classic members know. */
  #sharesProtocol(request: JoinRequest): boolean {
    const {state} = this.#group
    const ownId = request.instanceId === null ? request.memberId : state.ofInstance(request.instanceId)
    const others = [...state.members].flatMap(([id, {classic}]) => (id !== ownId && classic) || [])
    return sharedProtocols([request, ...others]).length > 0
  }

  sync(request: SyncRequest): Synced {
    const {memberId} = request
    const wrong = this.#check(memberId, request.instanceId, request.generation)
    if (wrong) return notSynced(wrong)
    const {state} = this.#group
    const known = state.members.get(memberId)?.classic?.protocols.map(p => p.name) ?? []
    const protocol = request.protocol ?? known[0]
    if ((request.protocolType ?? CONSUMER_TYPE) !== CONSUMER_TYPE || !known.includes(protocol))
      return notSynced(KafkaError.INCONSISTENT_GROUP_PROTOCOL)
    this.#group.heardFrom(memberId)
    this.#group.called(memberId, 'SyncGroup')
    const assignment = assignmentOf(state.standing(memberId).assigned, this.#context.metadata)
    return {error: 0, assignment, protocolType: CONSUMER_TYPE, protocol}
  }

  heartbeat(memberId: string, instanceId: string | null, generation: number): number {
    const wrong = this.#check(memberId, instanceId, generation)
    if (wrong) return wrong
    this.#group.heardFrom(memberId)
    if (!this.#hasStepToTake(memberId)) return 0
    this.#group.expectCall(memberId, 'JoinGroup')
    return KafkaError.REBALANCE_IN_PROGRESS
  }

  #hasStepToTake(memberId: string): boolean {
    const {state} = this.#group
    const standing = state.standing(memberId)
    if (standing.epoch < state.epoch || standing.state === MEMBER_STATE.UNREVOKED) return true
    if ([...state.target(memberId)].some(topicPartition => state.ownerOf(topicPartition) === undefined)) return true
    // In a classic group the leader watches the topics, but here there is no leader.
    return this.#context.metadata.current() && metadataHash(state, this.#context) !== state.metadataHash
  }

  /** An administrator may remove a static member of either protocol this way, by its instance id alone. */
  async leave(memberId: string, instanceId: string | null): Promise<number> {
    const {state} = this.#group
    const id = memberId === '' && instanceId !== null ? (state.ofInstance(instanceId) ?? '') : memberId
    const wrong = unknownMember(state, id, instanceId)
    return (wrong ?? (await this.#group.decide(draft => removed(draft, id, this.#context))))?.error ?? 0
  }

  #unknown(memberId: string, instanceId: string | null): number {
    const {state} = this.#group
    const wrong = unknownMember(state, memberId, instanceId)
    if (wrong) return wrong.error
    return state.members.get(memberId)?.classic ? 0 : KafkaError.UNKNOWN_MEMBER_ID
  }

  #check(memberId: string, instanceId: string | null, generation: number): number {
    const wrong = this.#unknown(memberId, instanceId)
    if (wrong) return wrong
    return generation === this.#group.state.standing(memberId).epoch ? 0 : KafkaError.ILLEGAL_GENERATION
  }
}
