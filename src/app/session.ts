import type {ChronikError} from '../base/errors.ts'
import {nodeClock} from '../base/io/node/clock.ts'
import {nodeNetwork} from '../base/io/node/network.ts'
import {count} from '../base/plural.ts'
import {KafkaCluster} from '../protocol/client/metadata.ts'
import type {Codecs} from '../protocol/kafka/codecs.ts'
import {createTopics, expire, removeMembers, wipe} from './admin.ts'
import {type AppEvidence, type AppFault, DONE_ROWS, emptyAppEvidence} from './checks/evidence.ts'
import {isInternal} from './checks/topics.ts'
import type {AppFunctions} from './config.ts'
import {Inputs} from './inputs.ts'
import {Outputs} from './outputs.ts'
import {Progress} from './progress.ts'
import type {Brokers} from './proxy.ts'
import {Query} from './query.ts'
import {Readers} from './readers.ts'
import {feedSender, topicSender} from './senders.ts'
import type {Serde} from './serde/serde.ts'
import {Service} from './service.ts'
import {type AppSpec, cannotTest, PARTITIONS} from './spec.ts'
import {exitHint} from './start-hints.ts'
import type {Templates} from './templates.ts'
import {TrafficObserver} from './traffic-observer.ts'
import {Waits} from './waits.ts'

/** Longer than the default `transaction.timeout.ms`: a killed instance may leave a transaction open. */
const READ_TO_END_MS = 120_000
const IDLE_SHOWN_MS = 5_000

export interface SessionOptions {
  spec: AppSpec
  functions: AppFunctions
  templates: Templates
  serde: Serde
  codecs: Codecs
  runDir: string
  brokers: Brokers
  freePort(): Promise<number>
  partitionOf(key: Uint8Array): number
  onWaiting(text: string): void
}

/** One execution of the service, from empty topics and empty state directories. */
export class Session {
  readonly spec: AppSpec
  readonly seen: AppEvidence
  readonly progress: Progress
  readonly observer: TrafficObserver
  readonly service: Service
  readonly inputs: Inputs
  readonly outputs: Outputs
  readonly waits: Waits
  readonly done: Query | undefined
  readonly sent: Query | undefined
  readonly #brokers: Brokers
  readonly #readers: Readers
  readonly #admin: KafkaCluster
  readonly #clients: KafkaCluster[] = []
  /** Aborted when the session ends, or with the error of something that runs in the background. */
  readonly #running = new AbortController()

