/**
 * All that the basic workload needs from a broker. The default implementation speaks Kafka's protocol; an engine with
 * another protocol supplies its own.
 *
 * Every call gets a signal that aborts at its deadline. A call that throws has an unknown outcome. chronik retries
 * `create` and `read`, and never repeats an `append` that may have been stored. Calls to one client do not overlap.
 * A result that does not match these types makes the run's result unknown.
 */
export interface LogClient {
  /** Creates a topic. Succeeds if it already exists. */
  create(topic: string, options: {partitions: number; replicas: number; signal: AbortSignal}): Promise<void>
  /** Appends one record, and resolves when the broker has acknowledged it. Do not retry: that could write it twice. */
  append(log: LogAddress, value: string, options: {signal: AbortSignal}): Promise<AppendResult>
  /** Reads committed records in order, from the first whose offset is at least `from`. */
  read(log: LogAddress, from: number, options: {signal: AbortSignal}): Promise<ReadResult>
  /** Deletes a topic, for `topic delete`. Succeeds if it does not exist. */
  delete?(topic: string, options: {partitions: number; signal: AbortSignal}): Promise<void>
  /** Asks the partition's leader to hand over to any other replica. Without it, suites kill leaders to move them. */
  stepDown?(log: LogAddress, options: {signal: AbortSignal}): Promise<void>
  close(): void | Promise<void>
}

export interface LogAddress {
  topic: string
  /** From 0. */
  partition: number
}

/**
 * `offset` is at least 0 and grows within a partition; it may leave gaps. `rejected`: the broker's reason for refusing
 * a record that it has certainly not stored.
 */
export type AppendResult = {offset: number} | {rejected: string}

/**
 * `end` is the offset after the last committed record, so it is above every offset in `records`. It may lag around a
 * leader change. `records` may stop before `end`, but is empty only if the broker has no record between `from` and
 * `next`, which defaults to `end`. `missing`: the broker reports that the topic does not exist.
 */
export type ReadResult = {records: Array<{offset: number; value: string}>; end: number; next?: number} | {missing: true}

/**
 * Opens a client for these addresses; some brokers may be down. chronik opens several clients, and replaces one after a
 * call that did not succeed. The list is rotated each time, so a simple client can always use the first address.
 */
export type ClientFactory<Client> = (brokers: readonly Broker[]) => Client | Promise<Client>

export type LogClientFactory = ClientFactory<LogClient>

export interface Broker {
  id: number
  host: string
  port: number
}
