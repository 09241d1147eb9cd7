import type {NodeId} from '../../base/ids.ts'
import {type KafkaConnection, NoResponse} from '../../client/connection.ts'
import type {Coordinator} from '../../client/coordinator.ts'
import type {KafkaCluster} from '../../client/metadata.ts'
import {KafkaError} from '../../formats/kafka/errors.ts'
import type {Address} from '../../io/ports.ts'
import {CALLS, type Named} from './calls.ts'
import {changesMetadata, readBarrier, writeBarrier} from './metadata-barrier.ts'
import type {Sessions} from './sessions.ts'

/**
 * A cluster at rest answers within this time: a request that is written passes two links and two syncs, each of which
 * now and then takes 25 ms.
 */
const PROMPT_MS = 250

/** Brokers tell each other of what they lead, and what is committed, with their next heartbeats. */
const SOON_MS = 300

/** An answer that cannot be right, or that did not come in time. */
export class Wrong extends Error {}

/** The limits of the scenes fit the simulator, in which nothing waits for a CPU. A real machine needs more time. */
export interface Leeway {
  /** An answer is late when it takes so much longer than its limit. */
  graceMs: number
  /** Timeouts that a scene lets run out, such as a member's session, are so many times as long. */
  timeoutFactor: number
}

/** Whom the visitor asks. */
export interface Asked {
  nodes: readonly NodeId[]
  /** How many of them hold a partition of the visitor's topics. */
  replicas: number
  address(node: NodeId): Address
  /** The brokers behave like Apache Kafka where docs/kafka.md lists a difference from the embedded broker. */
  foreign?: boolean
  /** Absent: none. */
  leeway?: Leeway
  /** Is shown every request and response. */
  sessions?: Sessions
}

/** Asks brokers, and compares what they answer with what is known to be right. */
export class CheckingClient {
  readonly kafka: KafkaCluster
  readonly nodes: readonly NodeId[]
  readonly replicas: number
  readonly foreign: boolean
  /** The same with connections of its own, for what waits there: a broker answers each connection in order. */
  readonly beside: CheckingClient
  /** The coordinators that FindCoordinator has named so far. They do not change while no node dies. */
  readonly coordinators = new Map<string, Coordinator>()
  readonly #asked: Asked
  /** How many answers were right so far. */
  right = 0
  #turn = 0
  /** What was right last. */
  #last = 'the first question'

  constructor([kafka, ...others]: readonly KafkaCluster[], asked: Asked) {
    this.kafka = kafka
    this.nodes = asked.nodes
    this.replicas = asked.replicas
    this.foreign = asked.foreign ?? false
    this.#asked = asked
    this.beside = others.length > 0 ? new CheckingClient(others, asked) : this
  }

  /** How long something may take here that takes so long at most in the simulator. */
  limit(ms: number): number {
    return ms + (this.#asked.leeway?.graceMs ?? 0)
  }

  /** A timeout that the brokers are given, and that a scene lets run out. */
  timeout(ms: number): number {
    return ms * (this.#asked.leeway?.timeoutFactor ?? 1)
  }

  /** Returns a function that says whether this limit, counted from now, is over. */
  deadline(ms: number): () => boolean {
    const {clock} = this.kafka
    const untilMs = clock.monotonicMs() + this.limit(ms)
    return () => clock.monotonicMs() > untilMs
  }

  to(node: NodeId): KafkaConnection {
    return this.kafka.to(this.#asked.address(node))
  }

  /** Each time another broker, for all know the same. */
  any(): KafkaConnection {
    return this.to(this.nodes[this.#turn++ % this.nodes.length])
  }

  async ask<Q, P>(call: Named<Q, P>, request: Q, to = this.any(), withinMs = PROMPT_MS): Promise<P> {
    try {
      const {clock} = this.kafka
      const sentMs = clock.wallMs()
      const response = await to.ask(call, request, this.limit(withinMs))
      this.#asked.sessions?.responded(request, response, {sentMs, nowMs: clock.wallMs()})
      if (this.foreign && changesMetadata(call.name, request)) await this.#awaitMetadata(to)
      return response
    } catch (error) {
      if (error instanceof NoResponse) throw new Wrong(`${call.name} after ${this.#last}: ${error.message}`)
      throw error
    }
  }

  /** Waits until every broker has applied the changes that were acknowledged so far. */
  async #awaitMetadata(to: KafkaConnection): Promise<void> {
    const withinMs = this.limit(PROMPT_MS)
    const last = await readBarrier(to, withinMs)
    // Twice, because a broker shows a batch of changes before its replicas and coordinators have processed it.
    for (const value of [last + 1, last + 2]) {
      const error = await writeBarrier(to, value, withinMs)
      if (error) throw new Wrong(`AlterClientQuotas: ${inWords(error)}`)
      const isOver = this.deadline(SOON_MS)
      for (const node of this.nodes)
        while ((await readBarrier(this.to(node), withinMs)) < value) {
          if (isOver()) throw new Wrong(`n${node} does not apply a metadata change`)
          await this.kafka.pause(10)
        }
    }
  }

  /** A number by itself is an error code of Kafka. Other numbers are given as text, or in a list. */
  same(what: string, seen: unknown, right: unknown): void {
    if (JSON.stringify(seen) !== JSON.stringify(right))
      throw new Wrong(`${what}: ${inWords(seen)} instead of ${inWords(right)}`)
    this.#last = what
    this.right++
  }

  /** What every broker learns soon after one of them has answered. */
  async soon(what: string, see: () => Promise<unknown>, right: unknown, withinMs = SOON_MS): Promise<void> {
    const isOver = this.deadline(withinMs)
    let seen = await see()
    while (JSON.stringify(seen) !== JSON.stringify(right) && !isOver()) {
      await this.kafka.pause(10)
      seen = await see()
    }
    this.same(what, seen, right)
  }

  /** What one broker says of a partition. */
  async partition(topic: string, partition: number): Promise<{leader: NodeId; epoch: number; replicas: NodeId[]}> {
    const {topics} = await this.ask(CALLS.Metadata, {topics: [{name: topic}], allowAutoTopicCreation: false})
    const found = topics[0]?.partitions.find(p => p.partitionIndex === partition)
    if (!found || found.leaderId < 0) throw new Wrong(`${topic}/${partition} has no leader`)
    return {leader: found.leaderId, epoch: found.leaderEpoch, replicas: found.replicaNodes}
  }
}

function inWords(response: unknown): string {
  if (typeof response !== 'number') return JSON.stringify(response)
  if (response === KafkaError.NONE) return 'no error'
  return Object.entries(KafkaError).find(([, code]) => code === response)?.[0] ?? `error ${response}`
}