  /** `prefix` starts the names of its logs. */
  constructor(o: SessionOptions, prefix: string) {
    const {spec} = o
    const {signal} = this.#running
    const now = (): number => performance.now()
    const onError = (error: unknown): void => this.#running.abort(error)
    const source = spec.inputs.length > 0 ? 'topics' : spec.kinds.length > 0 ? 'feed' : 'none'
    const outputTopics = spec.done === undefined ? spec.outputs : [...spec.outputs, DONE_ROWS]
    this.spec = spec
    this.#brokers = o.brokers
    this.#admin = this.#connect()
    this.seen = emptyAppEvidence({source, inputTopics: spec.inputs, outputTopics, beganAtMs: now()})
    const progress = new Progress(this.seen, now)
    const outputs = new Outputs({...o, progress, now})
    const observer = new TrafficObserver({...o, progress, now, identify: (...record) => outputs.identify(...record)})
    const service = new Service({
      ...o,
      prefix,
      observer,
      lives: this.seen.lives,
      onExit: n => void this.expel(n).catch(onError),
    })
    const sender = source === 'feed' ? feedSender({...o, service, signal}) : topicSender(this.#connect(), spec.outageMs)
    this.progress = progress
    this.outputs = outputs
    this.observer = observer
    this.service = service
    this.inputs = new Inputs({...o, sender, progress, rate: spec.rate, now, onError})
    this.#readers = new Readers(() => this.#connect(), outputs, onError)
    this.waits = new Waits({
      standsMs: spec.standsMs,
      onPoll: () => this.#poll(),
      isStalled: () => this.isStalled,
      status: () => this.#status(),
      onWaiting: o.onWaiting,
    })
    const query = {spec, service, signal}
    if (spec.done !== undefined)
      this.done = new Query({...query, flag: '--done', command: spec.done, onRows: rows => outputs.rows(rows)})
    if (spec.sent !== undefined) this.sent = new Query({...query, flag: '--sent', command: spec.sent})
  }

  /** Creates the topics and starts every instance. */
  async start(): Promise<void> {
    const {inputs, outputs, instances} = this.spec
    for (const {id, name} of await createTopics(this.#admin, [...inputs, ...outputs])) this.observer.nameTopic(id, name)
    for (const topic of outputs) for (const partition of PARTITIONS) this.#readers.follow({topic, partition})
    for (let instance = 1; instance <= instances; instance++) await this.service.start(instance)
  }

  /** Topics that the service writes, and that the user did not name as outputs. An input topic must carry ids. */
  get discovered(): string[] {
    const {written, topicsWithIds} = this.progress
    const named = [...this.spec.outputs, ...this.spec.ignoredTopics]
    return [...new Set([...written.values()].map(w => w.topic))]
      .filter(topic => !named.includes(topic) && !isInternal(topic))
      .filter(topic => topicsWithIds.has(topic) || !this.spec.inputs.includes(topic))
  }

  get isStalled(): boolean {
    return this.service.instances.length === 0 || this.progress.hasStalledFor(this.spec.standsMs)
  }

  /** Reads every output to its current end, so that nothing counts as missing because it was not read yet. */
  async readToEnd(): Promise<void> {
    let isRead: (() => boolean) | undefined
    const reached = await this.waits.until(
      'the end of the output topics',
      async () => {
        isRead ??= await this.#readers.mark()
        return isRead?.() ?? false
      },
      READ_TO_END_MS + this.spec.standsMs,
    )
    if (!reached) throw cannotTest('an output cannot be read to its end: it has no leader, or a transaction stays open')
    await this.done?.read()
    this.#running.signal.throwIfAborted()
  }

  recordFault(text: string, more: Omit<AppFault, 'text' | 'atMs'> = {}): void {
    this.seen.faults.push({text, atMs: performance.now(), ...more})
  }

  expel(instance: number): Promise<void> {
    return removeMembers(this.#admin, this.observer.clients.get(instance)?.members.takeAll() ?? [])
  }

  /** Deletes the records and committed offsets of these topics, while no instance runs. Returns what failed. */
  expire(topics: readonly string[]): Promise<string | undefined> {
    return expire(this.#admin, topics, new Set(this.seen.commits.map(c => c.group)))
  }

  /** An error for a service that gets no verdict, with its exit or the end of its log. */
  untestable(why: string): ChronikError {
    const {instance = 1, alone} = this.seen.lives.find(incarnation => incarnation.alone) ?? {}
    const lines = (alone?.lastLines ?? this.service.lastLines()).join(' | ')
    const log = lines && `Log: ${this.service.values.get(instance)?.log}`
    const hint = alone && exitHint(this.spec, lines, this.observer.clients.get(instance)?.isConnected === true)
    const reason = alone
      ? `instance ${instance} ended with ${alone.how}: ${lines || 'it logged nothing'}`
      : `${why}. ${lines ? `It logged: ${lines}` : 'It logged nothing.'}`
    return cannotTest([reason.replace(/\.$/, ''), hint, log].filter(Boolean).join('. '))
  }

  /** `wipes`: also deletes its topics and groups, for the session that follows. */
  async end({wipes = false} = {}): Promise<void> {
    this.#running.abort(cannotTest('the run has ended'))
    this.inputs.cancel()
    this.#readers.stop()
    try {
      await this.service.end()
      if (!wipes) return
      for (const instance of this.observer.clients.keys()) await this.expel(instance)
      await wipe(this.#admin, new Set([...this.seen.assignments, ...this.seen.commits].map(one => one.group)))
    } finally {
      for (const client of this.#clients) client.close()
    }
  }

  #poll(): void {
    this.#running.signal.throwIfAborted()
    const {flooded} = this.progress
    if (flooded !== undefined) throw cannotTest(`it writes records for the same input to ${flooded} without end`)
    this.#followWritten()
  }

  #status(): string {
    const {open, stalledMs} = this.progress
    const pending = open.length > 0 ? [`${count(open.length, 'input')} pending`] : []
    const idle = stalledMs >= IDLE_SHOWN_MS ? [`idle for ${Math.round(stalledMs / 1_000)} s`] : []
    return [...pending, ...idle].join(', ')
  }

  #followWritten(): void {
    const topics = [...this.spec.outputs, ...(this.seen.source === 'none' ? [] : this.discovered)]
    for (const written of this.progress.written.values())
      if (topics.includes(written.topic)) this.#readers.follow(written)
  }

  #connect(): KafkaCluster {
    const {nodes, addressOf} = this.#brokers
    const client = new KafkaCluster({clock: nodeClock, network: nodeNetwork}, nodes.map(addressOf), 'chronik-verify')
    this.#clients.push(client)
    return client
  }
}
