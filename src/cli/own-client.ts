import {appendFileSync, existsSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {setTimeout as pause} from 'node:timers/promises'
import {brokersOf} from '../base/contracts/layout.ts'
import type {LogAddress, LogClientFactory} from '../base/contracts/log-client.ts'
import type {PartitionState} from '../base/contracts/node-state.ts'
import type {ClusterSnapshot} from '../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT, UsageError} from '../base/errors.ts'
import {contractOf} from '../engines/index.ts'
import type {Sent} from '../protocol/client/producer.ts'
import {type CheckedClient, LogClientSource, TOPIC_MISSING} from '../workloads/clients/checked-client.ts'
import {partitionsOf} from './tui/partitions.ts'

/** In a cluster's directory, a line `NAME PARTITIONS` for each topic that a command has created. */
const TOPICS_FILE = 'client-topics'
const POLL_MS = 50

/** Implements the client commands with an engine's own `LogClient`. */
export class OwnClient {
  readonly #source: LogClientSource
  readonly #topicsFile: string
  readonly #nodes: number
  /** Undefined if the engine does not report its partitions. */
  readonly #reported: PartitionState[] | undefined
  readonly #withinMs: number
  /** False for a queue or a store: only the process that has written a value can read it back. */
  readonly hasOffsets: boolean
  readonly #opened: CheckedClient[] = []
  /** The last error of `follow`. */
  trouble: string | undefined

  /** `withinMs`: for how long a call is retried. */
  constructor(factory: LogClientFactory, snapshot: ClusterSnapshot, withinMs: number) {
    const nodes = brokersOf(snapshot)
    this.#source = new LogClientSource(factory, () => nodes.map(({id, kafka}) => ({id, ...kafka})))
    this.#topicsFile = join(snapshot.dir, TOPICS_FILE)
    this.#nodes = nodes.length
    this.#withinMs = withinMs
    this.hasOffsets = !contractOf(snapshot).lacks?.offsets
    this.#reported = contractOf(snapshot).lacks?.['partition-leaders'] ? undefined : partitionsOf(snapshot)
  }

  requireOffsets(): void {
    if (!this.hasOffsets)
      throw new UsageError("This command needs a log with offsets. Use the broker's own client, or `chronik load`.")
  }

  open(): CheckedClient {
    const client = this.#source.open()
    this.#opened.push(client)
    return client
  }

  /** The partitions on running nodes: all of them, or those of a topic that must exist. */
  reported(topic?: string): PartitionState[] {
    if (!this.#reported)
      throw new UsageError("This command needs Kafka's protocol, or an engine with a `partitions` function.")
    const found = this.#reported.filter(p => topic === undefined || p.topic === topic)
    if (topic !== undefined && found.length === 0) throw noTopic(topic)
    return found
  }

  /** Undefined if no node reports this topic and no command has created it. */
  knownPartitions(topic: string): number[] | undefined {
    const lines = existsSync(this.#topicsFile) ? readFileSync(this.#topicsFile, 'utf8').split('\n') : []
    const created = Number(lines.findLast(line => line.startsWith(`${topic} `))?.split(' ')[1]) || 0
    const length = Math.max(created, (this.#reported?.findLast(p => p.topic === topic)?.partition ?? -1) + 1)
    return length > 0 ? Array.from({length}, (_, partition) => partition) : undefined
  }

  /** A topic that a command has created may have been lost since, or deleted by another client. */
  exists(topic: string): boolean {
    return this.#reported?.some(p => p.topic === topic) ?? this.knownPartitions(topic) !== undefined
  }

  async delete(topic: string): Promise<void> {
    const partitions = this.knownPartitions(topic)
    if (!partitions) throw noTopic(topic)
    const deleted = await this.open().delete(topic, partitions.length)
    if (deleted === false)
      throw new UsageError("This command needs Kafka's protocol, or a client with a `delete` method.")
    if (deleted !== true) throw clientFailed(`Cannot delete topic ${topic}: ${deleted.error}.`)
    this.forget(topic)
  }

  /** Forgets how many partitions a topic of this name had. */
  forget(topic: string): void {
    if (this.knownPartitions(topic)) appendFileSync(this.#topicsFile, `${topic} 0\n`, {mode: 0o600})
  }

  /** Creates the topic unless it exists, and returns its partitions. */
  async create(topic: string, wanted: number, replicas = Math.min(3, this.#nodes)): Promise<number[]> {
    const known = this.knownPartitions(topic)
    const partitions = known?.length ?? wanted
    const error = await this.open().create(topic, {partitions, replicas}, this.#withinMs)
    this.throwIfInvalid()
    if (error !== undefined) throw clientFailed(`Cannot create topic ${topic}: ${error}.`)
    if (!known) appendFileSync(this.#topicsFile, `${topic} ${partitions}\n`, {mode: 0o600})
    return Array.from({length: partitions}, (_, partition) => partition)
  }

  /** A function that appends to this partition. It retries only a rejected record, which was certainly not stored. */
  appender(log: LogAddress): (value: string) => Promise<Sent> {
    const client = this.open()
    let isReachable = false
    return async value => {
      for (const untilMs = performance.now() + this.#withinMs; ; await pause(POLL_MS)) {
        // A read can be retried, so it finds a working broker before the first record is at risk.
        const probe = isReachable ? {} : await client.read(log, 0)
        const sent: Sent =
          'error' in probe ? {result: 'fail', error: String(probe.error)} : await client.append(log, value)
        isReachable = sent.result === 'ok'
        if (sent.result !== 'fail' || this.#source.violation || performance.now() >= untilMs) return sent
      }
    }
  }

  /** Passes each record of the partition to `take` until `stop` is aborted. */
  async follow(
    log: LogAddress,
    {fromBeginning, stop}: {fromBeginning: boolean; stop: AbortSignal},
    take: (record: {offset: number; value: string}) => void,
  ): Promise<void> {
    const client = this.open()
    let from = fromBeginning ? 0 : undefined
    let missing = 0
    while (!stop.aborted) {
      const fetched = await client.read(log, from ?? 0)
      this.throwIfInvalid()
      const before = from
      if ('error' in fetched) {
        this.trouble = fetched.error
        if (fetched.error === TOPIC_MISSING && ++missing >= this.#nodes) throw noTopic(log.topic)
      } else {
        missing = 0
        if (from !== undefined) fetched.records.forEach(take)
        from = from === undefined ? fetched.highWatermark : fetched.next
      }
      await pause(from === before ? POLL_MS : 0)
    }
  }

  throwIfInvalid(): void {
    const {violation} = this.#source
    if (violation)
      throw new ChronikError('CHRONIK_CLIENT', EXIT.unknown, `The engine's client is faulty: ${violation}.`)
  }

  async close(): Promise<void> {
    await Promise.all(this.#opened.map(client => client.close()))
  }
}

function noTopic(topic: string): ChronikError {
  return new ChronikError('CHRONIK_NO_TOPIC', EXIT.labState, `No topic ${topic}.`)
}

export function clientFailed(message: string): ChronikError {
  return new ChronikError('CHRONIK_CLIENT', EXIT.labState, message, {next: 'chronik status'})
}

/** `what` is a flag or a command. */
export function needsKafka(what: string): UsageError {
  return new UsageError(`${what} needs Kafka's protocol. This cluster's engine has its own client.`)
}
