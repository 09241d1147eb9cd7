import type {KafkaConnection} from '../../protocol/client/connection.ts'
import {GroupRequests, type Membership} from '../../protocol/client/group-requests.ts'
import {KafkaError} from '../../protocol/kafka/errors.ts'
import {CALLS, listed} from './calls.ts'
import {type CheckingClient, ConformanceFailure} from './client.ts'
import {coordinatorOf} from './coordinator.ts'

const SESSION_MS = 1_000
/** A first member waits for others, and each generation is committed. */
const JOINED_MS = 500
/** A rebalance timeout that expires within `JOINED_MS`. */
const BRIEF_MS = 200
/** Long enough for a request on another connection to arrive. */
const SENT_MS = 50
const ASSIGNMENT = new Uint8Array([7])

/** Two members join a new consumer group, commit offsets and leave; then the group is deleted. */
export async function classicGroupLifecycle(client: CheckingClient, topic: string): Promise<void> {
  const groupId = `members-of-${topic}`
  const coordinator = (await coordinatorOf(client, 'group', groupId)).connection
  const calls = new GroupCalls(client, groupId, coordinator)
  for (const [sessionTimeoutMs, expected] of [
    [99, KafkaError.INVALID_SESSION_TIMEOUT],
    [1_800_001, KafkaError.INVALID_SESSION_TIMEOUT],
    // These values are valid, so the request fails at the next check.
    [100, KafkaError.INCONSISTENT_GROUP_PROTOCOL],
    [1_800_000, KafkaError.INCONSISTENT_GROUP_PROTOCOL],
  ]) {
    const {errorCode} = await calls.join('', {sessionTimeoutMs, protocols: []})
    client.expectEqual(`a session of ${sessionTimeoutMs} ms`, errorCode, expected)
  }
  const unknownMember = await calls.join('')
  client.expectEqual('a member without an id', unknownMember.errorCode, KafkaError.MEMBER_ID_REQUIRED)
  const alone = await calls.join(unknownMember.memberId)
  client.expectEqual(
    'the first generation',
    [alone.errorCode, alone.generationId, alone.leader],
    [0, 1, alone.memberId],
  )
  const one = {memberId: alone.memberId, generationId: 1}
  client.expectEqual('the first assignment', await calls.sync(one, [alone.memberId]), [0, [...ASSIGNMENT]])
  client.expectEqual('the group', await calls.described(), ['Stable', [alone.memberId]])
  client.expectEqual('its members want to stay', await calls.delete(), KafkaError.NON_EMPTY_GROUP)
  client.expectEqual('a heartbeat', await calls.beat(one), 0)
  const wrong = {...one, generationId: 2}
  client.expectEqual('a heartbeat of no generation', await calls.beat(wrong), KafkaError.ILLEGAL_GENERATION)
  client.expectEqual('a commit of no generation', await calls.commit(wrong, topic, 9), KafkaError.ILLEGAL_GENERATION)
  client.expectEqual('a commit', await calls.commit(one, topic, 5, {metadata: 'm'.repeat(4_096)}), 0)
  const tooLong = await calls.commit(one, topic, 9, {metadata: 'm'.repeat(4_097)})
  client.expectEqual('a commit with too much beside it', tooLong, KafkaError.OFFSET_METADATA_TOO_LARGE)
  const outsider = {memberId: '', generationId: -1}
  client.expectEqual('a commit of an outsider', await calls.commit(outsider, topic, 9), KafkaError.UNKNOWN_MEMBER_ID)
  client.expectEqual('what is committed', await committedOffset(client, groupId, topic), 'at 5')

  const {memberId} = await calls.join('')
  const other = new GroupCalls(
    client.secondary,
    groupId,
    (await coordinatorOf(client.secondary, 'group', groupId)).connection,
  )
  const second = other.join(memberId)
  second.catch(() => undefined)
  await client.expectEventually(
    'a heartbeat while another joins',
    () => calls.beat(one),
    KafkaError.REBALANCE_IN_PROGRESS,
    SENT_MS,
  )
  const [both, joined] = [await calls.join(alone.memberId), await second]
  client.expectEqual('the second generation', [both.generationId, joined.generationId, both.members.length], [2, 2, 2])
  const [leads, follows] = [
    {memberId: alone.memberId, generationId: 2},
    {memberId, generationId: 2},
  ]
  const follower = other.sync(follows, [])
  follower.catch(() => undefined)
  client.expectEqual('the leader assigns', await calls.sync(leads, [alone.memberId, memberId]), [0, [...ASSIGNMENT]])
  client.expectEqual('the other is assigned', await follower, [0, [...ASSIGNMENT]])
  client.expectEqual(
    'a commit of the former generation',
    await calls.commit(one, topic, 9),
    KafkaError.ILLEGAL_GENERATION,
  )
  client.expectEqual('both leave', await calls.remove(leads, follows), [0, 0])
  client.expectEqual('who left is no member', await calls.beat(leads), KafkaError.UNKNOWN_MEMBER_ID)
  client.expectEqual('the group without members', await calls.described(), ['Empty', []])
  const empty = await client.ask(CALLS.ListGroups, {statesFilter: ['Empty']}, coordinator)
  if (!empty.groups.some(g => g.groupId === groupId)) throw new ConformanceFailure('an empty group is not listed')

  client.expectEqual('what is committed still', await committedOffset(client, groupId, topic), 'at 5')
  client.expectEqual('a commit of an outsider to an empty group', await calls.commit(outsider, topic, 6), 0)
  const places = [{name: topic, partitions: [{partitionIndex: 0}]}]
  const forgotten = await client.ask(CALLS.OffsetDelete, {groupId, topics: places}, coordinator)
  client.expectEqual('a deleted offset', forgotten.topics[0]?.partitions[0]?.errorCode, 0)
  client.expectEqual('what is committed then', await committedOffset(client, groupId, topic), 'at -1')
  client.expectEqual('the deletion of a group', await calls.delete(), 0)
  client.expectEqual('the deletion of no group', await calls.delete(), KafkaError.GROUP_ID_NOT_FOUND)
  await restartAndMissRebalance(client, calls, other)
}

