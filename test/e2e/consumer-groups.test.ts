import {type ChildProcess, spawn} from 'node:child_process'
import {join} from 'node:path'
import {Kafka, logLevel} from 'kafkajs'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {OFFSETS_TOPIC} from '../../src/base/ids.ts'
import {partitionOf} from '../../src/broker/kafka/coordinator/shards.ts'
import type {KafkaInstall} from '../../src/engines/kafka/find.ts'
import {projectRoot} from '../helpers/chronik.ts'
import {installedKafka} from '../helpers/installed-kafka.ts'
import {Nodes, until} from '../helpers/nodes.ts'

const WITHIN = {withinMs: 120_000}
const kafka = installedKafka()

describe('the consumer group protocol', {timeout: 400_000}, () => {
  let nodes: Nodes
  let program: ChildProcess | undefined

  beforeAll(async () => {
    nodes = await Nodes.create()
    await nodes.startAll()
    await nodes.leader()
  }, 120_000)

  afterAll(async () => {
    if (program && program.exitCode === null) program.kill('SIGKILL')
    await nodes.remove()
  })

  it.skipIf(!kafka)(
    `Java: members keep their partitions though all nodes die${kafka ? '' : ' (skipped: no Java, or no Kafka)'}`,
    async () => {
      const retry = {initialRetryTime: 30, maxRetryTime: 500, retries: 60}
      const own = new Kafka({brokers: nodes.bootstrap, logLevel: logLevel.NOTHING, retry})
      const admin = own.admin()
      await admin.connect()
      await admin.createTopics({topics: [{topic: 'orders', numPartitions: 4}], waitForLeaders: true})
      await admin.disconnect()
      const sent: string[] = []
      const send = async (): Promise<void> => {
        const producer = own.producer()
        await producer.connect()
        const messages = [0, 1, 2, 3].map(partition => ({partition, value: `${sent.length + partition}`}))
        await producer.send({topic: 'orders', messages})
        await producer.disconnect()
        sent.push(...messages.map(m => m.value))
      }

      const {java, jars} = kafka as KafkaInstall
      const classes = ['-Xmx256m', '-cp', join(jars, '*'), join(projectRoot, 'test/e2e/programs/Members.java')]
      program = spawn(java, [...classes, nodes.bootstrap.join()], {stdio: ['pipe', 'pipe', 'ignore']})
      const lines: string[] = []
      let rest = ''
      program.stdout?.setEncoding('utf8').on('data', (text: string) => {
        const parts = (rest + text).split('\n')
        rest = parts.pop() ?? ''
        lines.push(...parts)
      })
      const ended = new Promise(resolve => program?.on('exit', resolve))
      const given = () => lines.filter(line => line.includes('has'))
      const allRead = () =>
        until(async () => sent.every(value => lines.includes(`read ${value}`)), {
          what: `${sent} in ${lines}`,
          ...WITHIN,
        })

      const halves = async () => ['a has 2', 'b has 2'].every(half => given().includes(half))
      await until(halves, {what: 'a half for each', ...WITHIN})
      await send()
      await allRead()
      const before = given()

      const coordinator = await nodes.leader(`${OFFSETS_TOPIC}/${partitionOf('members')}`)
      await nodes.end(coordinator, 'SIGKILL')
      await send()
      await allRead()
      await nodes.start(coordinator)
      await Promise.all([1, 2, 3].map(node => nodes.end(node, 'SIGKILL')))
      await nodes.startAll()
      await send()
      await allRead()

      program.stdin?.write('describe\n')
      const described = async () => lines.find(line => line.startsWith('group'))
      expect(await until(described, {what: 'the description', ...WITHIN})).toBe('group Consumer Stable 2')
      expect(given()).toEqual(before)
      expect(lines.filter(line => line.startsWith('read'))).toHaveLength(sent.length)
      program.stdin?.end()
      expect(await ended).toBe(0)
    },
  )
})
