// Appends to one topic and removes records from it, one call at a time.
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import type {Process} from '../calls/definition.ts'
import {largeBytes} from '../large-records.ts'
import type {KeyedRecord, RemovalClient} from './client.ts'
import type {RemovalCall} from './expected-log.ts'
import {readUntilSettled} from './reads.ts'
import type {TopicChecker} from './topic-checker.ts'
import {type Context, highLimits, lowLimits, type Removal, type TopicPlan} from './topics.ts'

const APPEND_EVERY_MS = 50
const RETRY_MS = 100
/** Some faults should find a topic just as a removal has left it. */
const AFTER_REMOVAL_MS = 120
const AUDIT_EVERY_MS = 1_000
/** A topic with more records grows no faster than records are removed. */
const RETAINED_MAX = 100
const PADDING_BYTES_MAX = 3_000
const TOMBSTONE_EVERY = 12
/** This many keys are in use at a time. One key is replaced after every few removals. */
const KEYS = 4
const ROUNDS_PER_KEY = 3
/** A removal by key or offset picks one of the newest records. */
const RECENT_RECORDS = 8

export class TopicWriter {
  readonly #context: Context
  readonly #checker: TopicChecker
  readonly #plan: TopicPlan
  readonly #client: Process<RemovalClient>
  readonly #unsupported = new Set<Removal>()
  #readsReplicas = true
  #readsLimits = true
  #isCompressed = false
  #round = 0
  #values = 0
  #audits = 0
  #auditedAtMs = -Infinity
  /** A call has failed since the last audit, so nodes may have restarted. */
  #wasDisturbed = false

  constructor(context: Context, checker: TopicChecker, plan: TopicPlan) {
    this.#context = context
    this.#checker = checker
    this.#plan = plan
    this.#client = context.process(`writer of ${checker.topic}`)
  }

  async run(): Promise<void> {
    const {random, signal, pause} = this.#context
    const {first = [], removals, isAudited} = this.#plan
    const ordered = [...first, ...removals]
    for (; !signal.aborted; this.#round++) {
      const appends = this.#checker.log.retained.length > RETAINED_MAX ? 1 : 3 + random.below(4)
      await this.#confirmLimits()
      for (let n = 0; n < appends; n++) await this.#append()
      await this.#confirmLimits()
      if (isAudited && !signal.aborted) await this.#audit()
      while (!signal.aborted) {
        const supported = removals.filter(removal => !this.#unsupported.has(removal))
        const removal = ordered.shift() ?? this.#oneOf(supported) ?? 'none'
        const call = await this.#remove(removal)
        if (call) this.#note(call)
        if (!call?.unsupported) break
        this.#unsupported.add(removal)
      }
      await pause(AFTER_REMOVAL_MS)
    }
  }

  /** All attempts have the same key, because the check knows less about the key of an append that may be stored. */
  async #append(): Promise<void> {
    const {random, signal, pause} = this.#context
    const key = `k${Math.floor(this.#round / ROUNDS_PER_KEY) + random.below(KEYS)}`
    while (!signal.aborted) {
      const {result} = this.#note(await this.#client.call('append', this.#record(key)))
      await pause(result === 'ok' ? APPEND_EVERY_MS : RETRY_MS)
      if (result === 'ok') return
    }
  }

  #record(key: string): KeyedRecord {
    const {random} = this.#context
    const value = random.below(TOMBSTONE_EVERY) === 0 ? null : `v${++this.#values}`
    const large = Math.min(largeBytes(this.#values, random) ?? 0, this.#plan.largeBytesMax ?? 0)
    const bytes = value === null ? 0 : large || value.length + random.below(2) * random.below(PADDING_BYTES_MAX)
    return {topic: this.#checker.topic, key, value, bytes, timestamp: Date.now()}
  }

  /** Until all replicas have reported a change, the check permits the earlier limits too. */
  async #confirmLimits(): Promise<void> {
    if (!this.#checker.log.limits.isConfirmed) await this.#readLimits()
  }

  async #readLimits(): Promise<void> {
    const {brokers, process, signal} = this.#context
    const {topic} = this.#checker
    if (!this.#readsLimits || signal.aborted) return
    const calls = await Promise.all(
      brokers().map(node => process(`reader of ${topic}`, {node}).call('readLimits', {topic})),
    )
    for (const call of calls) this.#checker.apply(call)
    this.#readsLimits = !calls.some(call => call.unsupported)
  }

  /** Reads one replica now and then, and all of them after a failure. */
  async #audit(): Promise<void> {
    const context = this.#context
    if (!this.#wasDisturbed && timeoutClock.countedSince(this.#auditedAtMs) < AUDIT_EVERY_MS) return
    const all = context.brokers()
    const nodes = this.#wasDisturbed ? all : [all[this.#audits++ % all.length]]
    const name = `reader of ${this.#checker.topic}`
    for (const node of nodes) {
      if (!this.#readsReplicas || context.signal.aborted) break
      const read = await readUntilSettled(context, this.#checker, context.process(name, {node}), 'readReplica')
      this.#readsReplicas = !read.unsupported
    }
    if (!this.#readsReplicas) await readUntilSettled(context, this.#checker, this.#client, 'read')
    this.#wasDisturbed = false
    this.#auditedAtMs = context.now()
  }

  async #remove(removal: Removal): Promise<RemovalCall | undefined> {
    const {random, pause} = this.#context
    const {topic, log} = this.#checker
    const client = this.#client
    const acknowledged = log.retained.filter(record => record.append)
    const recent = this.#oneOf(acknowledged.slice(-RECENT_RECORDS))
    if (!recent?.append) return undefined
    const {key} = recent.append.request
    const count = 1 + random.below(2)
    switch (removal) {
      case 'none':
        return undefined
      case 'wait for expiry':
        await pause(log.retention?.limits.maxAgeMs ?? 0)
        return undefined
      case 'purge all':
        return client.call('purge', {topic})
      case 'purge to an offset':
        return client.call('purge', {topic, before: (this.#oneOf(acknowledged) ?? recent).offset + 1})
      case 'keep last':
        return client.call('keepLast', {topic, count})
      case 'roll up the topic':
        return client.call('rollup', {...this.#record(key), scope: 'topic'})
      case 'purge a key':
        return client.call('purgeKey', {topic, key, before: random.below(2) === 0 ? recent.offset + 1 : undefined})
      case 'keep last of a key':
        return client.call('keepLast', {topic, key, count})
      case 'roll up a key':
        return client.call('rollup', {...this.#record(key), scope: 'key'})
      case 'delete a record':
        return client.call('deleteRecord', {topic, offset: recent.offset, erase: random.below(2) === 0})
      case 'lower the limits':
        return client.call('configure', {topic, limits: lowLimits(random), isCompressed: this.#isCompressed})
      case 'raise the limits':
        // This read shows how far each replica has applied the low limits.
        await this.#readLimits()
        this.#isCompressed = !this.#isCompressed
        return client.call('configure', {topic, limits: highLimits(), isCompressed: this.#isCompressed})
    }
  }

  #note(call: RemovalCall): RemovalCall {
    this.#checker.apply(call)
    this.#wasDisturbed ||= call.result !== 'ok' && !call.unsupported
    return call
  }

  #oneOf<T>(items: readonly T[]): T | undefined {
    return items.length === 0 ? undefined : items[this.#context.random.below(items.length)]
  }
}
