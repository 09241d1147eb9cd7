import {beforeEach, describe, expect, it} from 'vitest'
import {SeededRandom} from '../../../../src/base/random.ts'
import {
  readAssignment,
  readSubscription,
} from '../../../../src/broker/server/kafka/coordinator/classic/consumer-protocol.ts'
import {KafkaError as E} from '../../../../src/protocol/kafka/errors.ts'
import {FakeBackend} from '../../../helpers/fake-backend.ts'
import {CLASSIC_SESSION_MS, ClassicMember, Member, REBALANCE_MS, subscription} from '../../../helpers/group-members.ts'
import {KafkaClient} from '../../../helpers/kafka-client.ts'
import {sized} from '../../../helpers/sized.ts'

const OFFSETS = '__consumer_offsets'
const ALL = [0, 1, 2, 3, 4, 5]

type AnyMember = Member | ClassicMember

describe('groups with members of both protocols', () => {
  let backend: FakeBackend
  let client: KafkaClient
  let epoch: number

  beforeEach(async () => {
    backend = new FakeBackend()
    client = new KafkaClient(backend)
    backend.topic(OFFSETS, 3)
    backend.topic('orders', ALL.length)
    epoch = 5
    await client.settled()
  })

  const classic = (options: ConstructorParameters<typeof ClassicMember>[2] = {}): ClassicMember =>
    new ClassicMember(client, () => backend.topics.get('orders')?.partitions.length ?? 0, options)
  const offsetLogs = () => [0, 1, 2].map(p => backend.replica(OFFSETS, p))
  const readBy = (members: readonly AnyMember[]): number[] => members.flatMap(m => m.partitions).sort()
  const shares = (members: readonly AnyMember[]): number[] => members.map(m => m.partitions.length)
  const types = async () => (await client.ask('ListGroups', {})).groups.map(g => `${g.groupType} ${g.groupState}`)
  const described = async () => (await client.ask('ConsumerGroupDescribe', {groupIds: ['g']})).groups[0]

  async function changeCoordinator(): Promise<void> {
    epoch++
    for (const leads of [false, true]) for (let p = 0; p < 3; p++) backend.leads(OFFSETS, p, leads, epoch)
    await client.settled()
  }

  function expectOneReaderEach(members: readonly AnyMember[], when = ''): void {
    expect(readBy(members), when).toEqual([...new Set(readBy(members))])
  }

  /** Every member makes its calls until nothing changes any more. */
  async function settle(...members: AnyMember[]): Promise<void> {
    for (let round = 0; round < 30; round++) {
      for (const member of members) {
        await (member instanceof Member ? member.beat() : member.step())
        expectOneReaderEach(members)
      }
      await backend.clock.advance(20)
    }
  }

  async function commit({who}: ClassicMember, generation = who.generationId): Promise<number> {
    const topics = [{name: 'orders', partitions: [{partitionIndex: 0, committedOffset: 7}]}]
    const response = await client.ask('OffsetCommit', {...who, generationIdOrMemberEpoch: generation, topics}, 9)
    return response.topics[0].partitions[0].errorCode
  }

  for (const cooperative of [false, true])
    it(`${cooperative ? 'cooperative' : 'eager'} members are replaced one by one, and then come back`, async () => {
      const members: AnyMember[] = [classic({cooperative}), classic({cooperative}), classic({cooperative})]
      await settle(...members)
      expect([await types(), shares(members)]).toEqual([['classic Stable'], [2, 2, 2]])
      for (const [n, old] of [...members].entries()) {
        expect(await (old as ClassicMember).leave()).toBe(0)
        members[n] = new Member(client, `new-${n}`)
        await settle(...members)
        expect([await types(), shares(members), readBy(members)]).toEqual([['consumer Stable'], [2, 2, 2], ALL])
        expect((await described()).members.filter(m => m.memberType === 0)).toHaveLength(2 - n)
      }
      for (const [n, old] of [...members].entries()) {
        expect(await (old as Member).beat({memberEpoch: -1})).toBe(0)
        members[n] = classic({cooperative})
        await settle(...members)
        expect([await types(), readBy(members)]).toEqual([[n < 2 ? 'consumer Stable' : 'classic Stable'], ALL])
      }
      expect(members.filter(m => (m as ClassicMember).isLeader)).toHaveLength(1)
      await changeCoordinator()
      expect(await types()).toEqual(['classic Stable'])
      for (const member of members) expect(await (member as ClassicMember).step()).toBe(0)
    })

  it('a classic member keeps its partitions and may commit, until it has joined again', async () => {
    const [old, young] = [classic(), new Member(client, 'young')]
    await settle(old)
    expect([await young.beat(), await young.beat(), young.partitions]).toEqual([0, 0, []])
    expect([await old.step(), old.partitions, await commit(old)]).toEqual([E.REBALANCE_IN_PROGRESS, ALL, 0])
    const before = old.generation
    await settle(old, young)
    expect([await commit(old, before), await commit(old)]).toEqual([E.ILLEGAL_GENERATION, 0])
    expect([shares([old, young]), old.isLeader]).toEqual([[3, 3], false])
  })

  it('what a cooperative member has not yet learnt that it loses is given to nobody', async () => {
    const [leader, old] = [classic({cooperative: true}), classic({cooperative: true})]
    await settle(leader, old)
    const third = classic({cooperative: true})
    const members = [leader, old, third]
    while (members.some(m => m.next !== 'sync')) for (const m of members) if (m.next !== 'sync') await m.step()
    await leader.step()
    const young = new Member(client, 'young')
    expect(await young.beat()).toBe(0)
    await settle(leader, third, young)
    expect(old.partitions).toHaveLength(3)
    expectOneReaderEach([...members, young])
  })

  it('the next coordinator knows who is classic, and gives it the session that it asked for', async () => {
    const [old, young] = [classic(), new Member(client, 'young')]
    await settle(old)
    await settle(old, young)
    await changeCoordinator()
    expect([await old.step(), await young.beat(), shares([old, young])]).toEqual([0, 0, [3, 3]])
    await backend.clock.advance(CLASSIC_SESSION_MS - 1)
    expect((await described()).members).toHaveLength(2)
    await backend.clock.advance(1)
    expect([await young.beat(), young.partitions, await old.step()]).toEqual([0, ALL, E.UNKNOWN_MEMBER_ID])
  })

  it('a classic member that joins again with nothing new but a longer session gets that, from the next coordinator too', async () => {
    const [old, young] = [classic(), new Member(client, 'young')]
    await settle(young, old)
    const {errorCode} = await client.ask('JoinGroup', {
      ...old.who,
      sessionTimeoutMs: CLASSIC_SESSION_MS + 1_000,
      rebalanceTimeoutMs: REBALANCE_MS,
      protocolType: 'consumer',
      protocols: [{name: 'in-turns', metadata: subscription([])}],
    })
    expect(errorCode).toBe(0)
    await changeCoordinator()
    expect([await old.step(), await young.beat()]).toEqual([0, 0])
    await backend.clock.advance(CLASSIC_SESSION_MS + 999)
    expect((await described()).members).toHaveLength(2)
    await backend.clock.advance(1)
    expect((await described()).members).toHaveLength(1)
  })

  for (const call of ['join', 'sync'] as const)
    it(`a classic member that only sends heartbeats where it has to ${call} is out after its rebalance timeout`, async () => {
      const [old, young] = [classic(), new Member(client, 'young')]
      await settle(old)
      await young.beat()
      while (old.next !== call) await old.step()
      const errors: number[] = []
      for (let ms = 0; ms <= REBALANCE_MS; ms += 5_000) {
        errors.push((await client.ask('Heartbeat', old.who)).errorCode)
        await young.beat()
        await backend.clock.advance(5_000)
      }
      expect([errors.indexOf(E.UNKNOWN_MEMBER_ID), young.partitions]).toEqual([REBALANCE_MS / 5_000, ALL])
    })

  it('a static member comes back with the other protocol to its partitions, and nobody else has to stop', async () => {
    const [one, other] = [classic({instanceId: 'one'}), classic({instanceId: 'other'})]
    await settle(one, other)
    const young = new Member(client, 'young', {instanceId: 'one'})
    expect([await young.beat(), young.partitions]).toEqual([0, one.partitions])
    expect([await other.step(), await one.step()]).toEqual([0, E.FENCED_INSTANCE_ID])
    const again = classic({instanceId: 'one'})
    await again.step()
    await again.step()
    expect([again.partitions, await young.beat()]).toEqual([one.partitions, E.FENCED_INSTANCE_ID])
  })

  it('classic members are told of new partitions, although none of them leads', async () => {
    const [old, young] = [classic(), new Member(client, 'young')]
    await settle(young, old)
    const {partitions} = backend.topics.get('orders') ?? expect.fail('no topic')
    Object.assign(backend.topics.get('orders') ?? {}, {partitions: [...partitions, {...partitions[0], partition: 6}]})
    expect(await old.step()).toBe(E.REBALANCE_IN_PROGRESS)
    await settle(old, young)
    expect(readBy([old, young])).toEqual([...ALL, 6])
  })

  it('a group stays classic while it rebalances, and when its assignor sends user data', async () => {
    const [old, young] = [classic({userData: Buffer.from('tasks')}), new Member(client, 'young')]
    await old.step()
    await old.step()
    expect(await young.beat()).toBe(E.COORDINATOR_LOAD_IN_PROGRESS)
    await settle(old)
    const response = await client.ask('ConsumerGroupHeartbeat', young.request())
    expect(response.errorCode).toBe(E.GROUP_ID_NOT_FOUND)
    expect([await types(), await old.step(), old.partitions]).toEqual([['classic Stable'], 0, ALL])
  })

  it('who is no consumer, or knows no assignor of the other classic members, is refused', async () => {
    await settle(new Member(client, 'young'), classic())
    const joins = async (protocolType: string, name: string): Promise<number> => {
      const protocols = [{name, metadata: subscription([])}]
      return (await client.ask('JoinGroup', {groupId: 'g', sessionTimeoutMs: 1_000, protocolType, protocols})).errorCode
    }
    expect(await joins('connect', 'in-turns')).toBe(E.INCONSISTENT_GROUP_PROTOCOL)
    expect(await joins('consumer', 'range')).toBe(E.INCONSISTENT_GROUP_PROTOCOL)
    expect(await joins('consumer', 'in-turns')).toBe(E.MEMBER_ID_REQUIRED)
  })

  it('a change of protocol that cannot be written is none, in both directions', async () => {
    const [old, young] = [classic(), new Member(client, 'young')]
    const refuse = (isRefused: boolean): void => {
      for (const log of offsetLogs()) log.refuses = isRefused ? {error: E.NOT_ENOUGH_REPLICAS} : undefined
    }
    await settle(old)
    refuse(true)
    expect([await young.beat(), await old.step()]).toEqual([E.COORDINATOR_NOT_AVAILABLE, 0])
    expect(await types()).toEqual(['classic Stable'])
    refuse(false)
    await settle(old, young)
    await young.beat({memberEpoch: -1})
    for (const _call of ['heartbeat', 'join', 'sync']) await old.step()
    refuse(true)
    expect([await old.step(), await types()]).toEqual([0, ['consumer Stable']])
    refuse(false)
    expect([await old.step(), await types()]).toEqual([E.REBALANCE_IN_PROGRESS, ['classic PreparingRebalance']])
  })

  it('a classic member that joins while the change is being written waits for it, and takes nothing away', async () => {
    const [old, late, young] = [classic(), classic({instanceId: 'late'}), new Member(client, 'young')]
    await settle(old)
    for (const log of offsetLogs()) log.hold = true
    const joining = young.beat()
    await client.settled()
    await late.step()
    for (const log of offsetLogs()) {
      log.hold = false
      log.release()
    }
    expect(await joining).toBe(0)
    await late.step()
    await late.step()
    expect([late.next, late.partitions, (await described()).members.length]).toEqual(['heartbeat', [], 3])
  })

  it('no partition ever has two readers, whoever comes, goes, misses an answer or changes the coordinator', async () => {
    const seen = new Set<string>()
    for (let seed = 1; seed <= sized({ci: 2, long: 15}); seed++) {
      const random = new SeededRandom(seed)
      const groupId = `g${seed}`
      const cooperative = seed % 2 === 0
      const members: AnyMember[] = []
      let type = ''
      for (let step = 0; step < 300; step++) {
        const what = random.below(40)
        const member = members[random.below(members.length || 1)]
        if (!member || (what < 2 && members.length < 4))
          members.push(random.below(3) ? classic({groupId, cooperative}) : new Member(client, `m${step}`, {groupId}))
        else if (what < 4) {
          members.splice(members.indexOf(member), 1)
          await (member instanceof Member ? member.beat({memberEpoch: -1}) : member.leave())
        } else if (what === 4 && type === 'consumer') await changeCoordinator()
        else if (member instanceof ClassicMember) await member.step({isLost: what < 8 && member.id !== ''})
        else if (what >= 8) await member.beat()
        else await client.ask('ConsumerGroupHeartbeat', member.request()).then(() => member.miss())
        await backend.clock.advance(10)
        expectOneReaderEach(members, `seed ${seed}, step ${step}`)
        const now = (await client.ask('ListGroups', {})).groups.find(g => g.groupId === groupId)?.groupType ?? ''
        if (readBy(members).length > 0) seen.add(`${type} to ${now}`)
        type = now
      }
      // Those who left without an id that the coordinator knew are out after their sessions.
      for (let round = 0; round < 4; round++) {
        await settle(...members)
        await backend.clock.advance(CLASSIC_SESSION_MS / 2)
      }
      if (members.length > 0) expect(readBy(members), `seed ${seed}`).toEqual(ALL)
    }
    expect([...seen]).toEqual(expect.arrayContaining(['classic to consumer', 'consumer to classic']))
  })
})

describe('what classic consumers put into their requests', () => {
  it('a subscription is read as far as it goes, and other bytes are none', () => {
    const whole = subscription([4, 2])
    const owned = [{topic: 'orders', partitions: [4, 2]}]
    expect(readSubscription(whole)).toEqual({topics: ['orders'], owned, rackId: null})
    const endsAfterUserData = whole.subarray(0, 2 + 4 + 2 + 'orders'.length + 4)
    expect(readSubscription(endsAfterUserData)).toEqual({topics: ['orders'], owned: [], rackId: null})
    const withRack = Uint8Array.of(0, 3, ...whole.subarray(2), 0, 0, 0, 9, 0, 1, 'r'.charCodeAt(0))
    expect(readSubscription(withRack)).toEqual({topics: ['orders'], owned, rackId: 'r'})
    expect([readSubscription(whole.subarray(0, -1)), readAssignment(Uint8Array.of(7))]).toEqual([undefined, undefined])
  })
})
