import type {LogAddress} from '../base/contracts/log-client.ts'
import type {Offset} from '../base/ids.ts'
import {classifyFailure} from './clients/classify.ts'
import type {LoadProducer, LogDriver, ProducerKind} from './clients/driver.ts'
import type {Recorder} from './recorder.ts'

export interface AppenderSpec extends LogAddress {
  name: string
  kind: ProducerKind
  acks: -1 | 0 | 1
}

interface Acknowledged {
  offset: Offset | undefined
}

/** Appends records to one partition, one at a time, and records each outcome. */
export class Appender {
  readonly spec: AppenderSpec
  readonly #driver: Pick<LogDriver, 'appender'>
  readonly #history: Recorder
  #producer: LoadProducer | undefined
  #incarnation = 1
  /** The send in flight. `leave` makes its `append` return. */
  #inFlight: {sinceMs: number; ended: Promise<Acknowledged | undefined>; leave(): void} | undefined

  constructor(driver: Pick<LogDriver, 'appender'>, history: Recorder, spec: AppenderSpec) {
    this.spec = spec
    this.#driver = driver
    this.#history = history
  }

  async connect(): Promise<LoadProducer> {
    this.#producer ??= await this.#driver.appender(this.spec.name, this.spec.kind)
    return this.#producer
  }

  /** Returns undefined if the send did not succeed. `invoked` is called once the operation is in the history. */
  async append(value: string, invoked?: () => void): Promise<Acknowledged | undefined> {
    const producer = this.#producer
    // Connecting uses up this call, because the workload may be stopped meanwhile.
    if (!producer) return void (await this.connect().catch(() => undefined))
    return new Promise<Acknowledged | undefined>((resolve, reject) => {
      const ended = this.#send(producer, value, invoked)
      ended.then(resolve, reject)
      this.#inFlight = {sinceMs: performance.now(), ended, leave: () => resolve(undefined)}
    }).finally(() => {
      this.#inFlight = undefined
    })
  }

  /**
   * If the send in flight began before this moment, its `append` returns now, and the next one uses a new producer.
   * The send goes on, and its outcome is recorded. Resolves to what that `append` would have returned.
   */
  async overtake(beganBeforeMs: number): Promise<Acknowledged | undefined> {
    const [send, producer] = [this.#inFlight, this.#producer]
    if (!send || !producer || send.sinceMs >= beganBeforeMs) return undefined
    this.#producer = undefined
    this.#incarnation++
    send.leave()
    return send.ended.finally(() => producer.close())
  }

  async #send(producer: LoadProducer, value: string, invoked?: () => void): Promise<Acknowledged | undefined> {
    const {acks, kind, name, partition, topic} = this.spec
    const record = {topic, partition, value, acks}
    const process = `${name}.${this.#incarnation}`
    const send = this.#history.invoke({process, do: 'send', ...record, idempotent: kind === 'idempotent'})
    invoked?.()
    try {
      const offset = await producer.send(record)
      this.#history.acknowledged(send, offset)
      return {offset}
    } catch (thrown) {
      const {result, error} = classifyFailure(thrown, producer.retries)
      this.#history.ended(send, result, error)
      if (result !== 'info' || producer !== this.#producer) return undefined
      // As in Jepsen, a process issues nothing after an operation with an unknown outcome.
      this.#incarnation++
      if (!producer.findsLeaderAfter(error)) await this.close()
      return undefined
    }
  }

  async close(): Promise<void> {
    await this.#producer?.close()
    this.#producer = undefined
  }
}
