import type {NodeId} from '../base/ids.ts'
import * as requests from '../formats/kafka/generated/metadata-request.ts'
import * as responses from '../formats/kafka/generated/metadata-response.ts'
import {pause} from '../io/pause.ts'
import type {Address, Cancellable} from '../io/ports.ts'
import {agreedTopics, type TopicSeen} from './agreed-topics.ts'
import {type Call, type ClientPorts, KafkaConnection, NoResponse} from './connection.ts'
import type {Versions} from './versions.ts'

export const METADATA: Call<requests.MetadataRequestInit, responses.MetadataResponse> = {
  key: 3,
  version: 12,
  flexible: requests.metadataRequestFlexible,
  write: requests.writeMetadataRequest,
  read: responses.readMetadataResponse,
}

export type {TopicSeen}

export interface ClusterOptions {
  /**
   * Asks all brokers for the leaders instead of one after the other: a broker that is cut off from the others only
   * knows old ones.
   */
  asksAll?: boolean
}

/** How many brokers are asked at once. All have the same metadata, except those that are cut off. */
const ASKED_MAX = 9
/** How long the last answers are waited for when most brokers have answered. */
const LAST_ANSWERS_MS = 200

/** What a client knows of a cluster: its brokers and leaders, with a connection to each broker that it talks to. */
export class KafkaCluster {
  readonly #ports: ClientPorts
  readonly #bootstrap: () => readonly Address[]
  readonly #asksAll: boolean
  readonly clientId: string
  readonly #connections = new Map<string, KafkaConnection>()
  readonly #brokers = new Map<NodeId, Address>()
  readonly #leaders = new Map<string, NodeId>()
  #turn = 0
  #closed = false
  /** From the last answer. */
  clusterId: string | undefined

  /** `bootstrap` is a function where brokers come and go. */
  constructor(
    ports: ClientPorts,
    bootstrap: readonly Address[] | (() => readonly Address[]),
    clientId: string,
    options: ClusterOptions = {},
  ) {
    this.#ports = ports
    this.#bootstrap = typeof bootstrap === 'function' ? bootstrap : () => bootstrap
    this.#asksAll = options.asksAll ?? false
    this.clientId = clientId
  }

  /** The address that each broker gives to clients. */
  get brokers(): ReadonlyMap<NodeId, Address> {
    return this.#brokers
  }

  get clock(): ClientPorts['clock'] {
    return this.#ports.clock
  }

