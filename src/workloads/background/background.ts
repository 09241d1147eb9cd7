import type {NodeId, Offset} from '../../base/ids.ts'
import {type Access, clientPorts} from '../../base/io/node/client-ports.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import type {Address} from '../../base/io/ports.ts'
import {SeededRandom} from '../../base/random.ts'
import type {CheckName} from '../../checks/definitions/index.ts'
import {KafkaCluster} from '../../protocol/client/metadata.ts'
import {after} from '../after.ts'
import type {KafkaDriver} from '../clients/kafka-driver.ts'
import {connectWithRetry} from '../connect-with-retry.ts'
import {type DrainContext, drain} from '../drain.ts'
import {RecordingClient} from '../recording-client.ts'
import type {Unsupported, WorkloadFeature} from '../support.ts'
import {untilAborted, type Workload} from '../workload.ts'
import {Member} from './member.ts'
import {OPERATION_TYPES, type OperationType} from './operation-types.ts'
import {TopicOwner} from './topic-owner.ts'
import {Trimmer} from './trimmer.ts'
import {REQUEST_MS, type TopicAdmin, type Worker, type WorkerContext} from './worker.ts'
import {Writer} from './writer.ts'

/** Ticks per failover timeout: a tick is 200 ms with the embedded broker. */
const TICKS = 25
const RETRY_MS = 20
/** Small, so that deletions remove files. Apache Kafka takes no less than 1 MiB. */
const SEGMENT_BYTES = {small: 64 * 1_024, usual: 1_024 * 1_024}

export interface BackgroundContext extends DrainContext<KafkaDriver> {
  unsupported: Unsupported
  topics: TopicAdmin
  /** Queries every node for its topics, and stores the responses as evidence. */
  askTopics(): Promise<void>
  access: Access
  hasSmallSegments: boolean
  /** The client addresses of the current nodes. */
  addresses(): readonly Address[]
  tag: string
  seed: number
  replicas: number
  failoverTimeoutMs: number
}

/** The operations that the background workload issues on a broker. Topics are created only if they can be deleted. */
export function operationTypesOf(unsupported: Unsupported): OperationType[] {
  const needs: Partial<Record<OperationType, WorkloadFeature[]>> = {
    'log-start': ['delete-records'],
    offset: ['groups'],
    topic: ['delete-topics'],
    partition: ['delete-topics', 'create-partitions'],
    deletion: ['delete-topics'],
  }
  return unsupported.background ? [] : OPERATION_TYPES.filter(type => !needs[type]?.some(need => unsupported[need]))
}

/** Concurrent workers that issue the group and admin operations and large batches that the basic workload lacks. */
export class BackgroundWorkload implements Workload {
  readonly checks: CheckName[] = []
  readonly #context: BackgroundContext
  readonly #topic: string
  readonly #over = new AbortController()
  readonly #clients: KafkaCluster[] = []
  readonly #trimmer: Trimmer
  readonly #workers: Worker[]
  #awaited: {type: OperationType; reached(by: NodeId): Promise<unknown>} | undefined

  constructor(context: BackgroundContext) {
    this.#context = context
    this.#topic = `crowd-${context.tag}`
    this.#trimmer = new Trimmer(this.#contextOf('trimmer'))
    const position = (): Offset => this.#trimmer.position
    this.#workers = [new Writer(this.#contextOf('writer'), context.failoverTimeoutMs), this.#trimmer]
    const types = operationTypesOf(context.unsupported)
    if (types.includes('offset')) {
      this.checks.push('group-offsets-kept')
      for (const n of 'ab')
        this.#workers.push(new Member(this.#contextOf(`member-${n}`), `crowd-member-${n}`, position))
    }
    if (types.includes('topic')) {
      this.checks.push('topics-as-requested')
      for (const n of 'ab')
        this.#workers.push(new TopicOwner(this.#contextOf(`owner-${n}`), `${this.#topic}-${n}`, context.topics))
    }
  }

  async setup(): Promise<void> {
    const {clients, hasSmallSegments, replicas} = this.#context
    const configs = {'segment.bytes': String(hasSmallSegments ? SEGMENT_BYTES.small : SEGMENT_BYTES.usual)}
    await connectWithRetry(() =>
      clients.createTopic(this.#topic, 1, replicas, configs).catch((error: {errors?: Array<{type?: string}>}) => {
        // A broker may not support the segment size config.
        if (hasSmallSegments || error.errors?.[0]?.type !== 'INVALID_CONFIG') throw error
        return clients.createTopic(this.#topic, 1, replicas)
      }),
    )
  }

  async run(stop: AbortSignal): Promise<void> {
    void untilAborted(stop).then(() => this.#over.abort())
    await Promise.all(this.#workers.map(worker => worker.run()))
  }

  /** Implements `load.after`. */
  async after(type: OperationType, run: (by: NodeId) => Promise<unknown>, withinMs: number): Promise<boolean> {
    let running: Promise<unknown> | undefined
    this.#awaited = {
      type,
      reached: by => {
        this.#awaited = undefined
        running = (async () => run(by))()
        return running.catch(() => undefined)
      },
    }
    await timeoutClock.until(async () => (running || this.#context.signal.aborted ? true : undefined), {
      withinMs,
      everyMs: RETRY_MS,
    })
    this.#awaited = undefined
    await running
    return running !== undefined
  }

  async finalRead(withinMs: number): Promise<void> {
    const read = (worker: Worker): Promise<unknown> =>
      timeoutClock.until(() => worker.read?.() ?? true, {withinMs, everyMs: RETRY_MS})
    // A deletion without a response may still take effect, so the read starts after it.
    const place = {topic: this.#topic, partition: 0, from: this.#trimmer.deletedTo}
    await Promise.all([
      ...this.#workers.map(read),
      drain(this.#context, place, {withinMs}),
      this.checks.includes('topics-as-requested') && this.#context.askTopics(),
    ])
  }

  close(): void {
    this.#over.abort()
    for (const client of this.#clients) client.close()
  }

  #contextOf(name: string): WorkerContext {
    const {access, addresses, history, failoverTimeoutMs, seed, unsupported} = this.#context
    const {signal} = this.#over
    const random = new SeededRandom(`${seed} crowd ${name}`)
    const client = new KafkaCluster(clientPorts(access), addresses, `chronik-verify-crowd-${name}`)
    this.#clients.push(client)
    // A broker may restart much faster than its failover timeout, so a whole suite can end within the first pause.
    let skipsPause = true
    return {
      client: new RecordingClient(client, history, REQUEST_MS),
      unsupported,
      random,
      log: {topic: this.#topic, partition: 0},
      rest: async ticks => {
        const share = (50 + random.below(100)) / 100
        if (!skipsPause) await after((share * ticks * failoverTimeoutMs) / TICKS, signal)
        skipsPause = false
        return !signal.aborted
      },
      hasEnded: () => signal.aborted,
      acknowledged: async (type, by) => {
        if (by !== undefined && this.#awaited?.type === type) await this.#awaited.reached(by)
      },
    }
  }
}
