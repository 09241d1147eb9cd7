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

/** Appends records to one partition, one at a time, and records each outcome. */
export class Appender {
  readonly spec: AppenderSpec
  readonly #driver: Pick<LogDriver, 'appender'>
  readonly #history: Recorder
  #producer: LoadProducer | undefined
  #incarnation = 1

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
  async append(value: string, invoked?: () => void): Promise<{offset: Offset | undefined} | undefined> {
    const producer = this.#producer
    // Connecting uses up this call, because the workload may be stopped meanwhile.
    if (!producer) return void (await this.connect().catch(() => undefined))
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
      // As in Jepsen, a process issues nothing after an operation with an unknown outcome.
      if (result === 'info') this.#incarnation++
      if (result === 'info' && !producer.findsLeaderAfter(error)) await this.close()
      return undefined
    }
  }

  async close(): Promise<void> {
    await this.#producer?.close()
    this.#producer = undefined
  }
}
