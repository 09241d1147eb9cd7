import type {ClusterSnapshot} from '../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT, messageOf} from '../base/errors.ts'
import {isInternalTopic, isTopicName} from '../base/ids.ts'
import {clientPorts} from '../base/io/node/client-ports.ts'
import {within} from '../base/io/node/within.ts'
import {nearest} from '../base/nearest.ts'
import {formatDuration} from '../base/units.ts'
import {accessTo} from '../cluster/supervisor/access.ts'
import {connect} from '../cluster/supervisor/registry.ts'
import {contractOf} from '../engines/index.ts'
import {engineClientsOf} from '../lab/engine-clients.ts'
import {CREATE_TOPICS, makeTopic, type TopicSpec} from '../protocol/client/admin.ts'
import {autoCreate} from '../protocol/client/auto-create.ts'
import type {Failed} from '../protocol/client/batches.ts'
import {KafkaCluster, type TopicSeen} from '../protocol/client/metadata.ts'
import {nameOf} from '../protocol/client/producer.ts'
import {KafkaError} from '../protocol/kafka/errors.ts'
import {BaseCommand} from './base.ts'
import {type OutageOptions, OutageWatch} from './outage.ts'
import {needsKafka, OwnClient} from './own-client.ts'

/** A healthy broker responds to a Metadata request within this time. */
const RESPONSE_TIMEOUT_MS = 2_000
const RETRY_MS = 50
const EXIT_MS = 500

/** A cluster's addresses and credentials. */
export type Endpoints = Pick<ClusterSnapshot, 'bootstrap' | 'dir' | 'engine' | 'engineFile' | 'security'>

/** A command that sends Kafka requests to a running cluster. */
export abstract class KafkaCommand extends BaseCommand {
  #own: OwnClient | undefined
  #outages: OutageWatch | undefined

  /** The running cluster, for a command that works only with Kafka's protocol. */
  protected async cluster(): Promise<ClusterSnapshot> {
    const snapshot = await this.anyCluster()
    if (contractOf(snapshot).lacks?.['kafka-protocol']) throw needsKafka('This command')
    return snapshot
  }

  /** The engine's own client, if it has one. It is closed when the command ends. */
  protected async ownClient(snapshot: ClusterSnapshot): Promise<OwnClient | undefined> {
    if (!contractOf(snapshot).lacks?.['kafka-protocol']) return undefined
    const {log} = await engineClientsOf(snapshot)
    this.#own = log && new OwnClient(log, snapshot, this.timeoutMs)
    return this.#own
  }

