import type {CheckName} from './checks/index.ts'

/** The checks of the disks of all nodes, after all of them were killed. */
export const DISK_CHECKS = [
  'records-sound',
  'payloads-decode',
  'log-without-holes',
  'hard-state-fits-log',
  'one-vote-a-term',
  'acknowledged-on-quorum',
  'logs-match',
] as const satisfies readonly CheckName[]

/** The checks of a client history in which everything was read back. */
export const HISTORY_CHECKS = [
  'no-lost-write',
  'all-read-back',
  'one-record-an-offset',
  'no-duplicate',
  'order-kept',
  'nothing-skipped',
  'nothing-vanished',
  'nothing-refused-is-read',
  'real-time-order',
] as const satisfies readonly CheckName[]

/** The additional checks of a client history with transactions. */
export const TRANSACTION_CHECKS = [
  'nothing-open-is-read',
  'transactions-whole',
  'no-transaction-hangs',
  'group-offsets-kept',
] as const satisfies readonly CheckName[]
