import type {KafkaConnection} from '../../client/connection.ts'
import {GroupRequests, type Membership} from '../../client/group-requests.ts'
import {KafkaError} from '../../formats/kafka/errors.ts'
import {CALLS, listed} from './calls.ts'
import {type Asker, Wrong} from './client.ts'
import {coordinatorOf} from './coordinator.ts'

const SESSION_MS = 1_000
/** A first member waits for others, and each generation is committed. */
const JOINED_MS = 500
/** A rebalance timeout that is over within that time. */
const BRIEF_MS = 200
/** A request over another connection has arrived by then. */
const SENT_MS = 50
const ASSIGNMENT = new Uint8Array([7])

/** Two members of a new consumer group, who commit offsets and leave; then the group is deleted. */
export async function belong(asker: Asker, topic: string): Promise<void> {
  const groupId = `members-of-${topic}`
  const coordinator = (await coordinatorOf(asker, 'group', groupId)).connection
  const calls = new GroupCalls(asker, groupId, coordinator)
  for (const [sessionTimeoutMs, right] of [
    [99, KafkaError.INVALID_SESSION_TIMEOUT],
    [1_800_001, KafkaError.INVALID_SESSION_TIMEOUT],
    // These are right, and the next thing is wrong.
    [100, KafkaError.INCONSISTENT_GROUP_PROTOCOL],
    [1_800_000, KafkaError.INCONSISTENT_GROUP_PROTOCOL],
  ]) {
    const {errorCode} = await calls.join('', {sessionTimeoutMs, protocols: []})
    asker.same(`a session of ${sessionTimeoutMs} ms`, errorCode, right)
  }
  const nobody = await calls.join('')
  asker.same('a member without an id', nobody.errorCode, KafkaError.MEMBER_ID_REQUIRED)
  const alone = await calls.join(nobody.memberId)
  asker.same('the first generation', [alone.errorCode, alone.generationId, alone.leader], [0, 1, alone.memberId])
  const one = {memberId: alone.memberId, generationId: 1}
  asker.same('the first assignment', await calls.sync(one, [alone.memberId]), [0, [...ASSIGNMENT]])
  asker.same('the group', await calls.described(), ['Stable', [alone.memberId]])
  asker.same('its members want to stay', await calls.delete(), KafkaError.NON_EMPTY_GROUP)
  asker.same('a heartbeat', await calls.beat(one), 0)
  const wrong = {...one, generationId: 2}
  asker.same('a heartbeat of no generation', await calls.beat(wrong), KafkaError.ILLEGAL_GENERATION)
  asker.same('a commit of no generation', await calls.commit(wrong, topic, 9), KafkaError.ILLEGAL_GENERATION)
  asker.same('a commit', await calls.commit(one, topic, 5, {metadata: 'm'.repeat(4_096)}), 0)
  const tooLong = await calls.commit(one, topic, 9, {metadata: 'm'.repeat(4_097)})
  asker.same('a commit with too much beside it', tooLong, KafkaError.OFFSET_METADATA_TOO_LARGE)
  const outsider = {memberId: '', generationId: -1}
  asker.same('a commit of an outsider', await calls.commit(outsider, topic, 9), KafkaError.UNKNOWN_MEMBER_ID)
  asker.same('what is committed', await committedOffset(asker, groupId, topic), 'at 5')

  const {memberId} = await calls.join('')
  const other = new GroupCalls(asker.beside, groupId, (await coordinatorOf(asker.beside, 'group', groupId)).connection)
  const second = other.join(memberId)
  second.catch(() => undefined)
  await asker.soon('a heartbeat while another joins', () => calls.beat(one), KafkaError.REBALANCE_IN_PROGRESS, SENT_MS)
  const [both, joined] = [await calls.join(alone.memberId), await second]
  asker.same('the second generation', [both.generationId, joined.generationId, both.members.length], [2, 2, 2])
  const [leads, follows] = [
    {memberId: alone.memberId, generationId: 2},
    {memberId, generationId: 2},
  ]
  const follower = other.sync(follows, [])
  follower.catch(() => undefined)
  asker.same('the leader assigns', await calls.sync(leads, [alone.memberId, memberId]), [0, [...ASSIGNMENT]])
  asker.same('the other is assigned', await follower, [0, [...ASSIGNMENT]])
  asker.same('a commit of the former generation', await calls.commit(one, topic, 9), KafkaError.ILLEGAL_GENERATION)
  asker.same('both leave', await calls.remove(leads, follows), [0, 0])
  asker.same('who left is no member', await calls.beat(leads), KafkaError.UNKNOWN_MEMBER_ID)
  asker.same('the group without members', await calls.described(), ['Empty', []])
  const empty = await asker.ask(CALLS.ListGroups, {statesFilter: ['Empty']}, coordinator)
  if (!empty.groups.some(g => g.groupId === groupId)) throw new Wrong('an empty group is not listed')

  asker.same('what is committed still', await committedOffset(asker, groupId, topic), 'at 5')
  asker.same('a commit of an outsider to an empty group', await calls.commit(outsider, topic, 6), 0)
  const places = [{name: topic, partitions: [{partitionIndex: 0}]}]
  const forgotten = await asker.ask(CALLS.OffsetDelete, {groupId, topics: places}, coordinator)
  asker.same('a deleted offset', forgotten.topics[0]?.partitions[0]?.errorCode, 0)
  asker.same('what is committed then', await committedOffset(asker, groupId, topic), 'at -1')
  asker.same('the deletion of a group', await calls.delete(), 0)
  asker.same('the deletion of no group', await calls.delete(), KafkaError.GROUP_ID_NOT_FOUND)
  await restartAndMiss(asker, calls, other)
}

