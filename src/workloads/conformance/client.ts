import type {KafkaDifference} from '../../base/contracts/engine.ts'
import type {NodeId} from '../../base/ids.ts'
import type {Address} from '../../base/io/ports.ts'
import {type Call, type KafkaConnection, NoResponse} from '../../protocol/client/connection.ts'
import type {Coordinator} from '../../protocol/client/coordinator.ts'
import type {KafkaCluster} from '../../protocol/client/metadata.ts'
import {KafkaError} from '../../protocol/kafka/errors.ts'
import {CALLS} from './calls.ts'
import {changesMetadata, readBarrier, writeBarrier} from './metadata-barrier.ts'
import type {Sessions} from './sessions.ts'

/**
 * An idle cluster responds within this time. A write crosses two links and two syncs, each of which occasionally takes
 * 25 ms.
 */
const PROMPT_MS = 250

/** Leadership and commit indexes reach other brokers with the next heartbeat. */
const SOON_MS = 300

/** A response that is incorrect or late. */
export class ConformanceFailure extends Error {}

/** The test cases' time limits fit the simulator, where nothing waits for a CPU. A real machine needs more time. */
export interface Leeway {
  /** Added to each response's time limit. */
  graceMs: number
  /** Multiplies timeouts that a test case lets expire, such as a session timeout. */
  timeoutFactor: number
}

/** The cluster under test. */
export interface ClusterUnderTest {
  nodes: readonly NodeId[]
  /** The replication factor of the test topics. */
  replicas: number
  address(node: NodeId): Address
  /** Apart from these, the responses must be those of Apache Kafka. */
  differences: readonly KafkaDifference[]
  /** Absent: none. */
  leeway?: Leeway
  /** Observes every request and response. */
  sessions?: Sessions
}

/** Sends requests, and compares the responses with the expected ones. */
export class CheckingClient {
  readonly kafka: KafkaCluster
  readonly nodes: readonly NodeId[]
  readonly replicas: number
  /** A twin with its own connections, for blocking requests: a broker responds in order on each connection. */
  readonly secondary: CheckingClient
  /** The coordinators that FindCoordinator has named so far. They do not change while no node dies. */
  readonly coordinators = new Map<string, Coordinator>()
  readonly #cluster: ClusterUnderTest
  /** The number of correct responses so far. */
  right = 0
  #turn = 0
  /** The last assertion that passed. */
  #last = 'the first question'

  constructor([kafka, ...others]: readonly KafkaCluster[], cluster: ClusterUnderTest) {
    this.kafka = kafka
    this.nodes = cluster.nodes
    this.replicas = cluster.replicas
    this.#cluster = cluster
    this.secondary = others.length > 0 ? new CheckingClient(others, cluster) : this
  }

  differs(difference: KafkaDifference): boolean {
    return this.#cluster.differences.includes(difference)
  }

  /** Converts a time limit for the simulator to one for this cluster. */
  limit(ms: number): number {
    return ms + (this.#cluster.leeway?.graceMs ?? 0)
  }

  /** Scales a timeout that is passed to the brokers and meant to expire. */
  timeout(ms: number): number {
    return ms * (this.#cluster.leeway?.timeoutFactor ?? 1)
  }

  /** Returns a function that reports whether this limit, counted from now, has expired. */
  deadline(ms: number): () => boolean {
    const {clock} = this.kafka
    const untilMs = clock.monotonicMs() + this.limit(ms)
    return () => clock.monotonicMs() > untilMs
  }

  to(node: NodeId): KafkaConnection {
    return this.kafka.to(this.#cluster.address(node))
  }

  /** Rotates through the brokers, since all must give the same response. */
  any(): KafkaConnection {
    return this.to(this.nodes[this.#turn++ % this.nodes.length])
  }

  async ask<Q, P>(call: Call<Q, P>, request: Q, to = this.any(), withinMs = PROMPT_MS): Promise<P> {
    try {
      const {clock} = this.kafka
      const sentMs = clock.wallMs()
      const response = await to.ask(call, request, this.limit(withinMs))
      this.#cluster.sessions?.responded(request, response, {sentMs, nowMs: clock.wallMs()})
      if (!this.differs('linearizable-metadata') && changesMetadata(call.name, request)) await this.#awaitMetadata(to)
      return response
    } catch (error) {
      if (error instanceof NoResponse)
        throw new ConformanceFailure(`${call.name} after ${this.#last}: ${error.message}`)
      throw error
    }
  }

  /** Waits until every broker has applied the changes that were acknowledged so far. */
  async #awaitMetadata(to: KafkaConnection): Promise<void> {
    const withinMs = this.limit(PROMPT_MS)
    const last = await readBarrier(to, withinMs)
    // Twice, because a broker exposes a batch of changes before its replicas and coordinators have processed it.
    for (const value of [last + 1, last + 2]) {
      const error = await writeBarrier(to, value, withinMs)
      if (error) throw new ConformanceFailure(`AlterClientQuotas: ${format(error)}`)
      const isOver = this.deadline(SOON_MS)
      for (const node of this.nodes)
        while ((await readBarrier(this.to(node), withinMs)) < value) {
          if (isOver()) throw new ConformanceFailure(`n${node} does not apply a metadata change`)
          await this.kafka.pause(10)
        }
    }
  }

  /** Asserts equality. A bare number is shown as a Kafka error code, so pass other numbers as text or in a list. */
  expectEqual(what: string, actual: unknown, expected: unknown): void {
    if (JSON.stringify(actual) !== JSON.stringify(expected))
      throw new ConformanceFailure(`${what}: ${format(actual)} instead of ${format(expected)}`)
    this.#last = what
    this.right++
  }

  /** Asserts a value that may take a moment to propagate to every broker. */
  async expectEventually(
    what: string,
    read: () => Promise<unknown>,
    expected: unknown,
    withinMs = SOON_MS,
  ): Promise<void> {
    const isOver = this.deadline(withinMs)
    let actual = await read()
    while (JSON.stringify(actual) !== JSON.stringify(expected) && !isOver()) {
      await this.kafka.pause(10)
      actual = await read()
    }
    this.expectEqual(what, actual, expected)
  }

  /** One broker's metadata for a partition. */
  async partition(topic: string, partition: number): Promise<{leader: NodeId; epoch: number; replicas: NodeId[]}> {
    const {topics} = await this.ask(CALLS.Metadata, {topics: [{name: topic}], allowAutoTopicCreation: false})
    const found = topics[0]?.partitions.find(p => p.partitionIndex === partition)
    if (!found || found.leaderId < 0) throw new ConformanceFailure(`${topic}/${partition} has no leader`)
    return {leader: found.leaderId, epoch: found.leaderEpoch, replicas: found.replicaNodes}
  }
}

function format(response: unknown): string {
  if (typeof response !== 'number') return JSON.stringify(response)
  if (response === KafkaError.NONE) return 'no error'
  return Object.entries(KafkaError).find(([, code]) => code === response)?.[0] ?? `error ${response}`
}