/** Two members start together. One of them, which is static, is restarted; the other misses a rebalance. */
async function restartAndMissRebalance(client: CheckingClient, first: GroupCalls, second: GroupCalls): Promise<void> {
  const brief = {rebalanceTimeoutMs: client.timeout(BRIEF_MS)}
  const fixed = {...brief, groupInstanceId: 'fixed'}
  const {memberId} = await first.join('')
  const [dynamic, before] = await Promise.all([first.join(memberId, brief), second.join('', fixed)])
  client.expectEqual('members that start together', [dynamic.errorCode, before.generationId], [0, dynamic.generationId])
  const ids = [memberId, before.memberId]
  const synced = await Promise.all([first.sync(dynamic, ids), second.sync(before, ids)])
  client.expectEqual('their assignments', synced, [
    [0, [...ASSIGNMENT]],
    [0, [...ASSIGNMENT]],
  ])
  const after = await second.join('', fixed)
  client.expectEqual('a static member that comes back', [after.errorCode, after.generationId], [0, before.generationId])
  client.expectEqual('what it has then', await second.sync(after, []), [0, [...ASSIGNMENT]])
  client.expectEqual('its former process', await second.beat({...before, ...fixed}), KafkaError.FENCED_INSTANCE_ID)
  client.expectEqual('the other member meanwhile', await first.beat(dynamic), 0)
  const alone = await second.join(after.memberId, {...fixed, protocols: [{name: 'range', metadata: ASSIGNMENT}]})
  const members = alone.members.map(m => m.memberId)
  client.expectEqual(
    'a rebalance that one misses',
    [alone.generationId, members],
    [after.generationId + 1, [after.memberId]],
  )
  client.expectEqual('who has missed it', await first.beat(dynamic), KafkaError.UNKNOWN_MEMBER_ID)
  client.expectEqual('the static member leaves', await second.remove(after), [0])
}

/** What a group has committed for partition 0: the error, or the offset as text. */
export async function committedOffset(
  client: CheckingClient,
  groupId: string,
  topic: string,
  requireStable = false,
): Promise<number | string> {
  const {connection} = await coordinatorOf(client, 'group', groupId)
  const request = {groupId, topics: [{name: topic, partitionIndexes: [0]}], requireStable}
  const [found] = (await client.ask(CALLS.OffsetFetch, request, connection)).topics[0].partitions
  return found.errorCode || `at ${found.committedOffset}`
}

/** The client's group requests with the time limits and defaults of the test cases, and the admin requests. */
export class GroupCalls extends GroupRequests {
  readonly #client: CheckingClient
  readonly #coordinator: KafkaConnection

  constructor(client: CheckingClient, groupId: string, coordinator: KafkaConnection) {
    super(groupId, (call, request) => {
      const waits = call.key === CALLS.JoinGroup.key || call.key === CALLS.SyncGroup.key
      return client.ask(listed(call), request, coordinator, waits ? JOINED_MS : undefined)
    })
    this.#client = client
    this.#coordinator = coordinator
  }

  override join(memberId: string, fields: object = {}): ReturnType<GroupRequests['join']> {
    const sessionTimeoutMs = this.#client.limit(SESSION_MS)
    return super.join(memberId, {sessionTimeoutMs, rebalanceTimeoutMs: sessionTimeoutMs, ...fields})
  }

  async sync(member: Membership, all: readonly string[]): Promise<[error: number, assignment: number[]]> {
    const assignments = all.map(memberId => ({memberId, assignment: ASSIGNMENT}))
    const {assignment, errorCode} = await this.assign(member, assignments)
    return [errorCode, [...assignment]]
  }

  async remove(...members: Membership[]): Promise<number[]> {
    return (await this.leave(...members)).members.map(m => m.errorCode)
  }

  async described(): Promise<[state: string, members: string[]]> {
    const {groups} = await this.#client.ask(CALLS.DescribeGroups, {groups: [this.groupId]}, this.#coordinator)
    return [groups[0].groupState, groups[0].members.map(m => m.memberId)]
  }

  async delete(): Promise<number> {
    return (await this.#client.ask(CALLS.DeleteGroups, {groupsNames: [this.groupId]}, this.#coordinator)).results[0]
      .errorCode
  }
}
