import type {NodeId} from '../../base/ids.ts'
import {type KafkaConnection, Unanswered} from '../../client/connection.ts'
import type {KafkaCluster} from '../../client/metadata.ts'
import {CALLS, type Named} from './calls.ts'

/**
 * A cluster at rest answers within this time: a request that is written passes two links and two syncs, each of which
 * now and then takes 25 ms.
 */
const PROMPT_MS = 250

/** Brokers tell each other of what they lead, and what is committed, with their next heartbeats. */
const SOON_MS = 300

/** An answer that cannot be right, or that did not come in time. */
export class Wrong extends Error {}

/** Asks brokers, and compares what they answer with what is known to be right. */
export class Asker {
  readonly kafka: KafkaCluster
  /** The nodes of the cluster. */
  readonly nodes: readonly NodeId[]
  /** For its topics. */
  readonly replicas: number
  /** The same with connections of its own, for what waits there: a broker answers each connection in order. */
  readonly beside: Asker | undefined
  readonly #address: (node: NodeId) => {host: string; port: number}
  #turn = 0
  /** What was right last. */
  #last = 'the first question'

  constructor(
    [kafka, ...others]: readonly KafkaCluster[],
    nodes: readonly NodeId[],
    replicas: number,
    address: (node: NodeId) => {host: string; port: number},
  ) {
    this.kafka = kafka
    this.nodes = nodes
    this.replicas = replicas
    this.#address = address
    this.beside = others.length > 0 ? new Asker(others, nodes, replicas, address) : undefined
  }

  to(node: NodeId): KafkaConnection {
    return this.kafka.to(this.#address(node))
  }

  /** Each time another broker, for all know the same. */
  any(): KafkaConnection {
    return this.to(this.nodes[this.#turn++ % this.nodes.length])
  }

  async ask<Q, P>(call: Named<Q, P>, request: Q, to = this.any(), withinMs = PROMPT_MS): Promise<P> {
    try {
      return await to.ask(call, request, withinMs)
    } catch (error) {
      if (error instanceof Unanswered) throw new Wrong(`${call.name} after ${this.#last}: ${error.message}`)
      throw error
    }
  }

  same(what: string, seen: unknown, right: unknown): void {
    const [a, b] = [JSON.stringify(seen), JSON.stringify(right)]
    if (a !== b) throw new Wrong(`${what}: ${a}; right is ${b}`)
    this.#last = what
  }

  /** What every broker learns soon after one of them has answered. */
  async soon(what: string, see: () => Promise<unknown>, right: unknown): Promise<void> {
    const {clock} = this.kafka
    const untilMs = clock.monotonicMs() + SOON_MS
    let seen = await see()
    while (JSON.stringify(seen) !== JSON.stringify(right) && clock.monotonicMs() < untilMs) {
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
