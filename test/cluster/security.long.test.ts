import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {Admin, Producer} from '@platformatic/kafka'
import {AclOperationTypes, AclPermissionTypes, AclResourceTypes, Kafka, ResourcePatternTypes} from 'kafkajs'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'
import {sampledTests} from '../helpers/sampled-tests.ts'
import {QUIET, topicsSeenBy, UP, type Up} from './security.setup.ts'

describe('a cluster with TLS', {timeout: 120_000}, () => {
  const home = new Home()
  let up: Up

  beforeAll(async () => {
    up = JSON.parse((await home.ok(...UP, '--security', 'tls')).stdout)
  }, 120_000)
  afterAll(() => home.remove(), 60_000)

  it('takes @platformatic/kafka, and the commands of the lab go on working', async () => {
    await home.ok('topic', 'create', 'orders')
    const ca = readFileSync(up.security.ca, 'utf8')
    const producer = new Producer({clientId: 'test', bootstrapBrokers: up.bootstrap, tls: {ca}})
    const message = {topic: 'orders', partition: 0, value: Buffer.from('by the other client')}
    expect((await producer.send({messages: [message]})).offsets?.[0]?.offset).toBe(0n)
    await producer.close()
    await home.run(['produce', 'orders'], {input: 'a\nb\n'})
    const read = await home.ok('consume', 'orders', '--from-beginning', '--max', '3', '--group', 'g')
    expect(read.stdout.trimEnd().split('\n').sort()).toEqual(['a', 'b', 'by the other client'])
    const links = (await home.ok('link', 'ls', '--json')).stdout.trimEnd().split('\n')
    expect(links.map(line => JSON.parse(line)).filter(l => l.from === 'clients' && l.seen !== 'passes')).toEqual([])
  })

  it('after a stop, and with a node that joined, the certificate is the same', async () => {
    await home.ok('topic', 'create', 'kept')
    await home.ok('cluster', 'down')
    await home.ok('cluster', 'up')
    await home.ok('cluster', 'add')
    expect(await topicsSeenBy(up, up.security.kafkajs)).toContain('kept')
    const {nodes} = JSON.parse((await home.ok('status', '--json')).stdout)
    expect(await topicsSeenBy({...up, bootstrap: [nodes[3].kafka]}, up.security.kafkajs)).toContain('kept')
  })
})

