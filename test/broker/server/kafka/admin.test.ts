import {beforeEach, describe, expect, it} from 'vitest'
import {KafkaError as E} from '../../../../src/protocol/kafka/errors.ts'
import {WireWriter} from '../../../../src/protocol/kafka/wire.ts'
import {FakeBackend} from '../../../helpers/fake-backend.ts'
import {KafkaClient} from '../../../helpers/kafka-client.ts'

const TOPIC = 2
const BROKER = 4
const [SET, DELETE, APPEND, SUBTRACT] = [0, 1, 2, 3]

describe('administration of topics', () => {
  let backend: FakeBackend
  let client: KafkaClient

  beforeEach(() => {
    backend = new FakeBackend()
    client = new KafkaClient(backend)
    backend.topic('orders', 2, {'retention.ms': '5', 'cleanup.policy': 'delete'})
  })

  const configs = (): Record<string, string> => backend.topics.get('orders')?.configs ?? {}

  async function alter(
    steps: Array<[name: string, configOperation: number, value: string | null]>,
    over: {resourceType?: number; resourceName?: string; validateOnly?: boolean} = {},
  ): Promise<number> {
    const {resourceName = 'orders', resourceType = TOPIC, validateOnly = false} = over
    const named = steps.map(([name, configOperation, value]) => ({name, configOperation, value}))
    const resources = [{resourceType, resourceName, configs: named}]
    return (await client.ask('IncrementalAlterConfigs', {resources, validateOnly})).responses[0].errorCode
  }

  it('IncrementalAlterConfigs: sets, deletes, adds to a list and takes from it; the rest stays', async () => {
    expect(await alter([['segment.ms', SET, '1000']])).toBe(0)
    expect(configs()).toEqual({'retention.ms': '5', 'cleanup.policy': 'delete', 'segment.ms': '1000'})
    expect(
      await alter([
        ['cleanup.policy', APPEND, 'compact'],
        ['segment.ms', DELETE, null],
      ]),
    ).toBe(0)
    expect(configs()).toEqual({'retention.ms': '5', 'cleanup.policy': 'delete,compact'})
    expect(await alter([['cleanup.policy', SUBTRACT, 'delete']])).toBe(0)
    expect(configs()['cleanup.policy']).toBe('compact')
  })

  it('IncrementalAlterConfigs: what is wrong is refused as a whole, and a check changes nothing', async () => {
    const before = {...configs()}
    expect(
      await alter([
        ['segment.ms', SET, '1'],
        ['retention.ms', SET, 'soon'],
      ]),
    ).toBe(E.INVALID_CONFIG)
    expect(await alter([['no.such', SET, '1']])).toBe(E.INVALID_CONFIG)
    expect(await alter([['retention.ms', APPEND, '1']])).toBe(E.INVALID_CONFIG)
    expect(await alter([['retention.ms', SET, null]])).toBe(E.INVALID_REQUEST)
    expect(await alter([['cleanup.policy', APPEND, 'forget']])).toBe(E.INVALID_CONFIG)
    expect(await alter([['retention.ms', 9, '1']])).toBe(E.INVALID_REQUEST)
    expect(
      await alter([
        ['segment.ms', SET, '1'],
        ['segment.ms', DELETE, null],
      ]),
    ).toBe(E.INVALID_REQUEST)
    expect(await alter([['segment.ms', SET, '1']], {validateOnly: true})).toBe(0)
    expect(await alter([['segment.ms', SET, '1']], {resourceName: 'none'})).toBe(E.UNKNOWN_TOPIC_OR_PARTITION)
    expect(configs()).toEqual(before)
  })

  it('a broker keeps its settings; the throttles that tools take back were never there', async () => {
    const broker = {resourceType: BROKER, resourceName: '1'}
    expect(await alter([['num.partitions', SET, '9']], broker)).toBe(E.INVALID_REQUEST)
    expect(await alter([['leader.replication.throttled.rate', DELETE, null]], broker)).toBe(0)
  })

  it('AlterConfigs: what is not named becomes the default again', async () => {
    const resources = [{resourceType: TOPIC, resourceName: 'orders', configs: [{name: 'segment.ms', value: '7'}]}]
    expect((await client.ask('AlterConfigs', {resources})).responses[0].errorCode).toBe(0)
    expect(configs()).toEqual({'segment.ms': '7'})
  })

  it('ListConfigResources: topics and brokers, by type; nothing of client metrics', async () => {
    const ask = async (resourceTypes: number[], version?: number) =>
      (await client.ask('ListConfigResources', {resourceTypes}, version)).configResources.map(r => r.resourceName)
    expect(await ask([])).toEqual(['orders', '1', '2', '3'])
    expect(await ask([TOPIC])).toEqual(['orders'])
    expect(await ask([], 0)).toEqual([])
  })

  it('DescribeTopicPartitions: page by page each partition comes once, and no topic is created', async () => {
    backend.topic('bills', 3)
    const pages = async (responsePartitionLimit: number): Promise<string[]> => {
      let page = await client.ask('DescribeTopicPartitions', {responsePartitionLimit})
      const all = [page]
      while (page.nextCursor) {
        page = await client.ask('DescribeTopicPartitions', {responsePartitionLimit, cursor: page.nextCursor})
        all.push(page)
      }
      return all.map(({topics}) => topics.map(t => `${t.name} ${t.partitions.map(p => p.partitionIndex)}`).join(' '))
    }
    expect(await pages(2)).toEqual(['bills 0,1', 'bills 2 orders 0', 'orders 1'])
    expect(await pages(3)).toEqual(['bills 0,1,2', 'orders 0,1'])
    expect(await pages(5)).toEqual(['bills 0,1,2 orders 0,1'])
    const {topics} = await client.ask('DescribeTopicPartitions', {topics: [{name: 'a b'}, {name: 'none'}]})
    expect(topics.map(t => t.errorCode)).toEqual([E.INVALID_TOPIC, E.UNKNOWN_TOPIC_OR_PARTITION])
  })

  it('AlterReplicaLogDirs: a replica stays in the one folder that there is', async () => {
    const dirs = ['/data', '/other'].map(path => ({path, topics: [{name: 'orders', partitions: [0, 7]}]}))
    const {results} = await client.ask('AlterReplicaLogDirs', {dirs})
    const codes = results.flatMap(t => t.partitions.map(p => p.errorCode))
    expect(codes).toEqual([0, E.REPLICA_NOT_AVAILABLE, E.LOG_DIR_NOT_FOUND, E.LOG_DIR_NOT_FOUND])
  })

  it.each([
    ['group.version', 1, 0],
    ['group.version', 0, E.INVALID_UPDATE_VERSION],
    ['share.version', 1, E.INVALID_UPDATE_VERSION],
  ])('UpdateFeatures: %s at level %i is answered with %i', async (feature, maxVersionLevel, errorCode) => {
    expect(await client.ask('UpdateFeatures', {featureUpdates: [{feature, maxVersionLevel}]})).toMatchObject({
      errorCode,
    })
  })

  it('DescribeLogDirs: all replicas of the node, or those that are asked for', async () => {
    const ask = async (topics: Array<{topic: string; partitions: number[]}> | null) =>
      (await client.ask('DescribeLogDirs', {topics})).results[0]
    const all = await ask(null)
    expect(all).toMatchObject({errorCode: 0, logDir: '/data', usableBytes: 1_000})
    expect(all.topics[0].partitions.map(p => [p.partitionIndex, p.partitionSize])).toEqual([
      [0, 7],
      [1, 7],
    ])
    expect((await ask([{topic: 'orders', partitions: [1]}])).topics[0].partitions).toHaveLength(1)
  })

  it('CreatePartitions: more, never fewer; internal topics stay as they are', async () => {
    const ask = async (name: string, count: number) =>
      (await client.ask('CreatePartitions', {topics: [{name, count, assignments: null}], timeoutMs: 100})).results[0]
        .errorCode
    expect(await ask('orders', 4)).toBe(0)
    expect(backend.topics.get('orders')?.partitions).toHaveLength(4)
    expect(await ask('orders', 2)).toBe(E.INVALID_PARTITIONS)
    expect(await ask('none', 2)).toBe(E.UNKNOWN_TOPIC_OR_PARTITION)
    expect(await ask('__consumer_offsets', 9)).toBe(E.INVALID_TOPIC)
  })

  it('reassignments: ordered, listed while they last, taken back', async () => {
    const order = async (replicas: number[] | null, allowReplicationFactorChange = true) => {
      const topics = [{name: 'orders', partitions: [{partitionIndex: 1, replicas}]}]
      const response = await client.ask('AlterPartitionReassignments', {topics, allowReplicationFactorChange})
      return response.responses[0].partitions[0].errorCode
    }
    const list = async () => (await client.ask('ListPartitionReassignments', {topics: null})).topics
    expect(await order(null)).toBe(E.NO_REASSIGNMENT_IN_PROGRESS)
    expect(await order([1, 4], false)).toBe(E.INVALID_REPLICATION_FACTOR)
    expect(await order([1, 2, 4])).toBe(0)
    expect(await list()).toEqual([
      {
        name: 'orders',
        partitions: [{partitionIndex: 1, replicas: [1, 2, 4, 3], addingReplicas: [4], removingReplicas: [3]}],
      },
    ])
    const {topics} = await client.ask('Metadata', {topics: [{name: 'orders'}]})
    expect(topics[0].partitions[1].replicaNodes).toEqual([1, 2, 4, 3])
    expect(await order(null)).toBe(0)
    expect(backend.topics.get('orders')?.partitions[1].replicas).toEqual([1, 2, 3])
  })

  it('ElectLeaders: the first replica takes over; an unclean leader is never elected', async () => {
    const view = backend.topic('led', 2)
    view.partitions[1].replicas = [2, 1, 3]
    const ask = (electionType = 0, partitions = [0, 1]) =>
      client.begin('ElectLeaders', {electionType, topicPartitions: [{topic: 'led', partitions}], timeoutMs: 1_000})
    const asked = ask()
    await client.settled()
    expect(backend.replica('led', 1).handedTo).toEqual([2])
    view.partitions[1].leader = 2
    await backend.clock.advance(100)
    await asked.done
    const codes = (of: typeof asked) =>
      of.answer?.replicaElectionResults[0].partitionResult
        .sort((a, b) => a.partitionId - b.partitionId)
        .map(p => p.errorCode)
    expect(codes(asked)).toEqual([E.ELECTION_NOT_NEEDED, 0])
    view.partitions[0].leader = 0
    const unclean = ask(1)
    await unclean.done
    expect(codes(unclean)).toEqual([E.ELIGIBLE_LEADERS_NOT_AVAILABLE, E.ELECTION_NOT_NEEDED])
  })

  it('ElectLeaders: replicas whose order was just changed on another node count', async () => {
    const view = backend.topic('led', 1)
    backend.metadata.caughtUp = async () => {
      view.partitions[0].replicas = [2, 1, 3]
      return true
    }
    const topicPartitions = [{topic: 'led', partitions: [0]}]
    client.begin('ElectLeaders', {electionType: 0, topicPartitions, timeoutMs: 1_000})
    await client.settled()
    expect(backend.replica('led', 0).handedTo).toEqual([2])
  })
})

