import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {Kafka} from 'kafkajs'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'
import {QUIET, topicsSeenBy, UP, type Up} from './security.setup.ts'

describe('a cluster with TLS', {timeout: 120_000}, () => {
  const home = new Home()
  let up: Up

  beforeAll(async () => {
    up = JSON.parse((await home.ok(...UP, '--security', 'tls')).stdout)
  }, 120_000)
  afterAll(() => home.remove(), 60_000)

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
    const loaded = await home.ok('load', '--for', '5s', '--json')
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

describe('clusters without TLS', {timeout: 120_000}, () => {
  const home = new Home()
  afterAll(() => home.remove(), 60_000)

  it('--no-tls: clients log in over plain connections, and the lab does too', async () => {
    const up: Up = JSON.parse((await home.ok(...UP, '--security', 'sasl', '--no-tls')).stdout)
    expect(Object.keys(up.security.kafkajs)).toEqual(['sasl'])
    expect(readFileSync(up.security.propertiesFile, 'utf8')).toMatch(/^security.protocol=SASL_PLAINTEXT\nsasl/)
    await home.ok('topic', 'create', 'orders')
    expect(await topicsSeenBy(up, up.security.kafkajs)).toEqual(['orders'])
    await expect(topicsSeenBy(up, {})).rejects.toThrow()
    await home.ok('cluster', 'down')
    expect((await home.run(['cluster', 'up', '--security', 'sasl'])).stderr).toContain('created with --no-tls')
    expect((await home.run(['cluster', 'up', '--no-tls'])).code).toBe(2)
  })
})
