import {readdirSync} from 'node:fs'
import {join} from 'node:path'
import {type Admin, type ITopicConfig, Kafka, logLevel} from 'kafkajs'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {clientPorts} from '../../src/base/io/node/client-ports.ts'
import {reassign} from '../../src/protocol/client/admin.ts'
import {KafkaCluster} from '../../src/protocol/client/metadata.ts'
import {Home} from '../helpers/chronik.ts'
import {commandsOf} from '../helpers/cluster-commands.ts'

const LINES = Array.from({length: 50}, (_, n) => `line ${n}\n`).join('')
const SOON = {timeout: 60_000}
const SNAPSHOT_EVERY = 30

const on = (topic: string, replicas: number[]): ITopicConfig => ({topic, replicaAssignment: [{partition: 0, replicas}]})

describe('a partition that is moved to other nodes', {timeout: 240_000}, () => {
  const home = new Home()
  const {rows} = commandsOf(home)
  let kafka: Kafka
  let dir: string
  let brokers: string[]

  async function asAdmin<T>(work: (admin: Admin) => Promise<T>): Promise<T> {
    const admin = kafka.admin()
    try {
      return await work(admin)
    } finally {
      await admin.disconnect()
    }
  }

  const order = (topic: string, replicas: number[]): Promise<void> =>
    asAdmin(a => a.alterPartitionReassignments({topics: [{topic, partitionAssignment: [{partition: 0, replicas}]}]}))

  async function move(topic: string, replicas: number[]): Promise<void> {
    await order(topic, replicas)
    await isOn(topic, replicas)
  }

  async function isOn(topic: string, replicas: number[]): Promise<void> {
    const shown = (): Promise<unknown> =>
      asAdmin(async admin => {
        const [partition] = (await admin.fetchTopicMetadata({topics: [topic]})).topics[0].partitions
        return {replicas: partition.replicas, isLed: replicas.includes(partition.leader)}
      })
    await expect.poll(shown, SOON).toEqual({replicas, isLed: true})
  }

  const write = async (topic: string): Promise<void> =>
    expect(await home.run(['produce', topic], {input: LINES})).toMatchObject({code: 0})
  const read = async (topic: string, lines: number): Promise<string> =>
    (await home.ok('consume', topic, '--from-beginning', '--max', String(lines))).stdout

  beforeAll(async () => {
    const setting = `snapshot.interval.entries=${SNAPSHOT_EVERY}`
    const up = JSON.parse((await home.ok('cluster', 'up', '-n', '5', '--set', setting, '--new-ports', '--json')).stdout)
    dir = up.dir
    brokers = up.bootstrap
    kafka = new Kafka({brokers, logLevel: logLevel.NOTHING, connectionTimeout: 10_000})
    await asAdmin(admin => admin.createTopics({topics: [on('three', [1, 2, 3]), on('one', [1])]}))
    await write('three')
    await write('one')
  }, 120_000)
  afterAll(() => home.remove(), 60_000)

  it('keeps its records, survives a cancelled move and restarts, and can come back', async () => {
    await move('three', [3, 4, 5])
    await move('one', [4])
    await home.ok('kill', '1', '2')
    for (const topic of ['three', 'one']) {
      await write(topic)
      expect(await read(topic, 100)).toBe(LINES + LINES)
    }
    expect(await rows('status -t three')).toMatchObject([{quorum: 2}])
    // It stays where it is when a move to a dead node is cancelled.
    await order('one', [2])
    const [host, port] = brokers[3].split(':')
    const client = new KafkaCluster(clientPorts({}), [{host, port: Number(port)}], 'test')
    try {
      expect(await reassign(client, {topic: 'one', partition: 0, replicas: null}, SOON.timeout)).toBe(0)
    } finally {
      client.close()
    }
    await isOn('one', [4])
    await home.ok('start')
    await home.ok('kill', '--leader', '-t', 'three')
    await isOn('three', [3, 4, 5])
    await home.ok('start')
    // It is still open on a node that it has left and that was restarted, so no vote is forgotten.
    const inMemory = async (): Promise<string> => (await home.run(['hardstate', '1', '-t', 'three'])).stdout
    await expect.poll(inMemory, SOON).toMatch(/ same$/m)
    // A verification accuses nobody for the logs that it has left behind.
    await home.ok('verify', 'recovery', '-c', 'default', '--yes', '--waive', 'power-loss')

    await move('three', [2])
    await write('three')
    expect(await read('three', 150)).toBe(LINES.repeat(3))
  })

  it('is not begun anew by its first node when that gets an empty disk', async () => {
    await asAdmin(admin => admin.createTopics({topics: [on('late', [1]), on('unmoved', [1])]}))
    await write('unmoved')
    await write('late')
    // The new disk gets a snapshot of the metadata in which the partition is still on this node.
    for (let n = 0; n < SNAPSHOT_EVERY; n++)
      await asAdmin(admin => admin.createTopics({topics: [on(`filler-${n}`, [5])], waitForLeaders: false}))
    await move('late', [4])
    await home.ok('cluster', 'replace', '1', '--yes')
    expect(readdirSync(join(dir, 'node1', 'wal'))).not.toContain('late')
    await expect(order('late', [1])).rejects.toThrow()
    for (const topic of ['late', 'unmoved']) expect(await read(topic, 50)).toBe(LINES)
  })
})
