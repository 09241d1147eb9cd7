import {endOf} from '../protocol/client/consumer.ts'
import type {KafkaCluster} from '../protocol/client/metadata.ts'
import {TopicReader} from '../protocol/client/topic-reader.ts'
import {partitionName} from './checks/evidence.ts'
import type {TopicPartition} from './members.ts'
import type {Outputs} from './outputs.ts'
import {cannotTest, REQUEST_MS} from './spec.ts'

/** Reads output partitions from their beginning, as a `read_committed` consumer. */
export class Readers {
  readonly #connect: () => KafkaCluster
  readonly #control: KafkaCluster
  readonly #outputs: Outputs
  readonly #onError: (error: unknown) => void
  readonly #readers = new Map<string, TopicPartition & {reader: TopicReader}>()

  /** Each reader gets its own connections, because a waiting fetch delays the requests behind it. */
  constructor(connect: () => KafkaCluster, outputs: Outputs, onError: (error: unknown) => void) {
    this.#connect = connect
    this.#control = connect()
    this.#outputs = outputs
    this.#onError = onError
  }

  follow({topic, partition}: TopicPartition): void {
    const name = partitionName({topic, partition})
    if (this.#readers.has(name)) return
    const reader = new TopicReader(this.#connect(), {
      topic,
      partitions: [partition],
      fromBeginning: true,
      withinMs: REQUEST_MS,
      prepare: records => this.#outputs.prepare(topic, records),
      record: (_, record) => {
        try {
          this.#outputs.record(topic, partition, record)
        } catch (error) {
          this.#onError(error)
        }
      },
      oldMessage: async () => 'its format is older than Kafka 0.11',
      unreadable: ({firstOffset, why}) => this.#onError(cannotTest(`${name}@${firstOffset} cannot be read: ${why}`)),
    })
    this.#readers.set(name, {topic, partition, reader})
    reader.run().catch(this.#onError)
  }

  /**
   * Returns a test for whether everything up to the current high watermarks has been read. An open transaction delays
   * that. Undefined: a partition has no leader.
   */
  async mark(): Promise<(() => boolean) | undefined> {
    const tests: Array<() => boolean> = []
    for (const {topic, partition, reader} of this.#readers.values()) {
      const end = await endOf(this.#control, 'latest', {topic, partition, withinMs: REQUEST_MS})
      if ('error' in end) return undefined
      tests.push(() => (reader.reached(partition) ?? -1) >= end.offset)
    }
    return () => tests.every(test => test())
  }

  stop(): void {
    for (const {reader} of this.#readers.values()) reader.stop()
  }
}
