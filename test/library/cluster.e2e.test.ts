import {execFile, spawn} from 'node:child_process'
import {once} from 'node:events'
import {existsSync} from 'node:fs'
import {join} from 'node:path'
import {promisify} from 'node:util'
import {Kafka, logLevel} from 'kafkajs'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {scratch} from '../../src/cluster/supervisor/up.ts'
import {type Cluster, startCluster} from '../../src/library/index.ts'
import {projectRoot} from '../helpers/chronik.ts'

const client = (brokers: string[]): Kafka => new Kafka({brokers, logLevel: logLevel.NOTHING})

describe('startCluster', () => {
  let cluster: Cluster
  beforeAll(async () => {
    cluster = await startCluster({nodes: 3, topics: {orders: {partitions: 3}}})
  })
  afterAll(() => cluster.end())

  it('gives brokers and topics that every client finds', async () => {
    const admin = client(cluster.brokers).admin()
    await admin.connect()
    const {topics} = await admin.fetchTopicMetadata({topics: ['orders']})
    await admin.disconnect()
    expect(topics[0].partitions).toHaveLength(3)
  })

  it('kills the leader of a partition: another one leads, and the dead one comes back', async () => {
    const before = await cluster.leader({of: 'orders/0'})
    const {did} = await cluster.kill('leader', {of: 'orders/0'})
    expect(did.map(d => [d.node, d.effect])).toEqual([[before, 'killed']])
    expect(await cluster.leader({of: 'orders/0'})).not.toBe(before)
    await cluster.start('all')
    await cluster.until(s => s.nodes.every(n => n.state === 'up'))
    expect(cluster.events.map(e => e.kind)).toContain('fault')
  })

  it('undoes a fault, and is as new after a reset', async () => {
    const cut = await cluster.partition(2)
    expect((await cut.undo()).did.map(d => d.node)).toContain(2)
    const producer = client(cluster.brokers).producer()
    await producer.connect()
    await producer.send({topic: 'orders', messages: [{value: 'old'}]})
    await producer.disconnect()
    await cluster.createTopic('more')
    await cluster.kill(1)
    await cluster.reset()
    const admin = client(cluster.brokers).admin()
    await admin.connect()
    const offsets = await admin.fetchTopicOffsets('orders')
    const topics = await admin.listTopics()
    await admin.disconnect()
    expect(offsets.map(o => o.high)).toEqual(['0', '0', '0'])
    expect(topics.filter(name => !name.startsWith('__'))).toEqual(['orders'])
  })

  it('fails the write to one partition once, and stores the others', async () => {
    const fault = await cluster.request({
      how: 'fail',
      api: 'Produce',
      error: 'MESSAGE_TOO_LARGE',
      topic: 'orders',
      partition: 1,
      count: 1,
    })
    const [producer, admin] = [client(cluster.brokers).producer(), client(cluster.brokers).admin()]
    await Promise.all([producer.connect(), admin.connect()])
    const send = () => producer.send({topic: 'orders', messages: [0, 1, 2].map(partition => ({partition, value: 'a'}))})
    await expect(send()).rejects.toMatchObject({code: 10})
    await send()
    await fault.undo()
    const offsets = await admin.fetchTopicOffsets('orders')
    await Promise.all([producer.disconnect(), admin.disconnect()])
    expect(Object.fromEntries(offsets.map(o => [o.partition, o.high]))).toEqual({0: '2', 1: '1', 2: '2'})
  })

  it('ends once, however often it is told to', async () => {
    await Promise.all([cluster.end(), cluster.end()])
    await cluster.end()
  })

  it('starts nothing for who has given up', async () => {
    const given = {nodes: 1, signal: AbortSignal.abort(new Error('given up'))}
    await expect(scratch(given, {name: 'test', pid: process.pid})).rejects.toThrow('given up')
  })
})

describe('chronik cluster up --scratch', () => {
  it('is gone with its folder when whoever called it is killed', async () => {
    const run = join(projectRoot, 'bin', 'run.js')
    const script = `const {spawn} = require('node:child_process')
      const up = spawn(process.execPath, [${JSON.stringify(run)}, 'cluster', 'up', '-n', '1', '--scratch', '--json'])
      up.stdout.pipe(process.stdout)`
    const caller = spawn(process.execPath, ['-e', script], {stdio: ['ignore', 'pipe', 'inherit']})
    const [line] = await once(caller.stdout, 'data')
    const {dir, bootstrap, nodes} = JSON.parse(String(line))
    expect(bootstrap).toEqual([expect.stringMatching(/^127\.0\.0\.1:\d+$/)])
    expect(existsSync(dir)).toBe(true)
    caller.kill('SIGKILL')
    await expect.poll(() => existsSync(dir), {timeout: 30_000}).toBe(false)
    await expect(promisify(execFile)('kill', ['-0', String(nodes[0].pid)])).rejects.toThrow()
  })
})
