import {utf8} from '../base/bytes.ts'
import type {LogAddress} from '../base/contracts/log-client.ts'
import type {Offset} from '../base/ids.ts'
import type {Operation} from '../checks/evidence.ts'
import {deleteRecords} from '../protocol/client/admin.ts'
import {endOf, type Fetched, fetchFrom} from '../protocol/client/consumer.ts'
import type {GroupOffsets} from '../protocol/client/group-offsets.ts'
import type {KafkaCluster} from '../protocol/client/metadata.ts'
import type {Producer, Sent} from '../protocol/client/producer.ts'
import type {Recorder} from './recorder.ts'

/** The process that issues an operation, and its partition. */
type Target = LogAddress & {process: string}
type Result<T> = Promise<T | {error: string}>

/** chronik's Kafka client with every operation recorded. It runs on real clusters and in the simulator. */
export class RecordingClient {
  readonly kafka: KafkaCluster
  readonly #history: Recorder
  readonly #withinMs: number

  /** `withinMs`: the time limit for each request. */
  constructor(kafka: KafkaCluster, history: Recorder, withinMs: number) {
    this.kafka = kafka
    this.#history = history
    this.#withinMs = withinMs
  }

  /** Sends one batch. Each value is an operation of its own. */
  async send(at: Target, producer: Producer, values: readonly string[], key?: Uint8Array): Promise<Sent> {
    const {acks, idempotent} = producer.options
    const sends = values.map(value => this.#history.invoke({...at, do: 'send', value, acks, idempotent}))
    const records = values.map(value => ({key, value: utf8(value)}))
    const sent = await producer.sendAll(at.topic, at.partition, records)
    for (const [n, send] of sends.entries())
      if (sent.result === 'ok') this.#history.acknowledged(send, sent.offset + n)
      else this.#history.ended(send, sent.result, sent.error)
    return sent
  }

  async read(at: Target, from: Offset, waitMs = 0): Result<Fetched> {
    const read = this.#history.invoke({...at, do: 'read', from})
    const result = await fetchFrom(this.kafka, at.topic, at.partition, from, {withinMs: this.#withinMs, waitMs})
    if (this.#succeeded(read, result)) this.#history.read(read, result.records, result.highWatermark)
    return result
  }

  async listOffset(at: Target, which: 'earliest' | 'latest'): Result<{offset: Offset}> {
    const list = this.#history.invoke({...at, do: 'list'})
    const result = await endOf(this.kafka, which, {...at, withinMs: this.#withinMs})
    if (this.#succeeded(list, result))
      this.#history.done(list, which === 'earliest' ? {logStart: result.offset} : {highWatermark: result.offset})
    return result
  }

  /** Deletes the records below `offset`. Returns true if that was acknowledged. */
  async deleteRecords(at: Target, offset: Offset): Promise<boolean> {
    const deletion = this.#history.invoke({...at, do: 'delete', offset})
    const result = await deleteRecords(this.kafka, {...at, withinMs: this.#withinMs}, offset)
    if (this.#succeeded(deletion, result)) this.#history.done(deletion, result)
    return !('error' in result)
  }

  /** Commits a group's offset. Returns true if that was acknowledged. */
  async commit(at: Target & {group: string}, by: Pick<GroupOffsets, 'commit'>, offset: Offset): Promise<boolean> {
    const commit = this.#history.invoke({...at, do: 'commit', offset})
    const result = await by.commit(at.topic, at.partition, offset)
    if (this.#succeeded(commit, result)) this.#history.done(commit)
    return !('error' in result)
  }

  /** Fetches a group's committed offset. Returns true if the coordinator responded with one, or with none. */
  async committed(at: Target & {group: string}, by: GroupOffsets): Promise<boolean> {
    const fetch = this.#history.invoke({...at, do: 'committed'})
    const result = await by.read(at.topic, at.partition)
    if (this.#succeeded(fetch, result)) this.#history.acknowledged(fetch, result.offset < 0 ? undefined : result.offset)
    return !('error' in result)
  }

  /** Records an error as an unknown outcome: the broker may still carry out the request. */
  #succeeded<T extends object>(operation: Operation, result: T | {error: string}): result is T {
    if ('error' in result) this.#history.ended(operation, 'info', result.error)
    return !('error' in result)
  }
}