describe('administration of groups', () => {
  let backend: FakeBackend
  let client: KafkaClient

  beforeEach(async () => {
    backend = new FakeBackend()
    client = new KafkaClient(backend)
    backend.topic('__consumer_offsets', 3)
    backend.topic('orders', 2)
    backend.topic('other', 1)
    await client.settled()
  })

  async function commit(groupId: string, topic: string, partitionIndex: number): Promise<void> {
    const partitions = [{partitionIndex, committedOffset: 4}]
    const response = await client.ask(
      'OffsetCommit',
      {groupId, generationIdOrMemberEpoch: -1, topics: [{name: topic, partitions}]},
      9,
    )
    expect(response.topics[0].partitions[0].errorCode).toBe(0)
  }

  /** All offsets of the group, as `topic/partition`. */
  async function offsets(groupId: string): Promise<string[]> {
    const {topics} = await client.ask('OffsetFetch', {groupId, topics: null}, 7)
    return topics.flatMap(t => t.partitions.map(p => `${t.name}/${p.partitionIndex}`)).sort()
  }

  /** Another coordinator takes over, with nothing but the log. */
  async function newCoordinator(): Promise<void> {
    for (const partition of [0, 1, 2]) {
      backend.leads('__consumer_offsets', partition, false)
      backend.leads('__consumer_offsets', partition, true, 6)
    }
    await client.settled()
  }

  const groupIds = async () => (await client.ask('ListGroups', {})).groups.map(g => g.groupId)
  const deleteGroup = async (groupId: string) =>
    (await client.ask('DeleteGroups', {groupsNames: [groupId]})).results[0].errorCode

  it('DeleteGroups: a group without members is gone with its offsets, also for the next coordinator', async () => {
    await commit('g', 'orders', 0)
    await commit('stays', 'orders', 0)
    expect(await deleteGroup('g')).toBe(0)
    for (const next of [false, true]) {
      if (next) await newCoordinator()
      expect(await groupIds()).toEqual(['stays'])
      expect(await offsets('g')).toEqual([])
      expect(await offsets('stays')).toEqual(['orders/0'])
    }
    expect(await deleteGroup('g')).toBe(E.GROUP_ID_NOT_FOUND)
    await commit('g', 'orders', 1)
    expect(await offsets('g')).toEqual(['orders/1'])
  })

  it('OffsetDelete: the offsets of topics that nobody reads; a group with members keeps the others', async () => {
    const remove = async (groupId: string, name: string, partitionIndex = 0) => {
      const topics = [{name, partitions: [{partitionIndex}]}]
      const response = await client.ask('OffsetDelete', {groupId, topics})
      return response.errorCode || response.topics[0].partitions[0].errorCode
    }
    await commit('g', 'orders', 0)
    await commit('g', 'other', 0)
    const subscription = new WireWriter(32)
    subscription.int16(0)
    subscription.int32(1)
    subscription.string('orders', false)
    const protocols = [{name: 'range', metadata: subscription.written()}]
    const member = {groupId: 'g', sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000, protocolType: 'consumer'}
    const joined = client.begin('JoinGroup', {...member, protocols}, 3)
    await backend.clock.advance(100)
    await joined.done
    expect(joined.answer?.errorCode).toBe(0)
    expect(await deleteGroup('g')).toBe(E.NON_EMPTY_GROUP)
    expect(await remove('g', 'orders')).toBe(E.GROUP_SUBSCRIBED_TO_TOPIC)
    expect(await remove('g', 'other')).toBe(0)
    expect(await remove('g', 'other', 7)).toBe(E.UNKNOWN_TOPIC_OR_PARTITION)
    expect(await remove('none', 'other')).toBe(E.GROUP_ID_NOT_FOUND)
    expect(await offsets('g')).toEqual(['orders/0'])
    await newCoordinator()
    expect(await offsets('g')).toEqual(['orders/0'])
  })
})