  to(address: Address): KafkaConnection {
    const key = `${address.host}:${address.port}`
    const known = this.#connections.get(key)
    if (known && known.lost === undefined) return known
    const fresh = new KafkaConnection(this.#ports, address, this.clientId)
    this.#connections.set(key, fresh)
    // Whoever still asks is told so; nobody would close it any more.
    if (this.#closed) fresh.close()
    return fresh
  }

  broker(node: NodeId): KafkaConnection | undefined {
    const address = this.#brokers.get(node)
    return address && this.to(address)
  }

  /**
   * A connection to the next bootstrap address, in turn, so that one that does not answer is not asked again at once.
   */
  any(): KafkaConnection {
    const addresses = this.#bootstrap()
    return this.to(addresses[this.#turn++ % addresses.length])
  }

  /** The API versions of the first bootstrap broker that responds. Rejects with `Unanswered` if none does. */
  versions(withinMs: number): Promise<Versions> {
    const requests = this.#bootstrap()
      .slice(0, ASKED_MAX)
      .map(address => this.to(address).versions(withinMs))
    return new Promise((settle, refuse) => {
      let open = requests.length
      if (open === 0) refuse(new NoResponse('there is no broker to ask'))
      for (const request of requests) request.then(settle, (error: unknown) => --open === 0 && refuse(error))
    })
  }

  /**
   * Asks one broker for its metadata: the given one, or the next in turn. `create`: it may create missing topics, if it
   * is configured to.
   */
  async refresh(
    topics: readonly string[] | undefined,
    withinMs: number,
    from = this.any(),
    create = false,
  ): Promise<TopicSeen[]> {
    const response = await this.#ask(from, topics, withinMs, create)
    return this.#learn([response], topicsOf(response))
  }

  /** Asks all brokers at once, and returns what most of them say. Rejects with `Unanswered` when none answers. */
  async consult(topics: readonly string[] | undefined, withinMs: number): Promise<TopicSeen[]> {
    const answers = await this.#askAll(topics, withinMs)
    return this.#learn(answers, agreedTopics(answers.map(topicsOf)))
  }

  /** The addresses of the brokers that most of them see. One that is cut off from the others is not among them. */
  async inTouch(withinMs: number): Promise<Address[]> {
    const answers = await this.#askAll([], withinMs)
    const seen = new Map<string, {address: Address; by: number}>()
    for (const {host, port} of answers.flatMap(response => response.brokers)) {
      const key = `${host}:${port}`
      seen.set(key, {address: {host, port}, by: (seen.get(key)?.by ?? 0) + 1})
    }
    return [...seen.values()].filter(({by}) => by * 2 > answers.length).map(({address}) => address)
  }

  #askAll(topics: readonly string[] | undefined, withinMs: number): Promise<responses.MetadataResponse[]> {
    const asked = this.#bootstrap().slice(0, ASKED_MAX)
    return new Promise((settle, refuse) => {
      const answers: responses.MetadataResponse[] = []
      let silent = 0
      let why = 'there is no broker to ask'
      let over = false
      let last: Cancellable | undefined
      const end = (): void => {
        over = true
        last?.cancel()
        if (answers.length === 0) refuse(new NoResponse(why))
        else settle(answers)
      }
      const look = (): void => {
        if (over) return
        if (answers.length + silent === asked.length) end()
        else if (answers.length > asked.length / 2) last ??= this.#ports.clock.after(LAST_ANSWERS_MS, end)
      }
      for (const address of asked)
        this.#ask(this.to(address), topics, withinMs, false).then(
          response => {
            answers.push(response)
            look()
          },
          (error: Error) => {
            silent++
            why = `${address.host}:${address.port}: ${error.message}`
            look()
          },
        )
      look()
    })
  }

  #ask(
    from: KafkaConnection,
    topics: readonly string[] | undefined,
    withinMs: number,
    allowAutoTopicCreation: boolean,
  ): Promise<responses.MetadataResponse> {
    const wanted = topics ? topics.map(name => ({name})) : null
    return from.ask(METADATA, {topics: wanted, allowAutoTopicCreation}, withinMs)
  }

  #learn(answers: readonly responses.MetadataResponse[], topics: TopicSeen[]): TopicSeen[] {
    for (const response of answers) {
      this.clusterId = response.clusterId ?? undefined
      for (const {nodeId, host, port} of response.brokers) this.#brokers.set(nodeId, {host, port})
    }
    for (const {name, partitions} of topics)
      for (const {partition, leader} of partitions)
        if (leader >= 0) this.#leaders.set(`${name}/${partition}`, leader)
        else this.#leaders.delete(`${name}/${partition}`)
    return topics
  }

  /** A connection to the leader of a partition; asks for the leader when it is not known. Undefined: there is none. */
  async leader(topic: string, partition: number, withinMs: number): Promise<KafkaConnection | undefined> {
    const node = await this.leaderNode(topic, partition, withinMs)
    return node === undefined ? undefined : this.broker(node)
  }

  async leaderNode(topic: string, partition: number, withinMs: number): Promise<NodeId | undefined> {
    const known = this.knownLeader(topic, partition)
    if (known !== undefined) return known
    try {
      await (this.#asksAll ? this.consult([topic], withinMs) : this.refresh([topic], withinMs))
    } catch (error) {
      if (!(error instanceof NoResponse)) throw error
    }
    return this.knownLeader(topic, partition)
  }

  knownLeader(topic: string, partition: number): NodeId | undefined {
    return this.#leaders.get(`${topic}/${partition}`)
  }

  /** The known leader of a partition turned out to be wrong. */
  forget(topic: string, partition: number): void {
    this.#leaders.delete(`${topic}/${partition}`)
  }

  pause(ms: number): Promise<void> {
    return pause(this.#ports.clock, ms)
  }

  /** For good. */
  close(): void {
    this.#closed = true
    for (const connection of this.#connections.values()) connection.close()
  }
}

/** The topics in an answer, without those that have an error. */
function topicsOf(response: responses.MetadataResponse): TopicSeen[] {
  const seen: TopicSeen[] = []
  for (const {errorCode, name, topicId: id, partitions} of response.topics)
    if (errorCode === 0 && name !== null)
      seen.push({
        name,
        id,
        partitions: partitions.map(p => ({
          partition: p.partitionIndex,
          leader: p.leaderId,
          error: p.errorCode,
          epoch: p.leaderEpoch,
          replicas: p.replicaNodes,
          isr: p.isrNodes,
        })),
      })
  return seen
}
