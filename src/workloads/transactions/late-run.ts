import {fromUtf8} from '../../base/bytes.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import type {LateRequestHistory, ScriptedTransaction} from '../../checks/late-request.ts'
import {endOf} from '../../protocol/client/consumer.ts'
import type {KafkaCluster} from '../../protocol/client/metadata.ts'
import {nameOf} from '../../protocol/client/producer.ts'
import {TopicReader} from '../../protocol/client/topic-reader.ts'
import type {LateCase, Script} from './late-cases.ts'
import {RETRIABLE, type Request, ScriptedProducer, type ScriptedProducerOptions} from './scripted-producer.ts'

export const LATE_PARTITIONS = [0, 1]
const POLL_MS = 100
/** How long markers may take after the coordinator has completed every transaction. */
const MARKERS_MS = 10_000

/** The requests did not arrive in the order that the test case needs, so it shows nothing. */
export class Inconclusive extends Error {}

export interface LateRunOptions extends ScriptedProducerOptions {
  /** The client whose request the proxy holds. */
  heldClient: KafkaCluster
  fault: {triggered(o: {withinMs: number}): Promise<boolean>; undo(): Promise<unknown>}
}

/** Runs one test case with a new transactional id, and records its history. */
export class LateRun implements Script {
  readonly #o: LateRunOptions
  readonly #producer: ScriptedProducer
  readonly #transactions: ScriptedTransaction[] = []
  readonly #log: string[] = []
  /** The partitions of the open transaction. */
  readonly #added = new Set<number>()
  #held: {what: string; value?: string; response: ReturnType<Request>} | undefined
  #late: LateRequestHistory['late'] | undefined

  constructor(options: LateRunOptions) {
    this.#o = options
    this.#producer = new ScriptedProducer(options)
  }

