import type {NodeId} from '../../base/ids.ts'
import type {Process, WorkloadContext} from '../calls/definition.ts'
import type {AdministrationClient, TopicDescription, TopicSettings} from './client.ts'
import {allAgree, type Change, CONSUMERS, changesByTopic, expectedAfter, problemOf} from './model.ts'

type Context = WorkloadContext<AdministrationClient>
export type Operation = Exclude<Change['f'], 'create'>

/** How an owner treats its topic. It creates the topic whenever that does not exist. */
export interface Profile {
  name: string
  /** Its first operations, which follow each other without a pause. */
  first: readonly Operation[]
  /** It draws the later ones from these. */
  later: readonly Operation[]
  /** The consumers that the later operations change. */
  consumers: readonly string[]
}

/** A creation or deletion with an unknown outcome leaves little to check, so the owner then uses its next name. */
const NAMES_MAX = 3
/** The longest pause is a tenth of the failover timeout, and at most this. */
const PAUSE_MS_MAX = 800
const POLL_MS = {first: 20, max: 500}
/** Longer than any clock fault. */
const RETENTION_MS = 100 * 86_400_000
const MIB = 1_024 * 1_024

/**
 * Changes one topic at a time. Before each change it waits until every node that responds shows the previous one, so a
 * later change never hides a lost one, while changes do continue in a node's absence.
 */
export class Owner {
  readonly #context: Context
  readonly #profile: Profile
  readonly #changes: Map<string, Change[]>

  constructor(context: Context, profile: Profile) {
    this.#context = context
    this.#profile = profile
    this.#changes = changesByTopic(context.calls)
  }

  async run(): Promise<void> {
    const {failoverTimeoutMs, random, signal} = this.#context
    const {first, later, consumers} = this.#profile
    const script = this.#changesOf(this.#topic()).length === 0 ? [...first] : []
    while (!signal.aborted) {
      const topic = this.#topic()
      this.#context.mayDelete(topic)
      const agreed = await this.#agreedState(topic)
      if (!agreed) return
      const process = this.#process(this.#pick(agreed.nodes))
      const isScripted = script.length > 0
      const change = agreed.state
        ? this.#change(
            process,
            topic,
            agreed.state,
            script.shift() ?? this.#pick(later),
            isScripted ? CONSUMERS : consumers,
          )
        : process.call('create', {topic, replicas: this.#context.replicas, settings: this.#settings(topic)})
      const call = await change
      this.#changes.set(topic, [...this.#changesOf(topic), call])
      // A deleted topic is often created again at once.
      const isQuick = call.result === 'ok' && (isScripted || (call.f === 'delete' && random.below(2) === 0))
      if (!isQuick) await this.#context.pause(random.below(Math.min(PAUSE_MS_MAX, Math.ceil(failoverTimeoutMs / 10))))
    }
  }

  #change(
    process: Process<AdministrationClient>,
    topic: string,
    state: TopicDescription,
    operation: Operation,
    consumers: readonly string[],
  ): Promise<Change> {
    const serial = this.#changesOf(topic).length
    if (operation === 'delete') return process.call('delete', {topic})
    if (operation === 'append') return process.call('append', {topic, value: `r${serial}`})
    if (operation === 'configure') return process.call('configure', {topic, settings: this.#settings(topic)})
    const existing = consumers.filter(name => name in state.consumers)
    if (operation === 'deleteConsumer' && existing.length > 0)
      return process.call('deleteConsumer', {topic, consumer: this.#pick(existing)})
    const consumer = consumers.find(name => !existing.includes(name)) ?? this.#pick(consumers)
    return process.call('putConsumer', {topic, consumer, setting: serial})
  }

  /** Undefined: the workload has been stopped. */
  async #agreedState(topic: string): Promise<{state: TopicDescription | null; nodes: NodeId[]} | undefined> {
    const expected = expectedAfter(this.#changesOf(topic))
    const {signal} = this.#context
    for (let pollMs = POLL_MS.first; !signal.aborted; pollMs = Math.min(2 * pollMs, POLL_MS.max)) {
      const brokers = this.#context.brokers()
      const request = {topic, consumers: CONSUMERS}
      const calls = await Promise.all(brokers.map(node => this.#process(node).call('describe', request)))
      const states = calls.flatMap(call => (call.result === 'ok' ? [call.value] : []))
      const absent = brokers.length - states.length
      const isAgreed = states.length > absent && allAgree(states) && !states.some(s => problemOf(expected, s, absent))
      if (isAgreed && !signal.aborted)
        return {state: states[0], nodes: brokers.filter((_, at) => calls[at].result === 'ok')}
      await this.#context.pause(pollMs)
    }
    return undefined
  }

  #topic(): string {
    const names = Array.from({length: NAMES_MAX}, (_, n) => `${this.#context.prefix}-${this.#profile.name}${n + 1}`)
    const isInDoubt = ({f, result}: Change): boolean => result === 'info' && (f === 'create' || f === 'delete')
    return names.find(name => !this.#changesOf(name).some(isInDoubt)) ?? names[NAMES_MAX - 1]
  }

  /** No two changes of a topic have the same settings. */
  #settings(topic: string): TopicSettings {
    const serial = this.#changesOf(topic).length
    const [maxAgeMs, maxBytes] = [RETENTION_MS + serial, 16 * MIB + serial]
    return this.#pick<TopicSettings>([{maxAgeMs}, {maxBytes}, {maxAgeMs, maxBytes}])
  }

  #changesOf(topic: string): Change[] {
    return this.#changes.get(topic) ?? []
  }

  #process(node: NodeId): Process<AdministrationClient> {
    return this.#context.process(`owner-${this.#profile.name}`, {node})
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#context.random.below(choices.length)]
  }
}
