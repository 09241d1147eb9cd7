import type {Fetched} from '../../protocol/client/consumer.ts'
import type {CheckedClient, LogClientSource} from './checked-client.ts'
import {OperationFailed} from './classify.ts'
import type {LoadProducer, LogDriver, LogReader} from './driver.ts'

/** Runs the basic workload over a `LogClient`. Each producer and reader has a client of its own. */
export class LogClientDriver implements LogDriver {
  readonly #source: Pick<LogClientSource, 'open'>
  readonly #createMs: number
  readonly #open = new Set<CheckedClient>()

  /** `createMs`: for how long the creation of a topic is retried. */
  constructor(source: Pick<LogClientSource, 'open'>, createMs: number) {
    this.#source = source
    this.#createMs = createMs
  }

  /** A log client does not report whether the topic is new. */
  async createTopic(topic: string, partitions: number, replicas: number): Promise<false> {
    const client = this.#source.open()
    const error = await client.create(topic, {partitions, replicas}, this.#createMs)
    await client.close()
    if (error !== undefined) throw new OperationFailed('info', error)
    return false
  }

  async appender(): Promise<LoadProducer> {
    const client = this.#client()
    return {
      retries: false,
      async send(record) {
        const sent = await client.append(record, record.value)
        if (sent.result === 'ok') return sent.offset
        throw new OperationFailed(sent.result, sent.error)
      },
      findsLeaderAfter: () => true,
      close: () => this.#close(client),
    }
  }

  async reader(): Promise<LogReader> {
    const client = this.#client()
    const fetch = async (topic: string, partition: number, from: number): Promise<Fetched> => {
      const fetched = await client.read({topic, partition}, from)
      if ('error' in fetched) throw new OperationFailed('info', fetched.error)
      return fetched
    }
    return {
      endMayLag: true,
      fetch,
      logStart: async () => 0,
      logEnd: async (topic, partition) => (await fetch(topic, partition, 0)).highWatermark,
      disconnect: () => this.#close(client),
    }
  }

  drop(reader: LogReader): Promise<void> {
    return reader.disconnect()
  }

  async closeAll(): Promise<void> {
    await Promise.all([...this.#open].map(client => this.#close(client)))
  }

  #client(): CheckedClient {
    const client = this.#source.open()
    this.#open.add(client)
    return client
  }

  #close(client: CheckedClient): Promise<void> {
    this.#open.delete(client)
    return client.close()
  }
}
