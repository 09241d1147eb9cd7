import {type Lacks, type Need, type UnmetNeed, unmetNeed} from '../contracts/capabilities.ts'
import {CHECK_IDS, type CheckId, type CheckName} from './check-ids.ts'

/** What a check examines. `processes` alone says nothing about a broker's data. */
export type EvidenceSource = 'client history' | 'Raft state' | 'disk contents' | 'processes'

interface CheckNeeds {
  source: EvidenceSource
  needs: readonly Need[]
}

const clients = (...needs: Need[]): CheckNeeds => ({source: 'client history', needs})
const raft = (...needs: Need[]): CheckNeeds => ({source: 'Raft state', needs: ['raft-state', ...needs]})
const disks = (...needs: Need[]): CheckNeeds => ({source: 'disk contents', needs: ['disk-reader', ...needs]})
const processes = (...needs: Need[]): CheckNeeds => ({source: 'processes', needs})

export const CHECK_NEEDS: Readonly<Record<CheckName, CheckNeeds>> = {
  'records-sound': disks('disk-entries'),
  'payloads-decode': disks('disk-entries'),
  'log-without-holes': disks('disk-entries'),
  'hard-state-fits-log': disks('disk-entries'),
  'one-vote-a-term': disks(),
  // Of other snapshots, a disk reading has only the index and term.
  'snapshots-sound': disks('disk-entries', 'internals'),
  'acknowledged-on-quorum': disks('disk-records'),
  'acknowledged-by-leader-on-disk': disks('disk-records'),
  'hard-state-recovered': disks('recovered-state'),
  'entries-recovered': disks('disk-entries', 'recovered-state'),
  'nothing-taken-back': disks(),
  'one-leader-a-term': raft(),
  'term-never-falls': raft('per-node-state'),
  'commit-never-falls': raft('per-node-state'),
  'same-state': raft('internals'),
  // Other engines report the end of their logs only periodically.
  'leader-has-committed': raft('internals'),
  'logs-match': disks('disk-entries', 'peers'),
  'same-members': raft(),
  'leader-elected': raft(),
  'leader-in-logs': disks('recovered-state'),
  'rejoined-and-caught-up': processes('replica-state'),
  'writes-go-on': clients(),
  'same-topics': clients('kafka-protocol'),
  'topics-as-ordered': clients('kafka-protocol'),
  'no-lost-write': clients(),
  'nothing-without-quorum': clients(),
  'all-read-back': clients(),
  'one-record-an-offset': clients(),
  'no-duplicate': clients(),
  'order-kept': clients(),
  'nothing-skipped': clients(),
  'nothing-vanished': clients(),
  'nothing-refused-is-read': clients(),
  'nothing-open-is-read': clients('transactions'),
  'real-time-order': clients(),
  'group-offsets-kept': clients('groups'),
  'newest-value-stays': clients('compaction'),
  'transactions-whole': clients('transactions'),
  'no-transaction-hangs': clients('transactions'),
  'fault-happened': processes(),
  'damage-refused': disks('disk-entries', 'recovered-state'),
  'nobody-died-alone': processes(),
}

const NAMES = Object.keys(CHECK_IDS) as readonly CheckName[]
const BY_ID = Object.fromEntries(NAMES.map(name => [CHECK_IDS[name], CHECK_NEEDS[name]])) as Record<CheckId, CheckNeeds>

export function sourceOf(check: CheckId): EvidenceSource {
  return BY_ID[check].source
}

/** Why a check does not apply to a cluster; undefined if it does. */
export function unmetNeedOf(check: CheckId, lacks: Lacks | undefined): UnmetNeed | undefined {
  return unmetNeed(lacks, BY_ID[check].needs)
}

/**
 * The checks that an engine with these `lacks` gains by offering all of `added`. Without `lacks`: every check that
 * depends on one of them.
 */
export function checksAddedBy(added: readonly Need[], lacks: Lacks = {}): CheckName[] {
  const withReason = (reason?: string): Lacks => ({...lacks, ...Object.fromEntries(added.map(need => [need, reason]))})
  const [before, after] = [withReason('not offered'), withReason(undefined)]
  return NAMES.filter(name => unmetNeedOf(CHECK_IDS[name], before) && !unmetNeedOf(CHECK_IDS[name], after))
}
