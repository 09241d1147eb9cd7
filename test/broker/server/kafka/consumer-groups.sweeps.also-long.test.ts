import {beforeEach, describe, expect, it} from 'vitest'
import {toHex} from '../../../../src/base/bytes.ts'
import {SeededRandom} from '../../../../src/base/random.ts'
import {KafkaError as E} from '../../../../src/protocol/kafka/errors.ts'
import {iterateRecords} from '../../../../src/protocol/kafka/record-batch.ts'
import {FakeBackend} from '../../../helpers/fake-backend.ts'
import {Member, REBALANCE_MS} from '../../../helpers/group-members.ts'
import type {RequestOf} from '../../../helpers/kafka-apis.ts'
import {KafkaClient} from '../../../helpers/kafka-client.ts'
import {sized} from '../../../helpers/sized.ts'

const OFFSETS = '__consumer_offsets'
const SESSION_MS = 45_000

describe('groups with the consumer protocol', () => {
  let backend: FakeBackend
  let client: KafkaClient

  beforeEach(async () => {
    backend = new FakeBackend()
    client = new KafkaClient(backend)
    backend.topic(OFFSETS, 3)
    backend.topic('orders', 4)
    await client.settled()
  })

  const changeCoordinator = async (epoch = 6): Promise<void> => {
    for (const leads of [false, true]) for (let p = 0; p < 3; p++) backend.leads(OFFSETS, p, leads, epoch)
    await client.settled()
  }

  /** Every member comes until nothing changes any more. */
  const settle = async (...members: Member[]): Promise<void> => {
    for (let round = 0; round < 5; round++) for (const member of members) expect(await member.beat()).toBe(0)
  }

  const described = async (groupId = 'g') =>
    (await client.ask('ConsumerGroupDescribe', {groupIds: [groupId]})).groups[0]

  async function commit(over: RequestOf<'OffsetCommit'>, offset = 7): Promise<number> {
    const topics = [{name: 'orders', partitions: [{partitionIndex: 0, committedOffset: offset}]}]
    const response = await client.ask('OffsetCommit', {groupId: 'g', topics, ...over}, 9)
    return response.topics[0].partitions[0].errorCode
  }

  async function committed(over: {memberId?: string; memberEpoch?: number} = {}): Promise<number> {
    const group = {groupId: 'g', topics: [{name: 'orders', partitionIndexes: [0]}], ...over}
    const [response] = (await client.ask('OffsetFetch', {groups: [group]}, 9)).groups
    return response.errorCode || response.topics[0].partitions[0].committedOffset
  }

  it('one has everything at once; a second one gets its part when the first has given it up', async () => {
    const [a, b] = [new Member(client, 'a'), new Member(client, 'b')]
    expect(await a.beat()).toBe(0)
    expect([a.epoch, a.partitions]).toEqual([1, [0, 1, 2, 3]])
    expect(await b.beat()).toBe(0)
    expect([b.epoch, b.partitions]).toEqual([2, []])
    expect(await a.beat()).toBe(0)
    expect([a.epoch, a.partitions.length]).toEqual([1, 2])
    await b.beat()
    expect(b.partitions).toEqual([])
    expect((await described()).groupState).toBe('Reconciling')
    await a.beat()
    await b.beat()
    expect([a.epoch, b.epoch, [...a.partitions, ...b.partitions].sort()]).toEqual([2, 2, [0, 1, 2, 3]])
    expect(await described()).toMatchObject({
      groupState: 'Stable',
      groupEpoch: 2,
      assignmentEpoch: 2,
      assignorName: 'uniform',
      members: [
        {memberId: 'a', memberEpoch: 2, clientId: 'test', clientHost: '/127.0.0.1', subscribedTopicNames: ['orders']},
        {
          memberId: 'b',
          memberType: 1,
          assignment: {topicPartitions: [{topicName: 'orders', partitions: b.partitions}]},
        },
      ],
    })
  })

  it('whoever leaves frees its partitions at once, and a silent member after its session', async () => {
    const [a, b, c] = ['a', 'b', 'c'].map(id => new Member(client, id))
    await settle(a, b, c)
    expect(await c.beat({memberEpoch: -1})).toBe(0)
    await settle(a, b)
    expect([...a.partitions, ...b.partitions].sort()).toEqual([0, 1, 2, 3])
    await backend.clock.advance(SESSION_MS - 1)
    await a.beat()
    await backend.clock.advance(1)
    await settle(a)
    expect(a.partitions).toEqual([0, 1, 2, 3])
    expect(await b.beat()).toBe(E.UNKNOWN_MEMBER_ID)
  })

  it('a group has the session and the heartbeats that were configured for it', async () => {
    backend.configs.set('group', 'g', {'consumer.session.timeout.ms': '600', 'consumer.heartbeat.interval.ms': '50'})
    const a = new Member(client, 'a')
    await settle(a)
    const beat = {groupId: 'g', memberId: 'a', memberEpoch: a.epoch}
    expect(await client.ask('ConsumerGroupHeartbeat', beat)).toMatchObject({heartbeatIntervalMs: 50})
    await backend.clock.advance(600)
    expect(await a.beat()).toBe(E.UNKNOWN_MEMBER_ID)
  })

  it.each([
    ['its coordinator', false],
    ['the next coordinator', true],
  ])('who does not give up its partitions within the rebalance timeout is put out by %s', async (_, isChanged) => {
    const [a, b] = [new Member(client, 'a'), new Member(client, 'b')]
    await settle(a)
    await b.beat()
    const {owned} = a
    await a.beat()
    a.owned = owned
    if (isChanged) await changeCoordinator()
    for (let ms = 0; ms < REBALANCE_MS; ms += 1_000) {
      expect([await a.beat({topicPartitions: null}), await b.beat()]).toEqual([0, 0])
      await backend.clock.advance(1_000)
    }
    expect(await a.beat()).toBe(E.UNKNOWN_MEMBER_ID)
    await b.beat()
    expect(b.partitions).toEqual([0, 1, 2, 3])
  })

  it('the next coordinator knows everybody, and gives each a whole session', async () => {
    const [a, b] = [new Member(client, 'a'), new Member(client, 'b')]
    await settle(a, b)
    const before = [a.epoch, a.partitions, b.epoch, b.partitions]
    await backend.clock.advance(SESSION_MS - 1)
    await changeCoordinator()
    await backend.clock.advance(SESSION_MS - 1)
    await settle(a, b)
    expect([a.epoch, a.partitions, b.epoch, b.partitions]).toEqual(before)
    for (let p = 0; p < 3; p++) backend.leads(OFFSETS, p, false)
    expect((await client.ask('ConsumerGroupHeartbeat', a.request())).errorCode).toBe(E.NOT_COORDINATOR)
  })

  it('the next coordinator knows everybody from the newest records alone, in whatever order they come', async () => {
    const wants = {subscribedTopicNames: [], subscribedTopicRegex: 'orders'}
    const [a, b, c] = ['a', 'b', 'c'].map(id => new Member(client, id, wants))
    await settle(a, b, c)
    await c.beat({memberEpoch: -1})
    await settle(a, b)
    const before = await described()
    for (let p = 0; p < 3; p++) {
      const replica = backend.replica(OFFSETS, p)
      const newest = new Map<string, {key: Uint8Array; value: Uint8Array}>()
      for (const batch of replica.batches.splice(0))
        for (const {key, value} of iterateRecords(batch)) {
          if (!key) continue
          newest.delete(toHex(key))
          if (value) newest.set(toHex(key), {key, value})
        }
      replica.gone.push(...[...newest].sort(([one], [other]) => (one < other ? 1 : -1)).map(([, record]) => record))
      replica.logStartOffset = replica.highWatermark
    }
    await changeCoordinator()
    expect(await described()).toEqual(before)
    expect(before.members.map(m => m.memberId)).toEqual(['a', 'b'])
    await settle(a, b)
    expect((await described()).groupEpoch).toBe(before.groupEpoch)
  })

  it('a change that cannot be written is none', async () => {
    const a = new Member(client, 'a')
    await settle(a)
    for (let p = 0; p < 3; p++) backend.replica(OFFSETS, p).refuses = {error: E.NOT_ENOUGH_REPLICAS}
    const b = new Member(client, 'b')
    expect(await b.beat()).toBe(E.COORDINATOR_NOT_AVAILABLE)
    expect((await described()).members.map(m => m.memberId)).toEqual(['a'])
    await backend.clock.advance(SESSION_MS + 5_000)
    for (let p = 0; p < 3; p++) backend.replica(OFFSETS, p).refuses = undefined
    await backend.clock.advance(1_000)
    expect((await described()).members).toEqual([])
  })

  it('other epochs are fenced; the one before is right when the last answer was lost', async () => {
    const [a, b] = [new Member(client, 'a'), new Member(client, 'b')]
    await settle(a)
    await settle(a, b)
    const ask = async (memberEpoch: number, topicPartitions = a.request().topicPartitions) =>
      client.ask('ConsumerGroupHeartbeat', {groupId: 'g', memberId: 'a', memberEpoch, topicPartitions})
    expect((await ask(a.epoch + 1)).errorCode).toBe(E.FENCED_MEMBER_EPOCH)
    expect((await ask(a.epoch - 1, null)).errorCode).toBe(E.FENCED_MEMBER_EPOCH)
    expect(await ask(a.epoch - 1, [])).toMatchObject({errorCode: 0, memberEpoch: a.epoch})
    expect(
      await client.ask('ConsumerGroupHeartbeat', {groupId: 'nobody', memberId: 'a', memberEpoch: 1}),
    ).toMatchObject({errorCode: E.GROUP_ID_NOT_FOUND})
    // It begins anew, with what it had.
    const {partitions} = a
    await a.beat({memberEpoch: 9})
    expect(a.partitions).toEqual([])
    await a.beat()
    expect(a.partitions).toEqual(partitions)
  })

  it('a static member comes back to its partitions; while it is there nobody else is it', async () => {
    const wants = {instanceId: 'i'}
    const [a, b] = [new Member(client, 'a', wants), new Member(client, 'b')]
    await settle(a, b)
    const {epoch, partitions} = a
    const next = new Member(client, 'next', wants)
    expect(await next.beat()).toBe(E.UNRELEASED_INSTANCE_ID)
    const left = await client.ask('ConsumerGroupHeartbeat', {...a.request(), memberEpoch: -2})
    expect([left.errorCode, left.memberEpoch]).toEqual([0, -2])
    await settle(b)
    await changeCoordinator()
    await settle(next, b)
    expect([next.epoch, next.partitions]).toEqual([epoch, partitions])
    expect(await a.beat({memberEpoch: epoch})).toBe(E.FENCED_INSTANCE_ID)
    await client.ask('ConsumerGroupHeartbeat', {...next.request(), memberEpoch: -2})
    await backend.clock.advance(SESSION_MS - 1)
    await b.beat()
    await backend.clock.advance(1)
    await settle(b)
    expect(b.partitions).toEqual([0, 1, 2, 3])
  })

  it('new partitions, and new topics that an expression finds, are assigned with the next heartbeats', async () => {
    const wants = {subscribedTopicNames: [], subscribedTopicRegex: 'ord.*|__.*'}
    const [a, b] = [new Member(client, 'a', wants), new Member(client, 'b', wants)]
    await settle(a, b)
    const {epoch} = a
    const partitions = backend.topics.get('orders')?.partitions ?? []
    partitions.push({...partitions[0], partition: partitions.length})
    await settle(a, b)
    expect([a.epoch, [...a.partitions, ...b.partitions].sort()]).toEqual([epoch + 1, [0, 1, 2, 3, 4]])
    backend.topic('ordinary', 3)
    await changeCoordinator()
    await settle(a, b)
    expect(a.owned.size + b.owned.size).toBe(8)
    backend.topics.delete('orders')
    await settle(a, b)
    expect(a.owned.size + b.owned.size).toBe(3)
  })

  it('what cannot be: no name, no id, no topics, an unknown assignor, an expression that is none', async () => {
    const refused = async (over: RequestOf<'ConsumerGroupHeartbeat'>) => {
      const response = await client.ask('ConsumerGroupHeartbeat', {...new Member(client, 'a').request(), ...over})
      expect(response.errorMessage).toBeTruthy()
      return response.errorCode
    }
    for (const over of [
      {groupId: ''},
      {memberId: ''},
      {instanceId: ''},
      {memberEpoch: -3},
      {memberEpoch: -2},
      {rebalanceTimeoutMs: -1},
      {topicPartitions: null},
      {subscribedTopicNames: null},
      {groupId: 'x'.repeat(40_000)},
    ])
      expect([over, await refused(over)]).toEqual([over, E.INVALID_REQUEST])
    expect(await refused({serverAssignor: 'mine'})).toBe(E.UNSUPPORTED_ASSIGNOR)
    expect(await refused({subscribedTopicRegex: '(?=a)'})).toBe(E.INVALID_REGULAR_EXPRESSION)
    expect((await client.ask('ListGroups', {})).groups).toEqual([])
    const named = await client.ask('ConsumerGroupHeartbeat', {...new Member(client, '').request()}, 0)
    expect([named.errorCode, (named.memberId?.length ?? 0) > 30]).toEqual([0, true])
  })

  it('offsets are committed and read by who is a member, in its epoch', async () => {
    expect(await commit({generationIdOrMemberEpoch: -1}, 3)).toBe(0)
    const a = new Member(client, 'a')
    await settle(a)
    const member = {memberId: 'a', generationIdOrMemberEpoch: 1}
    expect(await committed({memberId: 'a', memberEpoch: 1})).toBe(3)
    expect(await commit(member, 7)).toBe(0)
    expect(await commit({...member, generationIdOrMemberEpoch: 2})).toBe(E.STALE_MEMBER_EPOCH)
    expect(await commit({...member, memberId: 'b'})).toBe(E.UNKNOWN_MEMBER_ID)
    expect(await commit({generationIdOrMemberEpoch: -1})).toBe(E.UNKNOWN_MEMBER_ID)
    expect(await committed({memberId: 'a', memberEpoch: 2})).toBe(E.STALE_MEMBER_EPOCH)
    expect(await committed({memberId: 'b', memberEpoch: 1})).toBe(E.UNKNOWN_MEMBER_ID)
    expect(await committed()).toBe(7)
    const topics = [{name: 'orders', partitions: [{partitionIndex: 0, committedOffset: 8}]}]
    const inTransaction = {transactionalId: 't', groupId: 'g', memberId: 'a', generationIdOrMemberEpoch: 2, topics}
    const refused = await client.ask('TxnOffsetCommit', inTransaction, 4)
    expect(refused.topics[0].partitions[0].errorCode).toBe(E.ILLEGAL_GENERATION)
  })

  it('an older epoch commits for partitions that the member has kept since, also after a failover', async () => {
    const [a, b] = [new Member(client, 'a'), new Member(client, 'b')]
    await settle(a, b)
    const [[kept], [moved]] = [a.partitions, b.partitions]
    const commitAt = (generationIdOrMemberEpoch: number, ...indexes: number[]) => {
      const partitions = indexes.map(partitionIndex => ({partitionIndex, committedOffset: 1}))
      return commit({memberId: 'a', generationIdOrMemberEpoch, topics: [{name: 'orders', partitions}]})
    }
    expect([a.epoch, await commitAt(1, kept), await commitAt(1, moved)]).toEqual([2, 0, E.STALE_MEMBER_EPOCH])
    await b.beat({memberEpoch: -1})
    await settle(a)
    await changeCoordinator()
    expect([await commitAt(1, kept), await commitAt(3, moved)]).toEqual([0, 0])
    expect(await commitAt(2, kept, moved)).toBe(E.STALE_MEMBER_EPOCH)
  })

  it('a transaction commits offsets with the group id alone', async () => {
    backend.topic('__transaction_state', 3)
    await settle(new Member(client, 'a'))
    const producer = await client.ask('InitProducerId', {transactionalId: 't', transactionTimeoutMs: 1_000})
    const topics = [{name: 'orders', partitions: [{partitionIndex: 0, committedOffset: 8}]}]
    const response = await client.ask('TxnOffsetCommit', {transactionalId: 't', groupId: 'g', ...producer, topics}, 5)
    expect(response.topics[0].partitions[0].errorCode).toBe(0)
  })

  it('a group without members changes its protocol, and keeps its offsets', async () => {
    const joining: RequestOf<'JoinGroup'> = {
      groupId: 'g',
      sessionTimeoutMs: 10_000,
      protocolType: 'consumer',
      protocols: [{name: 'range', metadata: Uint8Array.of(1)}],
    }
    const classic = async () => {
      const join = client.begin('JoinGroup', joining, 3)
      await backend.clock.advance(50)
      return join.answer ?? expect.fail('no answer')
    }
    const types = async () => (await client.ask('ListGroups', {})).groups.map(g => `${g.groupType} ${g.groupState}`)
    const a = new Member(client, 'a')

    const {memberId} = await classic()
    await client.ask('SyncGroup', {groupId: 'g', memberId, generationId: 1})
    expect(await commit({memberId, generationIdOrMemberEpoch: 1}, 5)).toBe(0)
    expect(await a.beat()).toBe(E.GROUP_ID_NOT_FOUND)
    await client.ask('LeaveGroup', {groupId: 'g', memberId, members: [{memberId}]})
    await settle(a)
    expect([await types(), await committed()]).toEqual([['consumer Stable'], 5])
    // Its bytes are no subscription, so the coordinator could not assign for it.
    expect((await classic()).errorCode).toBe(E.INCONSISTENT_GROUP_PROTOCOL)
    await changeCoordinator()
    expect([await types(), await committed()]).toEqual([['consumer Stable'], 5])

    await a.beat({memberEpoch: -1})
    expect(await types()).toEqual(['consumer Empty'])
    const again = await classic()
    expect([again.errorCode, again.generationId]).toEqual([0, 1])
    await client.ask('SyncGroup', {groupId: 'g', memberId: again.memberId, generationId: 1})
    await changeCoordinator(7)
    expect([await types(), await committed()]).toEqual([['classic Stable'], 5])
  })

  it('tools see what it is, delete it when nobody is in it, and offsets that nobody needs', async () => {
    const a = new Member(client, 'a')
    await settle(a)
    await commit({memberId: 'a', generationIdOrMemberEpoch: 1})
    const listed = async (over: RequestOf<'ListGroups'>) => (await client.ask('ListGroups', over)).groups.length
    expect(await listed({typesFilter: ['Consumer'], statesFilter: ['stable']})).toBe(1)
    expect(await listed({typesFilter: ['classic']})).toBe(0)
    const [old] = (await client.ask('DescribeGroups', {groups: ['g']})).groups
    expect([old.errorCode, old.groupState]).toEqual([E.GROUP_ID_NOT_FOUND, 'Dead'])
    expect((await described('none')).errorCode).toBe(E.GROUP_ID_NOT_FOUND)
    const forget = {groupId: 'g', topics: [{name: 'orders', partitions: [{partitionIndex: 0}]}]}
    const forgotten = async () => (await client.ask('OffsetDelete', forget)).topics[0].partitions[0].errorCode
    expect(await forgotten()).toBe(E.GROUP_SUBSCRIBED_TO_TOPIC)
    const remove = async () => (await client.ask('DeleteGroups', {groupsNames: ['g']})).results[0].errorCode
    expect(await remove()).toBe(E.NON_EMPTY_GROUP)
    await a.beat({memberEpoch: -1})
    expect(await forgotten()).toBe(0)
    expect(await remove()).toBe(0)
    expect(await listed({})).toBe(0)
    await changeCoordinator()
    expect(await listed({})).toBe(0)
  })

  it('no partition ever has two readers, whatever comes, goes, gets lost or changes its coordinator', async () => {
    for (let seed = 1; seed <= sized({ci: 2, long: 15}); seed++) {
      const random = new SeededRandom(seed)
      const groupId = `g${seed}`
      const members: Member[] = []
      let next = 0
      for (let step = 0; step < 120; step++) {
        const what = random.below(20)
        if (members.length === 0 || (what === 0 && members.length < 6)) {
          const subscribedTopicNames = random.below(3) ? ['orders'] : ['orders', 'more']
          members.push(new Member(client, `m${next++}`, {groupId, subscribedTopicNames}))
        } else if (what === 1) {
          const [gone] = members.splice(random.below(members.length), 1)
          await gone.beat({memberEpoch: -1})
        } else if (what === 2) await changeCoordinator(seed * 1_000 + step)
        else if (what === 3 && !backend.topics.has('more')) backend.topic('more', 3)
        else {
          const member = members[random.below(members.length)]
          const response = await client.ask('ConsumerGroupHeartbeat', member.request())
          // Who misses two new epochs has to begin anew.
          expect([0, E.FENCED_MEMBER_EPOCH], `seed ${seed}, step ${step}`).toContain(response.errorCode)
          // Some answers do not arrive.
          if (random.below(5) > 0) member.take(response)
          else member.miss()
        }
        const owned = members.flatMap(m => [...m.owned])
        expect([seed, step, new Set(owned).size]).toEqual([seed, step, owned.length])
      }
      for (const m of members) await m.beat({rebalanceTimeoutMs: REBALANCE_MS, subscribedTopicNames: ['orders']})
      await settle(...members)
      if (members.length > 0) expect(members.flatMap(m => m.partitions).sort()).toEqual([0, 1, 2, 3])
    }
  })
})
