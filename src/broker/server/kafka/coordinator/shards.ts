import {messageOf} from '../../../../base/errors.ts'
import type {Term} from '../../../../base/ids.ts'
import {pause} from '../../../../base/io/pause.ts'
import {sharedCall} from '../../../../base/shared-call.ts'
import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import {readBatchHeader} from '../../../../protocol/kafka/record-batch.ts'
import type {AppendOptions, Backend, BrokerView, Partition} from '../../backend.ts'
import type {CoordinatorRules} from './rules.ts'

const PARTITIONS = 3
const READ_BYTES = 1024 * 1024
/** How soon a failed read is repeated. */
const LOAD_RETRY_MS = 200
/** Errors that are passed on to the client. All others mean that the coordinator could not write. */
const CLIENT_ERRORS: ReadonlySet<number> = new Set([
  KafkaError.INVALID_PRODUCER_EPOCH,
  KafkaError.INVALID_TXN_STATE,
  KafkaError.TRANSACTION_COORDINATOR_FENCED,
  KafkaError.MESSAGE_TOO_LARGE,
])

/** What a coordinator keeps of one partition of its topic while this node leads it. */
export interface Shard {
  /** Resets the state to the compacted values, which may no longer be in the log. */
  restore(values: ReturnType<Partition['compacted']>['values']): void
  take(batch: Uint8Array): void
  /** The log is fully loaded, and requests may follow. `undecided`: the records of open transactions. */
  loaded(undecided: ReturnType<Partition['compacted']>['undecided']): void
  drop(): void
}

interface Held<S> {
  shard: S
  loaded: boolean
}

/**
 * A coordinator's topic. Each group or transactional id is coordinated by the leader of its partition. A node loads a
 * shard from the log when it becomes its leader, and drops it when it steps down.
 */
