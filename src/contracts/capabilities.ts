/** What an engine may offer besides faults. Suites, steps and checks name the capabilities that they need. */
export type Capability =
  /** Role and term of each node in the metadata group, while it runs. */
  | 'raft-state'
  /** Every partition is a Raft group whose state the nodes report. */
  | 'partition-raft'
  /** Term and vote that a node has after a restart. */
  | 'recovered-state'
  /** Term and vote, read from a data directory. */
  | 'disk-reader'
  /** The entries of the Raft logs, read from a data directory. */
  | 'disk-entries'
  /** The records of clients, read from a data directory. */
  | 'disk-records'
  /** A list of the files that may be damaged. */
  | 'damage'
  /** Clients speak Kafka's protocol. */
  | 'kafka-protocol'
