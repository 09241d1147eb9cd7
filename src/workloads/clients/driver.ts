import type {Offset} from '../../base/ids.ts'

/** The clients of the basic workload and of final reads: Kafka client libraries, or a `LogClient`. */
export interface LogDriver {
  /** Resolves when the topic can be written to. Returns false if it may have existed before. */
  createTopic(topic: string, partitions: number, replicas: number): Promise<boolean>
  appender(name: string, kind: ProducerKind): Promise<LoadProducer>
  reader(name: string): Promise<LogReader>
  /** Closes a reader. Never throws. */
  drop(reader: LogReader): Promise<void>
  closeAll(): Promise<void>
}

/** `other`: like `plain`, which never retries, but from the second client library. */
export type ProducerKind = 'idempotent' | 'plain' | 'other'

/** Reads partitions without a consumer group. */
export interface LogReader {
  /** A new leader may report an old end of the log, even to `logEnd`. */
  readonly endMayLag?: true
  /** Waits up to `waitMs` for a record. `committed` leaves out open and aborted transactions. */
  fetch(topic: string, partition: number, from: Offset, waitMs: number, committed?: boolean): Promise<Fetched>
  logStart(topic: string, partition: number): Promise<Offset>
  logEnd(topic: string, partition: number): Promise<Offset>
  disconnect(): Promise<void>
}

export interface Fetched {
  highWatermark: Offset
  records: Array<{offset: Offset; value: string; key?: string}>
  /** The offset after everything in the response, including markers and aborted records. */
  next: Offset
  lastStable?: Offset
}

/** A producer that writes one record at a time. */
export interface LoadProducer {
  /** It retries internally, so its last error says nothing about earlier attempts. */
  retries: boolean
  /** Resolves to the record's offset; undefined with acks=0. */
  send(record: {topic: string; partition: number; value: string; acks: -1 | 0 | 1}): Promise<Offset | undefined>
  /** Does it rediscover the leader by itself after this error? If not, it is replaced. */
  findsLeaderAfter(error: string): boolean
  /** Never throws. */
  close(): Promise<void>
}
