import type {CheckName} from './definitions/index.ts'

/** The checks of the disks of all nodes, after all of them were killed. */
export const DISK_CHECKS = [
  'records-valid',
  'payloads-decode',
  'log-without-holes',
  'hard-state-fits-log',
  'one-vote-per-term',
  'acknowledged-on-quorum',
  'logs-match',
] as const satisfies readonly CheckName[]

/** The checks of a client history in which everything was read back. */
export const HISTORY_CHECKS = [
  'no-lost-write',
  'all-read-back',
  'one-record-per-offset',
  'no-duplicate',
  'order-kept',
  'nothing-skipped',
  'nothing-vanished',
  'no-aborted-read',
  'real-time-order',
] as const satisfies readonly CheckName[]

/** The additional checks of a client history with transactions. */
export const TRANSACTION_CHECKS = [
  'no-uncommitted-read',
  'transactions-atomic',
  'no-transaction-hangs',
  'group-offsets-kept',
] as const satisfies readonly CheckName[]
