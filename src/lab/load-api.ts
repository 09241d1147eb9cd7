import type {WorkloadName} from '../base/contracts/workload-names.ts'
import type {AnyWorkload} from '../workloads/calls/definition.ts'

/** What `load.start` runs. Workloads that the broker does not support are left out. */
export interface LoadSpec {
  /** Writes per second over all producers. Default: 600. `--rate` overrides it. */
  rate?: number
  /**
   * Default: `all`. With `mixed`, each partition has an idempotent and a plain producer with acks=all, one with acks=1
   * and one with acks=0, and `load.acknowledged` counts only acks=all. An engine's own client ignores this option.
   */
  acks?: 'all' | '1' | '0' | 'mixed'
  topic?: string
  /** Default: 3. */
  partitions?: number
  /** Producers of each kind per partition, each with one write in flight. Default: 1. */
  producers?: number
  /**
   * Consumer groups, for check `group-offsets-kept`. Each has one member that commits what it has read, while another
   * client polls the committed offsets. Default: 0.
   */
  groups?: number
  /** Keys in an additional compacted topic. They are continually overwritten and sometimes deleted. Default: 0. */
  keys?: number
  /**
   * Transactional producers. In each transaction, a producer reads from the topic, writes to several partitions of a
   * second topic, and commits its group's offset. One transaction in four is aborted. Consumers read the second topic
   * at both isolation levels. Default: 0.
   */
  transactions?: number
  /**
   * How long each transaction stays open, so that faults hit open transactions. While `load.committed` waits, they
   * commit at once. Default: 0.
   */
  transactionOpenMs?: number
  /** Use only idempotent producers, which retry until they get a response. Without broker support they are plain. */
  idempotent?: true
  /** Replication factor, limited to the number of nodes. Default: the cluster's, usually 3. */
  replicas?: number
  /**
   * Also run the background workload. It creates, extends and deletes topics, joins a group and commits offsets, writes
   * single records and large batches, and deletes records. See `Load.whyNoBackground`.
   */
  background?: boolean
  /** Further workloads, each with its own topics and check: built-in ones by name, and those of `defineWorkload`. */
  workloads?: 'all' | ReadonlyArray<WorkloadName | AnyWorkload>
  /**
   * The features that these workloads use, with their weights, such as `{'watch.compact': 4}`. A feature that is not
   * listed is left out. Default: each workload makes its usual calls.
   */
  mix?: Readonly<Record<string, number>>
}
