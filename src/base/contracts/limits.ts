// What a verdict does not cover. The last line of a run names each limit.

export type LimitId =
  | 'durability'
  | 'fsyncs'
  | 'outside-files'
  | 'mapped-writes'
  | 'io-uring'
  | 'aio-errors'
  | 'unsupported-requests'
  | 'failing-requests'
  | 'concurrent-writers'
  | 'large-values'
  | 'sampled-keys'
  | 'untraced-operations'
  | 'unusable-traces'
  | 'stacks'
  | 'raft-events'
  | 'unrepeatable-damage'
  | 'accepted-everywhere'
  | 'after-accepted'
  | 'power-loss-of-all-nodes'
  | 'memory-disk'
  | 'votes'
  | 'last-index'
  | 'entry-contents'
  | 'waived'
  | 'missed-moment'
  | 'undrawn-faults'
  | 'stale-reads'
  | 'late-requests'
  | 'service-risks'
  | 'service-blind-spots'

/** Something that a run has not tested, and in which the program could lose what it has promised. */
export interface Limit {
  id: LimitId
  /** A few words that follow "not tested:". */
  what: string
  /** The reason in whole sentences, and what would lift the limit. */
  why: string
}
