import type {BrokerRules, EngineDefinition} from '../api.ts'

export const RULES = {
  leaderWithinMs: 5_000,
  sessionTimeoutMs: 1_000,
  exitsOnDiskError: true,
  leadsWithoutQuorum: false,
  servesStaleMetadata: false,
  highWatermarkMayLag: false,
  cutsAndFetchesAgain: false,
  catchesUpByIsr: false,
  loadAcks: 'all',
  // `retention.bytes` counts whole WAL segments, in which every batch and every HardState is padded to a sector.
  recordOverheadBytes: 4_096,
  conformsWith: {},
  differsFromKafka: [
    'leader-only-reads',
    'linearizable-metadata',
    'durable-log-bounds',
    'strict-validation',
    'partition-limit',
    'small-segments',
    'prompt-deletion',
    'nonempty-logs',
    'one-controller',
    'rotating-leaders',
    'optional-acls',
  ],
} satisfies BrokerRules

export const REPORTED = [
  'partition-raft',
  'raft-members',
  'state-hash',
  'pushed-changes',
  'quiescence',
] satisfies EngineDefinition['reports']