export class Shards<S extends Shard> {
  readonly #backend: Backend
  readonly #topic: string
  readonly #make: (partition: number, epoch: Term) => S
  readonly #rules: CoordinatorRules
  readonly #held = new Map<number, Held<S>>()
  readonly #createTopic = sharedCall(async () => {
    await this.#backend.createTopic({name: this.#topic, partitions: PARTITIONS, replicationFactor: -1, configs: {}})
    await this.#backend.metadata.led(this.#topic)
  })

  constructor(backend: Backend, topic: string, make: (partition: number, epoch: Term) => S, rules: CoordinatorRules) {
    this.#backend = backend
    this.#topic = topic
    this.#make = make
    this.#rules = rules
    backend.onLeadership((name, partition, leads, epoch) => {
      if (name !== topic) return
      const held = this.#held.get(partition)
      this.#held.delete(partition)
      held?.shard.drop()
      if (leads) void this.#load(partition, epoch)
    })
  }

  /** Retries until this leadership ends, because no other node would load this shard. */
  async #load(partition: number, epoch: Term): Promise<void> {
    const held: Held<S> = {shard: this.#make(partition, epoch), loaded: false}
    this.#held.set(partition, held)
    const {clock, log} = this.#backend.io
    let logged = ''
    while (this.#held.get(partition) === held) {
      try {
        if ((await this.#replayLog(held, partition)) === 'given up') return
        if (held.loaded) return
      } catch (error) {
        // It stays unavailable until the whole log is read, or missing state would be reported as nonexistent.
        const why = messageOf(error)
        if (why !== logged) log('ERROR', `${this.#topic}/${partition} cannot be loaded: ${why}; it is tried again`)
        logged = why
      }
      await pause(clock, LOAD_RETRY_MS)
    }
  }

  /** Reads from the beginning to the high watermark. */
  async #replayLog(held: Held<S>, partition: number): Promise<'given up' | undefined> {
    let offset = this.#restore(held, partition)
    for (;;) {
      const log = this.#backend.partition(this.#topic, partition)
      if (!log || this.#held.get(partition) !== held) return undefined
      if (offset >= log.highWatermark) {
        held.loaded = true
        held.shard.loaded(log.compacted().undecided)
        return undefined
      }
      const read = await this.#rules.loads(log, offset, READ_BYTES)
      if (!read) return 'given up'
      // The log was compacted meanwhile, but the newest value of each removed key is kept.
      if ('error' in read && read.error === KafkaError.OFFSET_OUT_OF_RANGE) {
        offset = this.#restore(held, partition)
        continue
      }
      if ('error' in read) throw new Error(read.message ?? `error ${read.error} at offset ${offset}`)
      if (read.batches.length === 0) throw new Error(`no batch at offset ${offset}`)
      for (const batch of read.batches) {
        held.shard.take(batch)
        const {baseOffset, lastOffsetDelta} = readBatchHeader(batch)
        offset = baseOffset + lastOffsetDelta + 1
      }
    }
  }

  /** Returns the offset from which the log must be read; newer records replace the values that are restored. */
  #restore({shard}: Held<S>, partition: number): number {
    const log = this.#backend.partition(this.#topic, partition)
    shard.restore(log?.compacted().values ?? [])
    return log?.logStartOffset ?? 0
  }

  /** The broker that coordinates `name`. The first call creates the topic. */
  async find(name: string): Promise<{error: number; message?: string; broker?: BrokerView}> {
    const {metadata} = this.#backend
    if (!metadata.topic(this.#topic)) await this.#createTopic()
    const broker = this.broker(name)
    return broker && metadata.alive().has(broker.node)
      ? {error: 0, broker}
      : {error: KafkaError.COORDINATOR_NOT_AVAILABLE, message: 'the coordinator has no leader yet'}
  }

  broker(name: string): BrokerView | undefined {
    const {metadata} = this.#backend
    const leader = metadata.topic(this.#topic)?.partitions[partitionOf(name)]?.leader
    return metadata.brokers().find(b => b.node === leader)
  }

  /** The shard, if this node coordinates it; otherwise the error that redirects the client. */
  at(partition: number): S | number {
    const held = this.#held.get(partition)
    if (!held) return KafkaError.NOT_COORDINATOR
    return held.loaded ? held.shard : KafkaError.COORDINATOR_LOAD_IN_PROGRESS
  }

  /** Like `at`, but first confirms leadership, because a partitioned node may have stale state. */
  async current(partition: number): Promise<S | number> {
    const leads = await this.#backend.partition(this.#topic, partition)?.leadsStill()
    return leads ? this.at(partition) : KafkaError.NOT_COORDINATOR
  }

  /**
   * Resolves to true when everything that was committed before the call is applied here; to false when this node cannot
   * know that.
   */
  async readable(partition: number): Promise<boolean> {
    return (await this.#backend.partition(this.#topic, partition)?.readable()) ?? false
  }

  /**
   * Every shard of this node, after a check that no other node leads its partition. COORDINATOR_LOAD_IN_PROGRESS while
   * one is being read, as in Kafka.
   */
  async all(): Promise<S[] | number> {
    const found: S[] = []
    for (const [partition, held] of [...this.#held]) {
      // Another node coordinates it now, and will list it.
      if (!(await this.readable(partition)) || this.#held.get(partition) !== held) continue
      if (!held.loaded) return KafkaError.COORDINATOR_LOAD_IN_PROGRESS
      found.push(held.shard)
    }
    return found
  }

  /** Resolves to 0 when the batch is committed, otherwise to the error for a client. */
  async append(partition: number, batch: Uint8Array, options: AppendOptions = {}): Promise<number> {
    const log = this.#backend.partition(this.#topic, partition)
    if (!log) return KafkaError.NOT_COORDINATOR
    const done = await log.append(batch, -1, {...options, internal: true})
    if (!('error' in done)) return 0
    if (CLIENT_ERRORS.has(done.error)) return done.error
    return done.error === KafkaError.NOT_LEADER_OR_FOLLOWER
      ? KafkaError.NOT_COORDINATOR
      : KafkaError.COORDINATOR_NOT_AVAILABLE
  }
}

/** The partition for this name: Kafka's Utils.abs(name.hashCode()) % partitions. */
export function partitionOf(name: string): number {
  let hash = 0
  for (let i = 0; i < name.length; i++) hash = (Math.imul(31, hash) + name.charCodeAt(i)) | 0
  return (hash & 0x7fffffff) % PARTITIONS
}
