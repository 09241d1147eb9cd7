import type {RaftParts} from './types.ts'

/** The decisions of the Raft paper. A planted bug replaces one of them in a copy. */
export const defaultRaftParts: RaftParts = {
  // Paper 5.4.2: entries of earlier terms are never committed by counting replicas.
  mayCommit: (entryTerm, term) => entryTerm === term,
  quorum: voters => Math.floor(voters / 2) + 1,
  startFrom: recovered => recovered,
  // Paper 5.4.1: the later last term wins; with the same term, the longer log.
  logUpToDate: (candidate, ours) =>
    candidate.term > ours.term || (candidate.term === ours.term && candidate.index >= ours.index),
  // Paper 5.2: one vote per term, and none once the leader of the term is known.
  mayVote: (state, candidate) => state.vote === candidate || (state.vote === 0 && state.leader === 0),
  // Paper 5.2: a vote counts for its whole term, whatever happens to the node meanwhile.
  voteAsFollower: vote => vote,
  // Committed entries never change, so such an append is stale.
  late: (log, m) => m.index < log.committed,
  accept: (log, m) => log.maybeAppend(m.index, m.logTerm, m.entries, m.commit),
  // Paper 5.2: servers start as followers; a restarted leader may have lost entries that others have.
  roleAtStart: () => 'follower',
  // Thesis 4.1, with its correction of 2015: no change while another may be in the log, even one of an earlier term.
  changeMayFollow: (pending, applied) => pending <= applied,
  configurationAfter: inSnapshot => inSnapshot,
}