describe('a cluster with SASL', {timeout: 120_000}, () => {
  const home = new Home()
  let up: Up

  beforeAll(async () => {
    up = JSON.parse((await home.ok(...UP, '--security', 'sasl', '--set', 'snapshot.interval.entries=5')).stdout)
  }, 120_000)
  afterAll(() => home.remove(), 60_000)

  it('the commands of the lab go on working, transactions and groups too; no log has a password', async () => {
    await home.run(['produce', 'orders'], {input: 'a\nb\n'})
    const read = await home.ok('consume', 'orders', '--from-beginning', '--max', '2', '--group', 'g')
    expect(read.stdout.trimEnd().split('\n').sort()).toEqual(['a', 'b'])
    const producer = new Kafka({...QUIET, brokers: up.bootstrap, ...up.security.kafkajs, retry: {retries: 5}}).producer(
      {
        transactionalId: 't',
        idempotent: true,
        maxInFlightRequests: 1,
      },
    )
    await producer.connect()
    const transaction = await producer.transaction()
    await transaction.send({topic: 'orders', messages: ['c', 'd', 'e'].map(value => ({value, partition: 0}))})
    await transaction.commit()
    await producer.disconnect()
    const loaded = await home.ok('load', '--for', '3s', '--json')
    expect(JSON.parse(loaded.stdout)).toMatchObject({missing: 0, whole: true})
    const logs = ['node1.log', 'node2.log', 'node3.log', 'supervisor.log', 'events.jsonl']
    const text = logs.map(name => readFileSync(join(up.dir, name), 'utf8')).join('')
    for (const {password} of up.security.users) expect(text).not.toContain(password)
  })

  it('users are the same after a stop, in a snapshot too, and for a node that joined', async () => {
    for (let n = 0; n < 5; n++) await home.ok('topic', 'create', `more-${n}`)
    await home.ok('cluster', 'down')
    const folder = join(up.dir, 'node1/wal/__meta/__raft_metadata/snapshots')
    const [newest] = readdirSync(folder)
    expect(readFileSync(join(folder, newest), 'latin1')).toMatch(/"formatVersion":2,.*"credentials":\[\["admin"/)
    await home.ok('cluster', 'up')
    await home.ok('cluster', 'add')
    const {nodes} = JSON.parse((await home.ok('status', '--json')).stdout)
    expect(await topicsSeenBy({...up, bootstrap: [nodes[3].kafka]}, up.security.kafkajs)).toContain('more-0')
  })
})

describe('a cluster with access control lists', {timeout: 120_000}, () => {
  const home = new Home()
  let up: Up
  let client: Kafka
  let admin: Kafka

  beforeAll(async () => {
    up = JSON.parse((await home.ok(...UP, '--security', 'acl', '-n', '1')).stdout)
    const [{username: first}, {username, password}] = up.security.users
    expect([first, username]).toEqual(['admin', 'client'])
    const {kafkajs} = up.security
    admin = new Kafka({...QUIET, brokers: up.bootstrap, ...kafkajs})
    const sasl = {mechanism: 'scram-sha-256' as const, username, password}
    client = new Kafka({...QUIET, brokers: up.bootstrap, ssl: kafkajs.ssl, sasl})
    for (const topic of ['orders', 'secret']) await home.ok('topic', 'create', topic)
  }, 120_000)
  afterAll(() => home.remove(), 60_000)

  const allow = async (resourceType: AclResourceTypes, resourceName: string, operation: AclOperationTypes) => {
    const as = admin.admin()
    await as.connect()
    const acl = {
      resourceType,
      resourceName,
      operation,
      resourcePatternType: ResourcePatternTypes.LITERAL,
      permissionType: AclPermissionTypes.ALLOW,
      principal: 'User:client',
      host: '127.0.0.1',
    }
    await as.createAcls({acl: [acl]})
    await as.disconnect()
  }
  const send = async (topic: string): Promise<void> => {
    const producer = client.producer({allowAutoTopicCreation: false})
    try {
      await producer.connect()
      await producer.send({topic, messages: [{value: 'a', partition: 0}]})
    } finally {
      await producer.disconnect()
    }
  }
  const readOne = async (groupId: string): Promise<string | undefined> => {
    const consumer = client.consumer({groupId, retry: {retries: 0, restartOnFailure: async () => false}})
    const crashed = new Promise<never>((_, reject) => {
      consumer.on('consumer.crash', ({payload}) => reject(payload.error))
    })
    crashed.catch(() => undefined)
    try {
      await consumer.connect()
      await consumer.subscribe({topic: 'orders', fromBeginning: true})
      const record = new Promise<string | undefined>(take => {
        void consumer.run({eachMessage: async ({message}) => take(message.value?.toString())})
      })
      return await Promise.race([record, crashed])
    } finally {
      await consumer.disconnect()
    }
  }

  it('nothing is allowed at first; then topics and groups one by one, also after a restart', async () => {
    expect(await topicsSeenBy(up, {ssl: up.security.kafkajs.ssl, sasl: up.security.kafkajs.sasl})).toContain('secret')
    await expect(send('orders')).rejects.toThrow(/[Nn]ot authorized/)
    await allow(AclResourceTypes.TOPIC, 'orders', AclOperationTypes.DESCRIBE)
    const seen = client.admin()
    await seen.connect()
    expect(await seen.listTopics()).toEqual(['orders'])
    await seen.disconnect()
    await expect(send('orders')).rejects.toThrow(/[Nn]ot authorized/)
    await allow(AclResourceTypes.TOPIC, 'orders', AclOperationTypes.WRITE)
    await send('orders')
    await expect(send('secret')).rejects.toThrow(/[Nn]ot authorized/)
    await allow(AclResourceTypes.TOPIC, 'orders', AclOperationTypes.READ)
    // kafkajs tells of a coordinator that it may not ask for only that it found none.
    await expect(readOne('mine')).rejects.toThrow('Failed to find group coordinator')
    await allow(AclResourceTypes.GROUP, 'mine', AclOperationTypes.DESCRIBE)
    await expect(readOne('mine')).rejects.toThrow(/[Nn]ot authorized/)
    await allow(AclResourceTypes.GROUP, 'mine', AclOperationTypes.READ)
    expect(await readOne('mine')).toBe('a')

    // The lists also hold for @platformatic/kafka, and the lab may do everything.
    await home.ok('cluster', 'down')
    await home.ok('cluster', 'up')
    const [, {username, password}] = up.security.users
    const other = new Admin({
      clientId: 'test',
      bootstrapBrokers: up.bootstrap,
      tls: {ca: readFileSync(up.security.ca, 'utf8')},
      sasl: {mechanism: 'SCRAM-SHA-512', username, password},
    })
    expect(await other.listTopics()).toEqual(['orders'])
    await expect(other.createTopics({topics: ['mine']})).rejects.toThrow()
    await other.close()
    expect((await home.ok('topic', 'ls', '--json')).stdout).toContain('secret')
  })
})

describe('clusters without TLS', {timeout: 120_000}, () => {
  const home = new Home()
  const slow = sampledTests()
  afterAll(() => home.remove(), 60_000)

  slow('--no-tls: clients log in over plain connections, and the lab does too', async () => {
    const up: Up = JSON.parse((await home.ok(...UP, '--security', 'sasl', '--no-tls', '-n', '1')).stdout)
    expect(Object.keys(up.security.kafkajs)).toEqual(['sasl'])
    expect(readFileSync(up.security.propertiesFile, 'utf8')).toMatch(/^security.protocol=SASL_PLAINTEXT\nsasl/)
    await home.ok('topic', 'create', 'orders')
    expect(await topicsSeenBy(up, up.security.kafkajs)).toEqual(['orders'])
    await expect(topicsSeenBy(up, {})).rejects.toThrow()
    await home.ok('cluster', 'down')
    const withTls = await home.run(['cluster', 'up', '--security', 'sasl'])
    expect(withTls).toMatchObject({code: 5, stderr: expect.stringContaining('--no-tls')})
    expect((await home.run(['cluster', 'up', '--no-tls'])).code).toBe(2)
  })

  slow('--set acls=kept: anybody may create lists and read them, and they refuse nobody', async () => {
    const up: Up = JSON.parse((await home.ok(...UP, '-c', 'kept', '-n', '1', '--set', 'acls=kept')).stdout)
    const denial = {
      resourceType: AclResourceTypes.TOPIC,
      resourceName: '*',
      resourcePatternType: ResourcePatternTypes.LITERAL,
      principal: 'User:*',
      host: '*',
      operation: AclOperationTypes.ALL,
      permissionType: AclPermissionTypes.DENY,
    }
    const admin = new Kafka({...QUIET, brokers: up.bootstrap}).admin()
    try {
      await admin.createAcls({acl: [denial]})
      expect((await admin.describeAcls(denial)).resources).toHaveLength(1)
      expect(await admin.createTopics({topics: [{topic: 'orders'}]})).toBe(true)
    } finally {
      await admin.disconnect()
    }
  })

  slow('--set acls=enforced: without logins, lists decide about what they name, and the rest is open', async () => {
    const up: Up = JSON.parse((await home.ok(...UP, '-c', 'enforced', '--set', 'acls=enforced')).stdout)
    const forAlice = {
      resourceType: AclResourceTypes.TOPIC,
      resourceName: 'secret',
      resourcePatternType: ResourcePatternTypes.LITERAL,
      principal: 'User:alice',
      host: '*',
      operation: AclOperationTypes.ALL,
      permissionType: AclPermissionTypes.ALLOW,
    }
    const kafka = new Kafka({...QUIET, brokers: up.bootstrap})
    const [admin, producer] = [kafka.admin(), kafka.producer()]
    const send = (topic: string): Promise<unknown> => producer.send({topic, messages: [{value: 'x'}]})
    try {
      await admin.createTopics({topics: [{topic: 'orders'}, {topic: 'secret'}]})
      await admin.createAcls({acl: [forAlice]})
      await producer.connect()
      await send('orders')
      // A list that refuses more than before reaches the other nodes a little later.
      await expect.poll(() => send('secret').catch(String), {timeout: 30_000}).toMatch(/Not authorized/)
      await admin.createAcls({acl: [{...forAlice, principal: 'User:ANONYMOUS'}]})
      await send('secret')
    } finally {
      await Promise.all([admin.disconnect(), producer.disconnect()])
    }
  })
})
