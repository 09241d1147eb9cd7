import {type ChildProcess, spawn} from 'node:child_process'
import {join} from 'node:path'
import {createInterface} from 'node:readline'
import {Kafka, logLevel} from 'kafkajs'
import {afterAll, afterEach, beforeAll, describe, expect, it} from 'vitest'
import {OFFSETS_TOPIC} from '../../src/base/ids.ts'
import {partitionOf} from '../../src/broker/server/kafka/coordinator/shards.ts'
import type {KafkaInstall} from '../../src/engines/kafka/find.ts'
import {projectRoot} from '../helpers/chronik.ts'
import {installedKafka} from '../helpers/installed-kafka.ts'
import {Nodes, until} from '../helpers/nodes.ts'
import {sampled} from '../helpers/sized.ts'

const WITHIN = {withinMs: 120_000}
const kafka = installedKafka()
const UNLESS = kafka ? '' : ' (skipped: no Java, or no Kafka)'

/** A Java program with members of one group, and the topic of that name with four partitions, which they read. */
class JavaMembers {
  readonly #name: string
  readonly #client: Kafka
  readonly #program: ChildProcess
  readonly #ended: Promise<number | null>
  readonly #lines: string[] = []
  readonly #sent: string[] = []

  constructor(nodes: Nodes, name: string) {
    const retry = {initialRetryTime: 30, maxRetryTime: 500, retries: 60}
    this.#name = name
    this.#client = new Kafka({brokers: nodes.bootstrap, logLevel: logLevel.NOTHING, retry})
    const {java, jars} = kafka as KafkaInstall
    const classes = ['-Xmx256m', '-cp', join(jars, '*'), join(projectRoot, 'test/app/programs/Members.java')]
    const program = spawn(java, [...classes, nodes.bootstrap.join(), name], {stdio: ['pipe', 'pipe', 'ignore']})
    createInterface(program.stdout).on('line', line => this.#lines.push(line))
    this.#program = program
    this.#ended = new Promise(resolve => program.on('exit', resolve))
  }

  async createTopic(): Promise<void> {
    const admin = this.#client.admin()
    await admin.connect()
    await admin.createTopics({topics: [{topic: this.#name, numPartitions: 4}], waitForLeaders: true})
    await admin.disconnect()
  }

  order(...lines: string[]): void {
    for (const line of lines) this.#program.stdin?.write(`${line}\n`)
  }

  said(word: string): string[] {
    return this.#lines.filter(line => line.split(' ').includes(word))
  }

  /** Until each of these members has said last that it has two partitions. */
  async halvesFor(...members: string[]): Promise<void> {
    const halves = async () => members.every(name => this.said(name).at(-1) === `${name} has 2`)
    await until(halves, {what: `a half for each of ${members}`, ...WITHIN})
  }

  /** Writes a record to each partition, and waits until all that were ever written have been read. */
  async sendAndSeeRead(): Promise<void> {
    const producer = this.#client.producer()
    await producer.connect()
    const messages = [0, 1, 2, 3].map(partition => ({partition, value: `${this.#sent.length + partition}`}))
    await producer.send({topic: this.#name, messages})
    await producer.disconnect()
    this.#sent.push(...messages.map(m => m.value))
    const allRead = async () => this.#sent.every(value => this.#lines.includes(`read ${value}`))
    await until(allRead, {what: `${this.#sent} are read`, ...WITHIN})
  }

  /** Asks until the group is described so. */
  async describedAs(words: string): Promise<void> {
    const isSo = async (): Promise<boolean> => {
      const before = this.said('group').length
      this.order('describe')
      return (await until(async () => this.said('group')[before], {what: 'a description', ...WITHIN})) === words
    }
    await until(isSo, {what: words, everyMs: 100, ...WITHIN})
  }

  /** Its exit code. */
  end(): Promise<number | null> {
    this.#program.stdin?.end()
    return this.#ended
  }

  kill(): void {
    if (this.#program.exitCode === null) this.#program.kill('SIGKILL')
  }
}

describe('the consumer group protocol', {timeout: 400_000}, () => {
  let nodes: Nodes
  let group: JavaMembers | undefined

  beforeAll(async () => {
    nodes = await Nodes.create()
    await nodes.startAll()
    await nodes.leader()
  }, 120_000)

  afterEach(() => group?.kill())
  afterAll(() => nodes.remove())

  const coordinatorOf = (name: string): Promise<number> => nodes.leader(`${OFFSETS_TOPIC}/${partitionOf(name)}`)

  it.skipIf(!kafka)(`Java: members keep their partitions though all nodes die${UNLESS}`, async () => {
    group = new JavaMembers(nodes, 'orders')
    await group.createTopic()
    group.order('start a consumer', 'start b consumer')
    await group.halvesFor('a', 'b')
    await group.sendAndSeeRead()
    const before = group.said('has')

    const coordinator = await coordinatorOf('orders')
    await nodes.end(coordinator, 'SIGKILL')
    await group.sendAndSeeRead()
    await nodes.start(coordinator)
    await Promise.all([1, 2, 3].map(node => nodes.end(node, 'SIGKILL')))
    await nodes.startAll()
    await group.sendAndSeeRead()

    await group.describedAs('group Consumer Stable 2')
    expect(group.said('has')).toEqual(before)
    expect(group.said('read')).toHaveLength(12)
    expect(await group.end()).toBe(0)
  })

  for (const classic of sampled(['eager', 'cooperative']))
    it.skipIf(!kafka)(`Java: a group of ${classic} members changes its protocol, and back${UNLESS}`, async () => {
      group = new JavaMembers(nodes, classic)
      await group.createTopic()
      group.order(`start a ${classic}`, `start b ${classic}`)
      await group.halvesFor('a', 'b')
      await group.sendAndSeeRead()

      group.order('stop b', 'start c consumer')
      await group.halvesFor('c', 'a')
      await group.describedAs('group Consumer Stable 2')
      await group.sendAndSeeRead()
      const coordinator = await coordinatorOf(classic)
      await nodes.end(coordinator, 'SIGKILL')
      await group.sendAndSeeRead()
      await nodes.start(coordinator)

      group.order('stop c', `start d ${classic}`)
      await group.describedAs('group Classic Stable 2')
      await group.halvesFor('d', 'a')
      await group.sendAndSeeRead()
      expect(await group.end()).toBe(0)
    })
})
