/** Every correctness check of a simulated run: those of `chronik verify`, and those that only a simulator can make. */
export const SIM_CHECKS: ReadonlyArray<{id: string; holds: string}> = [
  {id: 'records-valid', holds: 'log records are valid; torn writes appear only where a crash can leave them'},
  {id: 'payloads-decode', holds: 'every payload decodes as its declared type'},
  {
    id: 'log-without-holes',
    holds: 'the replayed log has no gaps, terms never decrease, and all earlier segments are present and sealed',
  },
  {id: 'hard-state-fits-log', holds: 'the HardState is consistent with the log'},
  {id: 'one-vote-per-term', holds: 'one vote per node and term, across all records and responses'},
  {id: 'snapshots-valid', holds: "each log's base snapshot is intact, with one state per group and index"},
  {id: 'acknowledged-on-quorum', holds: 'committed and acknowledged entries are fsynced on a quorum'},
  {id: 'hard-state-recovered', holds: 'a node recovers the HardState that the independent reader finds'},
  {id: 'entries-recovered', holds: 'a node recovers the entries that the independent reader finds'},
  {id: 'one-leader-per-term', holds: 'at most one leader per group and term'},
  {id: 'term-monotonic', holds: "a node's term never decreases"},
  {
    id: 'commit-monotonic',
    holds: 'the commit index and high watermark never decrease; the committed prefix never changes',
  },
  {id: 'same-state', holds: 'the same applied index means the same state'},
  {
    id: 'leader-has-committed',
    holds: 'a leader has all committed entries, and commits by counting replicas only in its own term',
  },
  {id: 'logs-match', holds: 'entries with the same index and term are identical and have the same predecessor'},
  {
    id: 'same-members',
    holds: 'the active membership matches the log; changes are applied one at a time; the leader is a member',
  },
  {id: 'elected-by-majority', holds: 'a leader has votes from a majority of its configuration'},
  {
    id: 'leader-elected',
    holds: 'after healing, every group is available and converges, and a new client gets correct responses',
  },
  {
    id: 'same-topics',
    holds: 'all nodes have the same metadata; acknowledged partition additions and reassignments take effect',
  },
  {id: 'no-lost-write', holds: 'no acknowledged write is lost'},
  {id: 'all-read-back', holds: 'the final read returns every acknowledged write'},
  {id: 'one-record-per-offset', holds: 'each offset has one value'},
  {
    id: 'no-duplicate',
    holds: 'an idempotent write appears once; no write appears in both a topic and its recreated successor',
  },
  {id: 'order-kept', holds: "each client's writes and reads are in order"},
  {id: 'nothing-skipped', holds: 'no consumer skips a record'},
  {id: 'nothing-vanished', holds: 'records that were read do not disappear'},
  {id: 'no-aborted-read', holds: 'a write that definitely failed is never read'},
  {id: 'real-time-order', holds: 'a read sees every operation that completed before it began'},
  {id: 'group-offsets-kept', holds: 'a committed group offset is kept'},
  {id: 'newest-value-stays', holds: 'the newest value of each key of a compacted topic is read'},
  {id: 'transactions-atomic', holds: 'transactions are atomic'},
  {id: 'exits-on-failed-sync', holds: 'a node exits when fsync fails'},
  {id: 'damage-refused', holds: 'a node rejects corrupt logs'},
  {id: 'no-unexpected-exit', holds: 'no node exits unexpectedly or loops forever'},
  {id: 'synced-before-use', holds: 'nothing is acknowledged or relied on before fsync'},
  {id: 'follows-protocol', holds: 'each step of a replica follows the protocol'},
]

/**
 * Writes, failovers and an idle cluster stay within their budgets of time and work. Planted bugs and controls are not
 * held to these budgets, so the self-test has no column for this check; test/broker/sim/drills.e2e.test.ts makes it
 * fail.
 */
export const EFFICIENCY_CHECK = 'within-budgets'
