import {BATCH_HEADER_BYTES, RECORD_OVERHEAD_MAX} from '../kafka/record-batch.ts'
import type {Producer, Sent} from './producer.ts'

const RECORDS_MAX = 10_000

export interface BatchWriterOptions {
  topic: string
  key: Uint8Array | undefined
  /** The partition for the nth value. */
  partitionOf(n: number): number
  /** The topic refuses larger batches. */
  batchBytesMax: number
  /** For acks=0, which has no response. Resolves to false if the broker may not have read the request. */
  sendWithoutAcks?(partition: number, send: () => Promise<Sent>): Promise<boolean>
}

/** Why values were not written, and how many. */
export interface Failed {
  error: string
  message?: string
}

/**
 * Writes values in order. The first batch is sent at once, and the next one accumulates while it is in flight. Nothing
 * is sent after a failure.
 */
export class BatchWriter {
  readonly #producer: Pick<Producer, 'sendAll'>
  readonly #o: BatchWriterOptions
  #waiting: Uint8Array[] = []
  #next = 0
  /** How many values were taken from `#waiting`. */
  #taken = 0
  #writing: Promise<void> | undefined
  waitingBytes = 0
  /** Acknowledged values; with acks=0 those that were sent. */
  written = 0
  #refused = 0
  failed: Failed | undefined

  constructor(producer: Pick<Producer, 'sendAll'>, options: BatchWriterOptions) {
    this.#producer = producer
    this.#o = options
  }

  /** Values that were sent without a response, so their outcome is unknown. */
  get unanswered(): number {
    return this.#taken - this.written - this.#refused
  }

  /** Values that were certainly not written. */
  get unsent(): number {
    return this.#refused + this.#waiting.length - this.#next
  }

  add(values: readonly Uint8Array[]): void {
    for (const value of values) {
      this.#waiting.push(value)
      this.waitingBytes += value.length
    }
    if (this.#next < this.#waiting.length) this.#writing ??= this.#write()
  }

  /** Resolves when everything added so far is written, or after a failure. */
  async settled(): Promise<void> {
    await this.#writing
  }

  async #write(): Promise<void> {
    while (this.#next < this.#waiting.length && !this.failed) {
      const {topic, key, sendWithoutAcks} = this.#o
      const sends = [...this.#batches()].map(async ([partition, values]) => {
        const records = values.map(value => ({key, value}))
        const send = (): Promise<Sent> => this.#producer.sendAll(topic, partition, records)
        if (!sendWithoutAcks) this.#ended(await send(), values.length)
        else if (await sendWithoutAcks(partition, send)) this.written += values.length
        else this.#ended({result: 'info', error: 'the connection was lost'}, values.length)
      })
      await Promise.all(sends)
    }
    this.#writing = undefined
  }

  /** The next values by partition, until one batch is full. */
  #batches(): Map<number, Uint8Array[]> {
    const {key, batchBytesMax, partitionOf} = this.#o
    const batches = new Map<number, {bytes: number; values: Uint8Array[]}>()
    for (; this.#next < this.#waiting.length; this.#next++, this.#taken++) {
      const value = this.#waiting[this.#next]
      const partition = partitionOf(this.#taken)
      const batch = batches.get(partition) ?? {bytes: BATCH_HEADER_BYTES, values: []}
      const bytes = value.length + (key?.length ?? 0) + RECORD_OVERHEAD_MAX
      if (batch.values.length > 0 && (batch.bytes + bytes > batchBytesMax || batch.values.length === RECORDS_MAX)) break
      batch.values.push(value)
      batch.bytes += bytes
      batches.set(partition, batch)
      this.waitingBytes -= value.length
    }
    if (this.#next === this.#waiting.length) {
      this.#waiting = []
      this.#next = 0
    }
    return new Map([...batches].map(([partition, {values}]) => [partition, values]))
  }

  #ended(sent: Sent, count: number): void {
    if (sent.result === 'ok') this.written += count
    else {
      if (sent.result === 'fail') this.#refused += count
      this.failed ??= {error: sent.error, message: sent.message}
    }
  }
}
