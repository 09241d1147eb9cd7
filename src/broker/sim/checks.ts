/**
 * Every correctness check of a simulated run, in the order of the self-test's columns: those of
 * `chronik verify`, and those that only a simulator can make.
 */
export const SIM_CHECKS: ReadonlyArray<{id: string; holds: string}> = [
  {id: 'D1', holds: 'log records are valid; torn writes appear only where a crash can leave them'},
  {id: 'D2', holds: 'every payload decodes as its declared type'},
  {
    id: 'D3',
    holds: 'the replayed log has no gaps, terms never decrease, and all earlier segments are present and sealed',
  },
  {id: 'D4', holds: 'the HardState is consistent with the log'},
  {id: 'D5', holds: 'one vote per node and term, across all records and responses'},
  {id: 'D6', holds: "each log's base snapshot is intact, with one state per group and index"},
  {id: 'D7', holds: 'committed and acknowledged entries are fsynced on a quorum'},
  {id: 'D8', holds: 'a node recovers the HardState that the independent reader finds'},
  {id: 'D8e', holds: 'a node recovers the entries that the independent reader finds'},
  {id: 'L1', holds: 'at most one leader per group and term'},
  {id: 'L2', holds: "a node's term never decreases"},
  {id: 'L3', holds: 'the commit index and high watermark never decrease; the committed prefix never changes'},
  {id: 'L4', holds: 'the same applied index means the same state'},
  {id: 'L5', holds: 'a leader has all committed entries, and commits by counting replicas only in its own term'},
  {id: 'L6', holds: 'entries with the same index and term are identical and have the same predecessor'},
  {
    id: 'L7',
    holds: 'the active membership matches the log; changes are applied one at a time; the leader is a member',
  },
  {id: 'L7q', holds: 'a leader has votes from a majority of its configuration'},
  {
    id: 'L8',
    holds: 'after healing, every group is available and converges, and a new client gets correct responses',
  },
  {id: 'L9', holds: 'all nodes have the same metadata; acknowledged partition additions and reassignments take effect'},
  {id: 'H1', holds: 'no acknowledged write is lost'},
  {id: 'H2', holds: 'the final read returns every acknowledged write'},
  {id: 'H3', holds: 'each offset has one value'},
  {id: 'H4', holds: 'an idempotent write appears once; no write appears in both a topic and its recreated successor'},
  {id: 'H5', holds: "each client's writes and reads are in order"},
  {id: 'H6', holds: 'no consumer skips a record'},
  {id: 'H7', holds: 'records that were read do not disappear'},
  {id: 'H8', holds: 'a write that definitely failed is never read'},
  {id: 'H10', holds: 'a read sees every operation that completed before it began'},
  {id: 'H11', holds: 'a committed group offset is kept'},
  {id: 'H12', holds: 'the newest value of each key of a compacted topic is read'},
  {id: 'H13', holds: 'transactions are atomic'},
  {id: 'P1', holds: 'a node exits when fsync fails'},
  {id: 'P2', holds: 'a node rejects corrupt logs'},
  {id: 'P5', holds: 'no node exits unexpectedly or loops forever'},
  {id: 'S1', holds: 'nothing is acknowledged or relied on before fsync'},
  {id: 'S2', holds: 'each step of a replica follows the protocol'},
]

/**
 * Writes, failovers and an idle cluster stay within their budgets of time and work. Planted bugs and controls are not
 * held to these budgets, so the self-test has no column for this check; test/broker/sim/drills.e2e.test.ts makes it fail.
 */
export const EFFICIENCY_CHECK = 'S3'
