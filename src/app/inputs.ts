import type {Input} from './checks/evidence.ts'
import {IDS_MAX} from './ids.ts'
import type {Progress} from './progress.ts'
import type {Prepared, Sender} from './senders.ts'
import type {Serde} from './serde/serde.ts'
import {PARTITIONS} from './spec.ts'
import {KEYS, type Templates} from './templates.ts'

const TICK_MS = 25
/** One input is sent this often whatever the backlog: a consumer that skipped the backlog needs a new record. */
const TRICKLE_MS = 1_000
const BATCH_BYTES_MAX = 512 << 10
const TEXT_MAX = 100

export interface InputsOptions {
  templates: Templates
  serde: Serde
  sender: Sender
  progress: Progress
  /** Inputs per second, and the largest backlog. */
  rate: number
  partitionOf(key: Uint8Array): number
  now(): number
  onError(error: unknown): void
}

/** Generates inputs at a steady rate, and delivers those of each queue in the order of their numbers. */
export class Inputs {
  readonly #o: InputsOptions
  /** A queue exists while it is being sent. */
  readonly #queues = new Map<string, Prepared[]>()
  #timer: NodeJS.Timeout | undefined
  #due = 0
  #tickedMs = 0
  /** Why the last unacknowledged input failed. */
  lastError: string | undefined

  constructor(options: InputsOptions) {
    this.#o = options
  }

  /** Sends inputs until `hold` is called, or until the run has `total` of them. */
  flow(total = IDS_MAX): void {
    this.hold()
    this.#tickedMs = performance.now()
    this.#timer = setInterval(() => {
      try {
        this.#tick(total)
      } catch (error) {
        this.hold()
        this.#o.onError(error)
      }
    }, TICK_MS)
  }

  hold(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
  }

  /** Gives up on the inputs that are still queued. */
  cancel(): void {
    this.hold()
    for (const queue of this.#queues.values())
      for (const {input} of queue.splice(0)) this.#o.progress.settled(input, 'fail')
  }

  /** Sends the acknowledged inputs of another session, with the same ids and timestamps. */
  replay(inputs: readonly Input[]): void {
    for (const {timestamp, result} of inputs) {
      const prepared = this.#next(timestamp)
      if (result === 'ok') this.#enqueue(prepared)
      else this.#o.progress.settled(prepared.input, 'fail')
    }
  }

  /** No input is in flight, and no more are generated. */
  get areSettled(): boolean {
    return this.#timer === undefined && this.#queues.size === 0
  }

  #tick(total: number): void {
    const {now, progress, rate, sender} = this.#o
    const {inputs} = progress.seen
    const atMs = performance.now()
    this.#due = Math.min(this.#due + (rate * (atMs - this.#tickedMs)) / 1_000, rate)
    this.#tickedMs = atMs
    const queued = [...this.#queues.values()].reduce((sum, queue) => sum + queue.length, 0)
    const trickle = now() - (inputs.at(-1)?.sentAtMs ?? 0) > TRICKLE_MS ? 1 : 0
    const allowed = Math.min(
      Math.max(rate - progress.backlog, trickle),
      KEYS * sender.batchMax - queued,
      total - inputs.length,
    )
    for (let sent = 0; this.#due >= 1 && sent < allowed; this.#due--, sent++) this.#enqueue(this.#next(Date.now()))
    if (inputs.length >= total) this.hold()
  }

  #next(timestamp: number): Prepared {
    const {now, partitionOf, progress, serde, templates} = this.#o
    const number = progress.seen.inputs.length
    const rendered = templates.render(number, timestamp)
    const {kind, topic, key, value, placeholders} = rendered
    const record = serde.encode(rendered)
    const partition = record.key ? partitionOf(record.key) : Number(placeholders.seq) % PARTITIONS.length
    const text = value.length > TEXT_MAX ? `${value.slice(0, TEXT_MAX)}…` : value
    const input: Input = {number, kind, text, key, topic, partition, timestamp, sentAtMs: now()}
    progress.sent(input)
    return {input, rendered, record}
  }

  #enqueue(prepared: Prepared): void {
    const name = this.#o.sender.queueOf(prepared.input)
    const queue = this.#queues.get(name) ?? []
    queue.push(prepared)
    if (this.#queues.has(name)) return
    this.#queues.set(name, queue)
    // After the rest of this tick's inputs, so that they share a batch.
    queueMicrotask(() => void this.#send(name, queue).catch(this.#o.onError))
  }

  async #send(name: string, queue: Prepared[]): Promise<void> {
    const {progress, sender} = this.#o
    while (queue.length > 0) {
      const largest = Math.max(1, ...queue.slice(0, sender.batchMax).map(p => p.record.value?.length ?? 0))
      const batch = queue.splice(0, Math.min(sender.batchMax, Math.floor(BATCH_BYTES_MAX / largest) || 1))
      const sent = await sender.send(batch)
      if (sent.result !== 'ok') this.lastError = sent.error
      const first = sent.result === 'ok' ? sent.offset : undefined
      for (const [n, {input}] of batch.entries())
        progress.settled(input, sent.result, first === undefined ? undefined : first + n)
    }
    this.#queues.delete(name)
  }
}
