import {nameOf} from '../protocol/client/producer.ts'
import type {Codecs} from '../protocol/kafka/codecs.ts'
import {KafkaError} from '../protocol/kafka/errors.ts'
import {BATCH_HEADER_BYTES, readBatchHeader, recordsIn} from '../protocol/kafka/record-batch.ts'
import {type Commit, partitionName, type Write} from './checks/evidence.ts'
import {ClientSettings} from './client-settings.ts'
import type {Listener} from './connection-decoder.ts'
import {Members} from './members.ts'
import {OpenTransactions} from './open-transactions.ts'
import type {Progress} from './progress.ts'
import type {RequestOf, ResponseOf} from './protocol.ts'
import type {Content} from './serde/serde.ts'

/** What is known of the clients of an instance since it last started. */
export interface Clients {
  instance: number
  isConnected: boolean
  /** The offset that it last fetched from, by partition name. A fetch session repeats only what has changed. */
  positions: Map<string, number>
  members: Members
  transactions: OpenTransactions
}

/** `before`: the broker has not got the request yet. `after`: it has committed, and the instance does not know yet. */
export type CommitMoment = 'before' | 'after'

export interface TrafficObserverOptions {
  progress: Progress
  now(): number
  codecs: Codecs
  /** The numbers of the inputs that a record was made from. */
  identify(topic: string, partition: number, record: Content): number[]
}

/** Records the requests and responses that pass through the proxies. */
export class TrafficObserver {
  readonly #o: TrafficObserverOptions
  readonly #topicNames = new Map<string, string>()
  readonly #settings: ClientSettings
  readonly clients = new Map<number, Clients>()
  /** Called for each commit that advances an offset. */
  onCommit: ((instance: number, moment: CommitMoment) => void) | undefined

  constructor(options: TrafficObserverOptions) {
    this.#o = options
    this.#settings = new ClientSettings(options.progress.seen)
  }

  /** The listener for a new process of that instance. */
  of(instance: number): Listener['onRequest'] {
    const {progress, now} = this.#o
    const members = new Members(
      topicId => this.#topicNames.get(topicId) ?? '',
      (group, assigned) => {
        progress.assigned({instance, group, atMs: now()}, assigned)
        for (const [n, other] of this.clients) if (n !== instance) other.members.assignedElsewhere(group, assigned)
      },
    )
    const own: Clients = {
      instance,
      isConnected: false,
      positions: new Map(),
      members,
      transactions: new OpenTransactions(),
    }
    this.clients.set(instance, own)
    const handlers: Record<number, ((request: never) => unknown) | undefined> = {
      0: request => this.#produce(own, request),
      1: request => this.#fetch(own, request),
      2: request => this.#settings.listOffsets(request),
      3: () => (response: ResponseOf<3>) => this.#metadata(response),
      8: request => this.#offsetCommit(own, request),
      11: request => this.#joinGroup(own, request),
      14: request => members.syncGroup(request),
      18: (request: RequestOf<18>) => this.#settings.named(request.clientSoftwareName),
      26: request => this.#endTransaction(own, request),
      28: request => this.#transactionOffsetCommit(own, request),
      68: request => members.heartbeat(request),
    }
    return (key, request, clientId) => {
      if (clientId) this.#settings.named(clientId)
      own.isConnected = true
      return handlers[key]?.(request as never) as ReturnType<Listener['onRequest']>
    }
  }

  /** Later protocol versions name topics by their ids. */
  nameTopic(topicId: string, name: string): void {
    this.#topicNames.set(topicId, name)
  }

