import type {LoadProducer, LogDriver, ProducerKind} from './driver.ts'
import {KafkaClients} from './kafkajs.ts'
import {kafkajsProducer, secondClient} from './producers.ts'

/** Runs the basic workload over kafkajs and @platformatic/kafka, whose codecs are independent of chronik's. */
export class KafkaDriver extends KafkaClients implements LogDriver {
  readonly #others = new Set<LoadProducer>()

  async appender(name: string, kind: ProducerKind): Promise<LoadProducer> {
    if (kind !== 'other') return kafkajsProducer(this, name, kind === 'idempotent')
    const producer = (await secondClient()).secondProducer(name, this.bootstrap(), this.access)
    this.#others.add(producer)
    return {...producer, close: () => this.#close(producer)}
  }

  override async closeAll(): Promise<void> {
    await Promise.all([super.closeAll(), ...[...this.#others].map(producer => this.#close(producer))])
  }

  async #close(producer: LoadProducer): Promise<void> {
    if (this.#others.delete(producer)) await producer.close()
  }
}
