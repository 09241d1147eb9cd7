// The checks that a run makes although its lab has not asked for them, as when the lab ends early.
import type {CheckName} from '../checks/definitions/index.ts'

/** Raft's invariants that the nodes' reports alone can show. Every run ends with them. */
export const RAFT_INVARIANTS: readonly CheckName[] = [
  'one-leader-per-term',
  'term-monotonic',
  'vote-kept',
  'commit-monotonic',
  'leader-has-committed',
]
/** Invariants that hold at all times, under any fault. */
export const ALWAYS_HOLD: readonly CheckName[] = ['no-unexpected-exit', ...RAFT_INVARIANTS]
/** Checks of what a node recovers at a restart. They apply unless the lab damaged its disk. */
export const RESTARTS_HOLD: readonly CheckName[] = ['hard-state-recovered', 'entries-recovered']
/** Invariants of the files on disk. They apply unless the lab damaged them. */
export const DISKS_HOLD: readonly CheckName[] = [
  'records-valid',
  'log-without-holes',
  'hard-state-fits-log',
  'one-vote-per-term',
  'logs-match',
]
