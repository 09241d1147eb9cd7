/**
 * Every check, by the name that labs use and by its id, which is what reports, `--json` and docs/checks.md use. D is
 * about disks, L about live nodes, H about the clients' history, and P about processes.
 */
export const CHECK_IDS = {
  'records-sound': 'D1',
  'payloads-decode': 'D2',
  'log-without-holes': 'D3',
  'hard-state-fits-log': 'D4',
  'one-vote-a-term': 'D5',
  'snapshots-sound': 'D6',
  'acknowledged-on-quorum': 'D7',
  'acknowledged-by-leader-on-disk': 'D7o',
  'hard-state-recovered': 'D8',
  'entries-recovered': 'D8e',
  'nothing-taken-back': 'D9',
  'one-leader-a-term': 'L1',
  'term-never-falls': 'L2',
  'commit-never-falls': 'L3',
  'same-state': 'L4',
  'leader-has-committed': 'L5',
  'logs-match': 'L6',
  'same-members': 'L7',
  'leader-elected': 'L8',
  'leader-in-logs': 'L8o',
  'rejoined-and-caught-up': 'L8r',
  'writes-go-on': 'L8w',
  'same-topics': 'L9',
  'topics-as-ordered': 'L9a',
  'no-lost-write': 'H1',
  'nothing-without-quorum': 'H1m',
  'all-read-back': 'H2',
  'one-record-an-offset': 'H3',
  'no-duplicate': 'H4',
  'order-kept': 'H5',
  'nothing-skipped': 'H6',
  'nothing-vanished': 'H7',
  'nothing-refused-is-read': 'H8',
  'nothing-open-is-read': 'H9',
  'real-time-order': 'H10',
  'group-offsets-kept': 'H11',
  'newest-value-stays': 'H12',
  'transactions-whole': 'H13',
  'no-transaction-hangs': 'H14',
  'fault-happened': 'P0',
  'damage-refused': 'P2',
  'nobody-died-alone': 'P5',
} as const

export type CheckName = keyof typeof CHECK_IDS
export type CheckId = (typeof CHECK_IDS)[CheckName]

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

/** What else holds of a client history with transactions. */
export const TRANSACTION_CHECKS = [
  'nothing-open-is-read',
  'transactions-whole',
  'no-transaction-hangs',
  'group-offsets-kept',
] as const satisfies readonly CheckName[]