  protected override async finally(error: Error | undefined): Promise<void> {
    await super.finally(error)
    this.#outages?.close()
    if (!this.#own && !this.#outages) return
    await (this.#outages ? within(this.#own?.close() ?? Promise.resolve(), EXIT_MS) : this.#own?.close())
    // The user's client may have left a socket or a timer open, and an abandoned write may still be retried.
    process.stdout.write('', () => setTimeout(() => process.exit(), EXIT_MS).unref())
  }

  /** Until the command ends, says why it waits whenever `progress` stops growing. */
  protected watchOutages(options: Pick<OutageOptions, 'progress' | 'mayStall'>): OutageWatch {
    const snapshot = async (): Promise<ClusterSnapshot> => {
      const client = await connect(this.place(), this.requester)
      return client.snapshot().finally(() => client.close())
    }
    const say = (text: string): void => {
      // A terminal may show a line of figures.
      if (process.stderr.isTTY && !this.quiet && !this.asJson) process.stderr.write('\r\u001b[K')
      this.inform([text])
    }
    this.#outages = new OutageWatch({...options, snapshot, say})
    return this.#outages
  }

  /** Whether the brokers offer this API. If none responds, the next request reports that. */
  protected async supports(cluster: KafkaCluster, {key}: {key: number}): Promise<boolean> {
    return (await cluster.versions(RESPONSE_TIMEOUT_MS).catch(() => undefined))?.has(key) ?? true
  }

  /** A topic that the broker creates automatically, if it is configured to. */
  protected async autoCreated(cluster: KafkaCluster, name: string): Promise<TopicSeen> {
    const [existing] = await this.topics(cluster, [name])
    if (existing) return existing
    const topic = await autoCreate(cluster, name, this.timeoutMs)
    if (topic) this.note(`Created topic ${name}.`)
    return topic ?? this.topic(cluster, name)
  }

  protected async anyCluster(): Promise<ClusterSnapshot> {
    const client = await this.supervisor()
    try {
      return await this.within(client.snapshot(), 'the supervisor')
    } finally {
      client.close()
    }
  }

  /** The client queries all nodes, so an isolated node does not block it. */
  protected clientOf(snapshot: Endpoints): KafkaCluster {
    const addresses = snapshot.bootstrap.map(a => {
      const colon = a.lastIndexOf(':')
      return {host: a.slice(0, colon), port: Number(a.slice(colon + 1))}
    })
    return new KafkaCluster(clientPorts(accessTo(snapshot)), addresses, 'chronik', {asksAll: true})
  }

  /** Calls `run` with a client, and closes the client afterwards. */
  protected async withClient<T>(snapshot: Endpoints, run: (cluster: KafkaCluster) => Promise<T>): Promise<T> {
    const cluster = this.clientOf(snapshot)
    try {
      return await run(cluster)
    } finally {
      cluster.close()
    }
  }

  /** The metadata that most nodes report for these topics, or for all. Retries for up to `withinMs`. */
  protected topics(
    cluster: KafkaCluster,
    names: readonly string[] | undefined,
    withinMs = this.timeoutMs,
  ): Promise<TopicSeen[]> {
    return this.waitingFor('a broker to respond', fetchTopics(cluster, names, withinMs))
  }

  /** The addresses of the nodes that are not isolated. kafkajs trusts the metadata of the first node that it asks. */
  protected async inTouch(cluster: KafkaCluster): Promise<string[]> {
    const addresses = await cluster.connectedBrokers(Math.min(RESPONSE_TIMEOUT_MS, this.timeoutMs)).catch(error => {
      throw unreachable(messageOf(error))
    })
    return addresses.map(({host, port}) => `${host}:${port}`)
  }

  /** Throws if the topic does not exist. */
  protected async topic(cluster: KafkaCluster, name: string, withinMs = this.timeoutMs): Promise<TopicSeen> {
    const [found] = await this.topics(cluster, [name], withinMs)
    if (found) return found
    const all = await this.topics(cluster, undefined)
    const own = all.map(topic => topic.name).filter(other => !isInternalTopic(other))
    const like = nearest(name, own)
    throw new ChronikError(
      'CHRONIK_NO_TOPIC',
      EXIT.labState,
      like ? `Topic ${name} does not exist. Did you mean: ${like}` : `Topic ${name} does not exist.`,
      {next: 'chronik topic ls'},
    )
  }

  /** Creates a topic, and waits until each partition has a leader. Undefined if the topic already existed. */
  protected async create(cluster: KafkaCluster, topic: TopicSpec): Promise<TopicSeen | undefined> {
    if (!(await this.supports(cluster, CREATE_TOPICS))) throw unsupportedApi('CreateTopics')
    const {errorCode, errorMessage, repeated} = await this.waitingFor(
      `${topic.name} to be created`,
      makeTopic(cluster, topic, this.timeoutMs),
    ).catch(error => {
      throw unreachable(messageOf(error))
    })
    const existed = errorCode === KafkaError.TOPIC_ALREADY_EXISTS
    if (existed && !repeated) return undefined
    if (errorCode !== 0 && !existed) throw refused(nameOf(errorCode), errorMessage)
    return this.waitingFor(`every partition of ${topic.name} to have a leader`, this.#withLeaders(cluster, topic))
  }

  async #withLeaders(cluster: KafkaCluster, topic: TopicSpec): Promise<TopicSeen> {
    const untilMs = performance.now() + this.timeoutMs
    for (;;) {
      const [found] = await fetchTopics(cluster, [topic.name], this.timeoutMs)
      const leaderless = found?.partitions.find(p => p.leader < 0)
      if (found && found.partitions.length > 0 && !leaderless) return found
      if (performance.now() >= untilMs)
        throw new ChronikError(
          'CHRONIK_NO_LEADER',
          EXIT.labState,
          `${topic.name}/${leaderless?.partition ?? 0} has no leader after ${formatDuration(this.timeoutMs)}.`,
          {next: 'chronik status'},
        )
      await cluster.pause(20)
    }
  }
}

async function fetchTopics(
  cluster: KafkaCluster,
  names: readonly string[] | undefined,
  withinMs: number,
): Promise<TopicSeen[]> {
  const untilMs = performance.now() + withinMs
  for (;;) {
    const leftMs = Math.max(1, Math.round(untilMs - performance.now()))
    try {
      return await cluster.refreshFromAll(names, Math.min(RESPONSE_TIMEOUT_MS, leftMs))
    } catch (error) {
      if (performance.now() + RETRY_MS >= untilMs) throw unreachable(messageOf(error))
    }
    await cluster.pause(RETRY_MS)
  }
}

export function unreachable(why: string): ChronikError {
  return new ChronikError('CHRONIK_KAFKA', EXIT.labState, `The brokers cannot be reached: ${why}`, {
    next: 'chronik status',
  })
}

export function unsupportedApi(api: string): ChronikError {
  return new ChronikError('CHRONIK_KAFKA', EXIT.labState, `The broker does not support ${api}.`)
}

/** An error with the broker's own message. */
export function refused(error: string, message: string | null | undefined): ChronikError {
  const text = message ? `${error} (${message})` : error
  return new ChronikError('CHRONIK_KAFKA', EXIT.labState, `The broker rejected the request: ${text}`)
}

/** An error that says why a write failed, and how many records were written. */
export function notWritten({error, message}: Failed, account: string): ChronikError {
  const why = error in KafkaError ? refused(error, message) : unreachable(error)
  return why.reworded({message: `${why.message}. ${account}.`})
}

/** Why a topic name is invalid, if it is. */
export function topicProblem(name: string): string | undefined {
  if (isTopicName(name)) return undefined
  if (name.length > 249) return `Topic names are limited to 249 characters; got ${name.length}.`
  return `Invalid topic name "${name.replace(/[^\x20-\x7e]/g, '?')}": use letters, digits, ".", "_" and "-".`
}
