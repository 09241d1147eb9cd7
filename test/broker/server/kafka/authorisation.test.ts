import {beforeEach, describe, expect, it} from 'vitest'
import {GUARDS, OPEN} from '../../../../src/broker/server/kafka/guards/index.ts'
import {
  type Acl,
  OPERATION as OP,
  PATTERN_TYPE,
  PERMISSION,
  RESOURCE_TYPE as TYPE,
} from '../../../../src/protocol/kafka/acl.ts'
import {KafkaError} from '../../../../src/protocol/kafka/errors.ts'
import {FakeBackend} from '../../../helpers/fake-backend.ts'
import {requestFrame} from '../../../helpers/kafka-apis.ts'
import {KafkaClient} from '../../../helpers/kafka-client.ts'

const {CLUSTER_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED} = KafkaError

describe('authorisation', () => {
  let backend: FakeBackend
  let alice: KafkaClient
  let admin: KafkaClient

  beforeEach(() => {
    backend = new FakeBackend()
    backend.authorizes = true
    for (const name of ['orders', 'secret']) backend.topic(name)
    alice = new KafkaClient(backend)
    alice.login.principal = 'User:alice'
    admin = new KafkaClient(backend)
    admin.login.principal = 'User:admin'
  })

  const allow = (resourceType: number, resourceName: string, operation: number): Promise<unknown> => {
    const acl: Acl = {
      resourceType,
      resourceName,
      patternType: PATTERN_TYPE.LITERAL,
      principal: 'User:alice',
      host: '*',
      operation,
      permission: PERMISSION.ALLOW,
    }
    return backend.changeAcls({add: [acl]})
  }

  it('every API that is answered has a rule, or is open on purpose', async () => {
    const {apiKeys} = await admin.ask('ApiVersions', {clientSoftwareName: 'test', clientSoftwareVersion: '1'})
    expect(apiKeys.map(a => a.apiKey).filter(key => !GUARDS.has(key) && !OPEN.includes(key))).toEqual([])
  })

  it('of all topics only those are shown that may be described; a named one is refused, be it there or not', async () => {
    await allow(TYPE.TOPIC, 'orders', OP.DESCRIBE)
    const names = async (client: KafkaClient) => (await client.ask('Metadata', {topics: null})).topics.map(t => t.name)
    expect([await names(alice), await names(admin)]).toEqual([['orders'], ['orders', 'secret']])
    const asked = {topics: ['orders', 'secret', 'nowhere'].map(name => ({name})), allowAutoTopicCreation: false}
    const {brokers, topics} = await alice.ask('Metadata', asked)
    expect([brokers.length, ...topics.map(t => [t.name, t.errorCode])]).toEqual([
      3,
      ['orders', 0],
      ['secret', TOPIC_AUTHORIZATION_FAILED],
      ['nowhere', TOPIC_AUTHORIZATION_FAILED],
    ])
  })

  it('a page of partitions names no topic that may not be described, not even as the next one', async () => {
    await allow(TYPE.TOPIC, 'orders', OP.DESCRIBE)
    const page = await alice.ask('DescribeTopicPartitions', {responsePartitionLimit: 1})
    const orders = {name: 'orders', topicAuthorizedOperations: 2 ** OP.DESCRIBE}
    expect(page).toMatchObject({topics: [orders], nextCursor: null})
    const {topics} = await alice.ask('DescribeTopicPartitions', {topics: [{name: 'secret'}, {name: 'nowhere'}]})
    expect(topics).toMatchObject(Array(2).fill({errorCode: TOPIC_AUTHORIZATION_FAILED, partitions: []}))
  })

  describe('a node that reaches no leader, and is asked to delete ACLs that it has not heard of', () => {
    const filters = [
      {
        resourceTypeFilter: 1,
        resourceNameFilter: null,
        patternTypeFilter: 1,
        principalFilter: null,
        hostFilter: null,
        operation: 1,
        permissionType: 1,
      },
    ]
    beforeEach(() => {
      backend.metadata.caughtUp = async () => false
    })

    it('does not say that they are gone', async () => {
      backend.changeAcls = async () => ({error: KafkaError.REQUEST_TIMED_OUT})
      const {filterResults} = await admin.ask('DeleteAcls', {filters})
      expect(filterResults).toMatchObject([{errorCode: KafkaError.REQUEST_TIMED_OUT}])
    })

    it('deletes them when a leader comes in time', async () => {
      const commit = backend.changeAcls.bind(backend)
      backend.changeAcls = async change => {
        backend.changeAcls = commit
        await allow(TYPE.TOPIC, 'secret', OP.READ)
        return commit(change)
      }
      const {filterResults} = await admin.ask('DeleteAcls', {filters})
      expect(filterResults).toMatchObject([{errorCode: 0, matchingAcls: [{resourceName: 'secret'}]}])
      expect(backend.acls()).toEqual([])
    })
  })

  it('who may only describe neither reads nor writes', async () => {
    await allow(TYPE.TOPIC, 'orders', OP.DESCRIBE)
    const topic = {name: 'orders', topic: 'orders', partitions: [{partition: 0, partitionIndex: 0, timestamp: -1}]}
    const listed = await alice.ask('ListOffsets', {topics: [topic]})
    expect(listed.topics[0].partitions[0].errorCode).toBe(0)
    const read = await alice.ask('Fetch', {topics: [topic]}, 12)
    expect(read.responses[0].partitions[0].errorCode).toBe(TOPIC_AUTHORIZATION_FAILED)
    expect(read.responses[0].partitions[0].records, 'librdkafka cannot read null here').toHaveLength(0)
    const record = {name: 'orders', partitionData: [{index: 0, records: null}]}
    const written = await alice.ask('Produce', {acks: -1, topicData: [record]}, 9)
    expect(written.responses[0].partitionResponses[0].errorCode).toBe(TOPIC_AUTHORIZATION_FAILED)
    const silent = await alice.raw(requestFrame('Produce', 9, {acks: 0, topicData: [record]}, 77, 'test'))
    expect(silent.close).toBeDefined()
  })

  it('who asks what it may do is told the bits of these operations (KIP-430)', async () => {
    backend.topic('__consumer_offsets', 3)
    await alice.settled()
    await allow(TYPE.TOPIC, 'orders', OP.WRITE)
    await allow(TYPE.GROUP, 'g', OP.READ)
    const bits = (...operations: number[]) => operations.reduce((sum, operation) => sum + 2 ** operation, 0)
    const told = async (client: KafkaClient, isAsked = true) => {
      const topics = [{name: 'orders'}]
      const metadata = await client.ask('Metadata', {topics, includeTopicAuthorizedOperations: isAsked})
      const cluster = await client.ask('DescribeCluster', {includeClusterAuthorizedOperations: isAsked})
      const asked = {groups: ['g'], includeAuthorizedOperations: isAsked}
      await client.ask('OffsetCommit', {groupId: 'g', generationIdOrMemberEpoch: -1, topics: [commit]}, 9)
      const group = (await client.ask('DescribeGroups', asked)).groups[0].authorizedOperations
      return [metadata.topics[0].topicAuthorizedOperations, cluster.clusterAuthorizedOperations, group]
    }
    const commit = {name: 'orders', partitions: [{partitionIndex: 0, committedOffset: 1}]}
    await allow(TYPE.TOPIC, 'orders', OP.READ)
    expect(await told(alice)).toEqual([bits(OP.READ, OP.WRITE, OP.DESCRIBE), 0, bits(OP.READ, OP.DESCRIBE)])
    expect(await told(alice, false)).toEqual([-(2 ** 31), -(2 ** 31), -(2 ** 31)])
    const all = [bits(3, 4, 5, 6, 7, 8, 10, 11), bits(5, 7, 8, 9, 10, 11, 12), bits(3, 6, 8, 10, 11)]
    expect(await told(admin)).toEqual(all)
  })

  it('a member is given topics that it may describe alone, also by an expression; of other groups nothing is told', async () => {
    backend.topic('__consumer_offsets', 3)
    await alice.settled()
    const joining = {groupId: 'g', memberId: 'a', rebalanceTimeoutMs: 1_000, topicPartitions: []}
    const named = {...joining, subscribedTopicNames: ['orders', 'secret']}
    const joins = async (request: typeof named) => (await alice.ask('ConsumerGroupHeartbeat', request)).errorCode
    expect(await joins(named)).toBe(GROUP_AUTHORIZATION_FAILED)
    await allow(TYPE.GROUP, 'g', OP.READ)
    await allow(TYPE.TOPIC, 'orders', OP.READ)
    expect(await joins(named)).toBe(TOPIC_AUTHORIZATION_FAILED)
    const given = await alice.ask('ConsumerGroupHeartbeat', {...joining, subscribedTopicRegex: '.*'})
    const topicId = backend.topics.get('orders')?.id
    expect(given.assignment?.topicPartitions).toEqual([{topicId, partitions: [0]}])
    const described = async (groupIds: string[]) =>
      (await alice.ask('ConsumerGroupDescribe', {groupIds})).groups.map(g => [g.errorCode, g.members.length])
    expect(await described(['g', 'h'])).toEqual([
      [0, 1],
      [GROUP_AUTHORIZATION_FAILED, 0],
    ])
    // The same coordinator is asked by somebody who may do all.
    alice.login.principal = 'User:admin'
    await alice.ask('ConsumerGroupHeartbeat', {...joining, memberId: 'b', subscribedTopicNames: ['secret']})
    alice.login.principal = 'User:alice'
    expect(await described(['g'])).toEqual([[TOPIC_AUTHORIZATION_FAILED, 0]])
  })

  it('groups, offsets and the cluster have codes of their own', async () => {
    const found = await alice.ask('FindCoordinator', {coordinatorKeys: ['g'], keyType: 0})
    expect(found.coordinators[0].errorCode).toBe(GROUP_AUTHORIZATION_FAILED)
    expect((await alice.ask('Heartbeat', {groupId: 'g'})).errorCode).toBe(GROUP_AUTHORIZATION_FAILED)
    expect((await alice.ask('DescribeQuorum', {topics: []})).errorCode).toBe(CLUSTER_AUTHORIZATION_FAILED)
    expect((await alice.ask('DescribeAcls', {})).errorCode).toBe(CLUSTER_AUTHORIZATION_FAILED)
    const fetched = await alice.ask('OffsetFetch', {groups: [{groupId: 'g', topics: null}]}, 9)
    expect(fetched.groups[0].errorCode).toBe(GROUP_AUTHORIZATION_FAILED)
  })

  it('idempotent producers need the right to write to some topic', async () => {
    const begin = async () => (await alice.ask('InitProducerId', {transactionalId: null})).errorCode
    expect(await begin()).toBe(CLUSTER_AUTHORIZATION_FAILED)
    await allow(TYPE.TOPIC, 'orders', OP.WRITE)
    expect(await begin()).toBe(0)
  })

  it('topics are created by who may create that one; nothing is created for who may not', async () => {
    await allow(TYPE.TOPIC, 'mine', OP.CREATE)
    const topics = ['mine', 'yours'].map(name => ({name, numPartitions: 1, replicationFactor: 1}))
    const made = await alice.ask('CreateTopics', {topics, timeoutMs: 1_000})
    expect(made.topics.map(t => [t.name, t.errorCode])).toEqual([
      ['mine', 0],
      ['yours', TOPIC_AUTHORIZATION_FAILED],
    ])
    expect(backend.created.map(t => t.name)).toEqual(['mine'])
  })

  it('lists are created, found and deleted; what Kafka would not keep is refused', async () => {
    const creation = {
      resourceType: TYPE.TOPIC,
      resourceName: 'orders',
      resourcePatternType: PATTERN_TYPE.PREFIXED,
      principal: 'User:alice',
      host: '*',
      operation: OP.READ,
      permissionType: PERMISSION.ALLOW,
    }
    const wrong = [{principal: 'alice'}, {operation: OP.ANY}, {resourceName: ''}, {resourceType: TYPE.CLUSTER}]
    const creations = [creation, creation, ...wrong.map(more => ({...creation, ...more}))]
    const {results} = await admin.ask('CreateAcls', {creations})
    expect(results.map(r => r.errorCode)).toEqual([0, 0, ...wrong.map(() => KafkaError.INVALID_REQUEST)])
    const any = {resourceTypeFilter: 1, resourceNameFilter: null, patternTypeFilter: 1, principalFilter: null}
    const filter = {...any, hostFilter: null, operation: 1, permissionType: 1}
    const {resources} = await admin.ask('DescribeAcls', filter)
    expect(resources).toMatchObject([{resourceName: 'orders', patternType: 4, acls: [{principal: 'User:alice'}]}])
    const {filterResults} = await admin.ask('DeleteAcls', {filters: [filter]})
    expect(filterResults[0].matchingAcls).toMatchObject([{resourceName: 'orders', operation: OP.READ}])
    expect(backend.acls()).toEqual([])
  })

  it('without authorisation there are no lists to change', async () => {
    backend.authorizes = false
    expect((await alice.ask('DescribeAcls', {})).errorCode).toBe(KafkaError.SECURITY_DISABLED)
  })
})
