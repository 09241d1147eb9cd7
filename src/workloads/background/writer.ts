import {utf8} from '../../base/bytes.ts'
import {Producer} from '../../protocol/client/producer.ts'
import {REQUEST_MS, type Worker, type WorkerContext} from './worker.ts'

const BATCH_RECORDS = 16
/** The key pads the batch, because a history stores values but not keys. */
const PADDING = utf8('.'.repeat(2_048))

/** A producer, idempotent if possible, that writes a single small record and a batch of 32 KiB in turns. */
export class Writer implements Worker {
  readonly #context: WorkerContext
  readonly #deliveryMs: number
  #producer: Producer | undefined
  #incarnation = 0
  #values = 0

  /** A batch is retried for `deliveryMs`. */
  constructor(context: WorkerContext, deliveryMs: number) {
    this.#context = context
    this.#deliveryMs = deliveryMs
  }

  async run(): Promise<void> {
    const {client, log} = this.#context
    for (let isLarge = true; await this.#context.rest(1); isLarge = !isLarge)
      if (await this.#write(isLarge))
        await this.#context.acknowledged(isLarge ? 'batch' : 'record', client.kafka.knownLeader(log.topic, 0))
  }

  /** True when it was acknowledged. */
  async #write(isLarge: boolean): Promise<boolean> {
    const {client, log, unsupported} = this.#context
    if (!this.#producer) {
      const times = {requestMs: REQUEST_MS, deliveryMs: this.#deliveryMs}
      this.#producer = new Producer(client.kafka, {acks: -1, idempotent: !unsupported.idempotence, ...times})
      this.#incarnation++
    }
    const values = Array.from({length: isLarge ? BATCH_RECORDS : 1}, () => `${log.topic}.${++this.#values}`)
    const at = {process: `crowd-writer.${this.#incarnation}`, ...log}
    const sent = await client.send(at, this.#producer, values, isLarge ? PADDING : undefined)
    // After an unknown outcome, the next sequence number is unknown too.
    if (sent.result === 'info') this.#producer = undefined
    return sent.result === 'ok'
  }
}