  #metadata({topics}: ResponseOf<3>): void {
    for (const {name, topicId} of topics) if (name !== null) this.nameTopic(topicId, name)
  }

  #joinGroup({members}: Clients, request: RequestOf<11>): (response: ResponseOf<11>) => void {
    for (const {name} of request.protocols) this.#settings.named(name)
    return members.joinGroup(request)
  }

  #topicOf({name, topic, topicId = ''}: {name?: string; topic?: string; topicId?: string}): string {
    return name || topic || this.#topicNames.get(topicId) || ''
  }

  #produce({instance, transactions}: Clients, {acks, topicData}: RequestOf<0>): (response: ResponseOf<0>) => void {
    const {progress, now} = this.#o
    const askedAtMs = now()
    const asked = new Map<string, {write: Write; records: number}>()
    for (const data of topicData)
      for (const {index: partition, records} of data.partitionData) {
        const write: Write = {
          instance,
          numbers: [],
          topic: this.#topicOf(data),
          partition,
          acks,
          idempotent: false,
          askedAtMs,
        }
        asked.set(partitionName(write), {write, records: records ? this.#readBatches(records, write, transactions) : 0})
        progress.wrote(write)
      }
    return ({responses}) => {
      for (const response of responses)
        for (const {index: partition, errorCode, baseOffset} of response.partitionResponses) {
          const {write, records = 0} = asked.get(partitionName({topic: this.#topicOf(response), partition})) ?? {}
          if (!write) continue
          write.answeredAtMs = now()
          if (!isWritten(errorCode)) write.error = nameOf(errorCode)
          else if (baseOffset >= 0) write.end = baseOffset + records
          if (write.error !== undefined) progress.failed(write)
          else if (!write.transaction) progress.appended(write)
        }
    }
  }

  /** Completes `write` from its batches, and returns how many records they have. */
  #readBatches(batches: Uint8Array, write: Write, transactions: OpenTransactions): number {
    const {codecs, identify} = this.#o
    let records = 0
    for (let at = 0; at + BATCH_HEADER_BYTES <= batches.length; ) {
      const header = readBatchHeader(batches, at)
      records += header.lastOffsetDelta + 1
      write.idempotent = header.producerId >= 0
      if (header.transactional) transactions.wrote(header, write)
      const plain =
        header.compression && codecs[header.compression]?.(batches.subarray(at + BATCH_HEADER_BYTES, at + header.bytes))
      if (plain)
        for (const record of recordsIn(plain, header))
          write.numbers.push(...identify(write.topic, write.partition, record))
      at += Math.max(header.bytes, BATCH_HEADER_BYTES)
    }
    return records
  }

  #fetch({instance, positions}: Clients, {topics}: RequestOf<1>): (response: ResponseOf<1>) => void {
    const {progress, now} = this.#o
    for (const wanted of topics)
      for (const {partition, fetchOffset} of wanted.partitions) {
        const at = {topic: this.#topicOf(wanted), partition}
        positions.set(partitionName(at), fetchOffset)
        this.#settings.fetch(at)
      }
    // Another consumer of the instance may fetch from another offset before the response comes.
    const before = new Map(positions)
    return ({responses}) => {
      for (const response of responses) {
        const topic = this.#topicOf(response)
        if (!progress.seen.inputTopics.includes(topic)) continue
        for (const {partitionIndex: partition, records} of response.partitions) {
          const span = records && offsetsIn(records)
          if (!span) continue
          const from = Math.max(span.from, before.get(partitionName({topic, partition})) ?? 0)
          if (from < span.to) progress.read({instance, topic, partition, from, to: span.to, atMs: now()})
        }
      }
    }
  }

  #offsetCommit({instance}: Clients, request: RequestOf<8>): (response: ResponseOf<8>) => void {
    const commits = this.#requested(instance, request)
    return response => this.#committed(instance, this.#accepted(commits, response))
  }

  /** These offsets count when their transaction is committed. */
  #transactionOffsetCommit(
    {instance, transactions}: Clients,
    request: RequestOf<28>,
  ): (response: ResponseOf<28>) => void {
    const commits = this.#requested(instance, request)
    return response => transactions.committed(request, this.#accepted(commits, response))
  }

  #endTransaction({instance, transactions}: Clients, request: RequestOf<26>): (response: ResponseOf<26>) => void {
    return ({errorCode}) => {
      if (errorCode !== 0) return
      const {commits, writes} = transactions.end(request, request.committed)
      for (const write of writes) this.#o.progress.appended(write)
      const askedAtMs = this.#o.now()
      this.#committed(
        instance,
        commits.map(commit => ({...commit, askedAtMs})),
      )
    }
  }

  #requested(instance: number, {groupId: group, topics}: RequestOf<8 | 28>): Commit[] {
    const askedAtMs = this.#o.now()
    const commits = topics.flatMap(t =>
      t.partitions.map(p => ({
        instance,
        group,
        topic: this.#topicOf(t),
        partition: p.partitionIndex,
        offset: p.committedOffset,
        askedAtMs,
      })),
    )
    if (commits.some(commit => this.#o.progress.advances(commit))) this.onCommit?.(instance, 'before')
    return commits
  }

  #accepted(commits: readonly Commit[], {topics}: ResponseOf<8 | 28>): Commit[] {
    return commits.filter(({topic, partition}) =>
      topics.some(
        t => this.#topicOf(t) === topic && t.partitions.some(p => p.partitionIndex === partition && p.errorCode === 0),
      ),
    )
  }

  #committed(instance: number, commits: readonly Commit[]): void {
    const {progress, now} = this.#o
    const advancing = commits.filter(commit => progress.advances(commit))
    for (const commit of advancing) progress.committed({...commit, answeredAtMs: now()})
    if (advancing.length > 0) this.onCommit?.(instance, 'after')
  }
}

/** Producers treat DUPLICATE_SEQUENCE_NUMBER as success, because the batch is already in the log. */
function isWritten(errorCode: number): boolean {
  return errorCode === 0 || errorCode === KafkaError.DUPLICATE_SEQUENCE_NUMBER
}

/** The offset range of these batches; the end is exclusive. */
function offsetsIn(records: Uint8Array): {from: number; to: number} | undefined {
  let span: {from: number; to: number} | undefined
  for (let at = 0; at + BATCH_HEADER_BYTES <= records.length; ) {
    const {baseOffset, bytes, lastOffsetDelta} = readBatchHeader(records, at)
    if (bytes < BATCH_HEADER_BYTES || at + bytes > records.length) break
    span = {from: span?.from ?? baseOffset, to: baseOffset + lastOffsetDelta + 1}
    at += bytes
  }
  return span
}