  /** Rejects with `Inconclusive` or `NoResponse`. */
  async run(testCase: LateCase): Promise<LateRequestHistory> {
    await this.#init()
    await testCase.run(this)
    if (!this.#late) throw new Inconclusive('no request was released')
    // Whatever is open after this is unknown to the coordinator, so no timeout will abort it.
    await this.#init()
    const hanging = await this.#unstableAfter(MARKERS_MS)
    const visible = await this.#readCommitted()
    const {protocol} = this.#o
    return {protocol, transactions: this.#transactions, late: this.#late, visible, hanging, log: this.#log}
  }

  async add(partition: number): Promise<void> {
    if (this.#added.has(partition)) return
    const error = await this.#producer.send(this.#producer.addPartition(partition))
    if (error === 0) this.#added.add(partition)
    else this.#record(`add ${this.#o.topic}/${partition}`, error)
  }

  async write(partition: number): Promise<void> {
    await this.add(partition)
    if (!this.#added.has(partition)) return
    const {write, what, request} = this.#nextWrite(partition)
    write.acknowledged = this.#record(what, await this.#producer.send(request))
  }

  async end(how: 'commit' | 'abort'): Promise<void> {
    const commit = how === 'commit'
    const error = await this.#producer.send(this.#producer.end(commit))
    this.#open().end = {commit, acknowledged: this.#record(how, error)}
    this.#added.clear()
    // Brokers write the markers after they respond, and a write that precedes its marker is not late.
    if (!this.#late && (await this.#unstableAfter(this.#o.withinMs)).length > 0)
      throw new Inconclusive(`the ${how} was acknowledged, but its markers were not written`)
  }

  async heldWrite(partition: number): Promise<void> {
    await this.add(partition)
    const {write, what, request} = this.#nextWrite(partition)
    await this.#hold(what, request, write.value)
  }

  async heldEnd(how: 'commit' | 'abort'): Promise<void> {
    await this.#hold(how, this.#producer.end(how === 'commit'))
    await this.end(how)
  }

  async release(): Promise<void> {
    if (!this.#held) throw new Inconclusive('no request is held')
    const {what, value, response} = this.#held
    await this.#o.fault.undo()
    const {errorCode} = await response
    if (RETRIABLE.has(errorCode)) throw new Inconclusive(`the late request got ${nameOf(errorCode)}`)
    const open = this.#transactions.find(({end}) => !end)
    const decides = !open ? [] : value === undefined ? open.writes.map(write => write.value) : [value]
    this.#late = {error: errorCode === 0 ? undefined : nameOf(errorCode), decides}
    this.#record(`${what}, released`, errorCode)
  }

  async #init(): Promise<void> {
    const error = await this.#producer.send(this.#producer.init())
    if (error !== 0) throw new Inconclusive(`InitProducerId: ${nameOf(error)}`)
  }

  #open(): ScriptedTransaction {
    if (this.#transactions.every(({end}) => end)) this.#transactions.push({writes: []})
    return this.#transactions[this.#transactions.length - 1]
  }

  /** Record `2.1` is the first of the second transaction. */
  #nextWrite(partition: number): {write: ScriptedTransaction['writes'][number]; what: string; request: Request} {
    const {topic, transactionalId} = this.#o
    const {writes} = this.#open()
    const write = {value: `${this.#transactions.length}.${writes.length + 1}`, acknowledged: false}
    writes.push(write)
    const request = this.#producer.produce(partition, `${transactionalId} ${write.value}`)
    return {write, what: `write ${write.value} to ${topic}/${partition}`, request}
  }

  /** Until the late request arrives, every other one has to succeed. */
  #record(what: string, error: number): boolean {
    const line = `${what}: ${error === 0 ? 'ok' : nameOf(error)}`
    if (error !== 0 && !this.#late) throw new Inconclusive(line)
    this.#log.push(line)
    return error === 0
  }

  /** The connection stays open only to record the response. The producer does not act on it. */
  async #hold(what: string, request: Request, value?: string): Promise<void> {
    const {fault, heldClient, withinMs} = this.#o
    const response = request(heldClient)
    if (!(await Promise.race([fault.triggered({withinMs}), response.then(() => false)])))
      throw new Inconclusive(`${what}: the request did not reach the proxy`)
    this.#held = {what, value, response}
    this.#log.push(`${what}: held by the proxy`)
  }

  /** Waits until no transaction is open, and returns the partitions in which one still is. */
  async #unstableAfter(withinMs: number): Promise<LateRequestHistory['hanging']> {
    let unstable: LateRequestHistory['hanging'] = []
    const areStable = async (): Promise<boolean> => {
      unstable = []
      for (const partition of LATE_PARTITIONS) {
        const [end, stable] = [await this.#endOf(partition, false), await this.#endOf(partition, true)]
        if (stable < end) unstable.push({partition: `${this.#o.topic}/${partition}`, stable, end})
      }
      return unstable.length === 0
    }
    await timeoutClock.until(areStable, {withinMs, everyMs: POLL_MS})
    return unstable
  }

  async #endOf(partition: number, committed: boolean): Promise<number> {
    const {client, topic, withinMs} = this.#o
    const ask = async (): Promise<number | undefined> => {
      const end = await endOf(client, 'latest', {topic, partition, withinMs}, committed)
      return 'offset' in end ? end.offset : undefined
    }
    const offset = await timeoutClock.until(ask, {withinMs, everyMs: POLL_MS})
    if (offset === undefined) throw new Inconclusive(`${topic}/${partition} has no leader`)
    return offset
  }

  async #readCommitted(): Promise<string[]> {
    const {client, topic, transactionalId, withinMs} = this.#o
    const ends = await Promise.all(LATE_PARTITIONS.map(partition => this.#endOf(partition, true)))
    const values: string[] = []
    let problem: string | undefined
    const reader = new TopicReader(client, {
      topic,
      partitions: LATE_PARTITIONS,
      fromBeginning: true,
      withinMs,
      record: (_, record) => {
        const [id, value] = record.value ? fromUtf8(record.value).split(' ') : []
        if (id === transactionalId) values.push(value)
      },
      oldMessage: async () => 'a message format without transactions',
      unreadable: ({why}) => {
        problem = why
      },
    })
    const isAtEnd = (): boolean => LATE_PARTITIONS.every(p => (reader.reached(p) ?? -1) >= ends[p])
    const reached = timeoutClock.until(isAtEnd, {withinMs, everyMs: POLL_MS}).finally(() => reader.stop())
    const [isRead] = await Promise.all([reached, reader.run()])
    if (isRead && problem === undefined) return values.sort()
    throw new Inconclusive(`${topic} cannot be read: ${problem ?? reader.lastError ?? 'no progress'}`)
  }
}
