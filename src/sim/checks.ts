/**
 * Every correctness check of a simulated run, in the order of the table in docs/checks-on-trial.md: those of
 * `chronik verify`, and those that only a simulator can make.
 */
export const SIM_CHECKS: ReadonlyArray<{id: string; holds: string}> = [
  {id: 'D1', holds: 'the frames of the log are sound; torn is only what a crash may leave'},
  {id: 'D2', holds: 'every payload decodes under its kind'},
  {
    id: 'D3',
    holds: 'after the fold: no hole, no gap, terms never fall, every earlier segment is sealed, none is missing',
  },
  {id: 'D4', holds: 'the HardState fits the log'},
  {id: 'D5', holds: 'one vote a node and term, over all records ever written and all answers sent'},
  {id: 'D6', holds: 'the snapshot after which a log begins is there, whole, and one state per group and index'},
  {id: 'D7', holds: 'what is committed or acknowledged is synced on a quorum'},
  {id: 'D8', holds: 'a node recovers the HardState that the independent reader finds'},
  {id: 'D8e', holds: 'and the entries'},
  {id: 'L1', holds: 'one leader a group and term'},
  {id: 'L2', holds: 'the term of a node never falls'},
  {id: 'L3', holds: 'commit and high watermark never fall; the committed prefix never changes'},
  {id: 'L4', holds: 'the same applied index means the same state'},
  {id: 'L5', holds: 'a leader holds everything committed, and commits by counting only in its own term'},
  {id: 'L6', holds: 'the same index and term is the same entry after the same entry'},
  {
    id: 'L7',
    holds: 'the members in force are those of the log; a change follows what is applied; who leads is one of them',
  },
  {id: 'L7q', holds: 'a leader has the votes of a majority of the members that it believes in'},
  {
    id: 'L8',
    holds: 'after everything is healed every group is served and equal; a new user gets right answers',
  },
  {id: 'L9', holds: 'the metadata is equal on all nodes; acknowledged orders to add and move partitions are in force'},
  {id: 'H1', holds: 'no acknowledged write is lost'},
  {id: 'H2', holds: 'every acknowledged write is read in the end'},
  {id: 'H3', holds: 'an offset shows one value'},
  {id: 'H4', holds: 'an idempotent write is there once; no write stands in two topics of one name'},
  {id: 'H5', holds: "one process' writes and reads go forwards"},
  {id: 'H6', holds: 'a reader skips nothing'},
  {id: 'H7', holds: 'what was read stays'},
  {id: 'H8', holds: 'what surely failed is never read'},
  {id: 'H10', holds: 'a read sees what was complete before it began'},
  {id: 'H11', holds: 'a committed group offset is kept'},
  {id: 'H12', holds: 'the newest value of each key of a compacted topic is read'},
  {id: 'H13', holds: 'a transaction is read as a whole or not at all'},
  {id: 'P1', holds: 'a node ends when a sync fails'},
  {id: 'P2', holds: 'a node refuses what is damaged'},
  {id: 'P5', holds: 'no node ends by itself, or spins'},
  {id: 'S1', holds: 'nothing is promised, or built upon, before it is synced'},
  {id: 'S2', holds: 'each step of a replica follows the protocol'},
]

/**
 * Writes, failovers and an idle cluster stay within their budgets of time and work. Planted bugs and controls are not
 * held to these budgets, so the self-test has no column for this check; test/sim/drills.test.ts makes it fail.
 */
export const EFFICIENCY_CHECK = 'S3'
