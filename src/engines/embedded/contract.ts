import type {BrokerRules, EngineDefinition} from '../api.ts'

export const RULES = {
  leaderWithinMs: 5_000,
  leadsWithoutQuorum: false,
  servesStaleMetadata: false,
  highWatermarkMayLag: false,
  cutsAndFetchesAgain: false,
  catchesUpByIsr: false,
  loadAcks: 'all',
  // `retention.bytes` counts whole WAL segments, in which every batch and every HardState is padded to a sector.
  recordOverheadBytes: 4_096,
} satisfies BrokerRules

export const REPORTED = [
  'partition-raft',
  'raft-members',
  'state-hash',
  'pushed-changes',
  'quiescence',
] satisfies EngineDefinition['reports']