/** Two members start together. One of them, which is static, is restarted; the other misses a rebalance. */
async function restartAndMiss(asker: Asker, first: GroupCalls, second: GroupCalls): Promise<void> {
  const brief = {rebalanceTimeoutMs: asker.timeout(BRIEF_MS)}
  const fixed = {...brief, groupInstanceId: 'fixed'}
  const {memberId} = await first.join('')
  const [dynamic, before] = await Promise.all([first.join(memberId, brief), second.join('', fixed)])
  asker.same('members that start together', [dynamic.errorCode, before.generationId], [0, dynamic.generationId])
  const ids = [memberId, before.memberId]
  const synced = await Promise.all([first.sync(dynamic, ids), second.sync(before, ids)])
  asker.same('their assignments', synced, [
    [0, [...ASSIGNMENT]],
    [0, [...ASSIGNMENT]],
  ])
  const after = await second.join('', fixed)
  asker.same('a static member that comes back', [after.errorCode, after.generationId], [0, before.generationId])
  asker.same('what it has then', await second.sync(after, []), [0, [...ASSIGNMENT]])
  asker.same('its former process', await second.beat({...before, ...fixed}), KafkaError.FENCED_INSTANCE_ID)
  asker.same('the other member meanwhile', await first.beat(dynamic), 0)
  const alone = await second.join(after.memberId, {...fixed, protocols: [{name: 'range', metadata: ASSIGNMENT}]})
  const members = alone.members.map(m => m.memberId)
  asker.same('a rebalance that one misses', [alone.generationId, members], [after.generationId + 1, [after.memberId]])
  asker.same('who has missed it', await first.beat(dynamic), KafkaError.UNKNOWN_MEMBER_ID)
  asker.same('the static member leaves', await second.remove(after), [0])
}

/** What a group has committed for partition 0: the error, or the offset as text. */
export async function committedOffset(
  asker: Asker,
  groupId: string,
  topic: string,
  requireStable = false,
): Promise<number | string> {
  const {connection} = await coordinatorOf(asker, 'group', groupId)
  const request = {groupId, topics: [{name: topic, partitionIndexes: [0]}], requireStable}
  const [found] = (await asker.ask(CALLS.OffsetFetch, request, connection)).topics[0].partitions
  return found.errorCode || `at ${found.committedOffset}`
}

/** The client's group requests with the time limits and defaults of the test cases, and the admin requests. */
export class GroupCalls extends GroupRequests {
  readonly #asker: Asker
  readonly #coordinator: KafkaConnection

  constructor(asker: Asker, groupId: string, coordinator: KafkaConnection) {
    super(groupId, (call, request) => {
      const waits = call.key === CALLS.JoinGroup.key || call.key === CALLS.SyncGroup.key
      return asker.ask(listed(call), request, coordinator, waits ? JOINED_MS : undefined)
    })
    this.#asker = asker
    this.#coordinator = coordinator
  }

  override join(memberId: string, fields: object = {}): ReturnType<GroupRequests['join']> {
    const sessionTimeoutMs = this.#asker.limit(SESSION_MS)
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
    const {groups} = await this.#asker.ask(CALLS.DescribeGroups, {groups: [this.groupId]}, this.#coordinator)
    return [groups[0].groupState, groups[0].members.map(m => m.memberId)]
  }

  async delete(): Promise<number> {
    return (await this.#asker.ask(CALLS.DeleteGroups, {groupsNames: [this.groupId]}, this.#coordinator)).results[0]
      .errorCode
  }
}
