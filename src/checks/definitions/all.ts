// Every check. Exporting one here registers it.
export {acknowledgedByLeaderOnDisk, acknowledgedOnQuorum} from './acknowledged.ts'
export {
  allReadBack,
  groupOffsetsKept,
  noAbortedRead,
  noDuplicate,
  noLostWrite,
  nothingSkipped,
  nothingVanished,
  oneRecordPerOffset,
  orderKept,
  realTimeOrder,
} from './client.ts'
export {damageRefused} from './damage.ts'
export {hardStateFitsLog, logWithoutHoles, oneVotePerTerm, payloadsDecode, recordsValid} from './disk.ts'
export {leaderInLogs, persistedStateKept} from './imported.ts'
export {leaderHasCommitted} from './leader-completeness.ts'
export {
  commitMonotonic,
  leaderElected,
  oneLeaderPerTerm,
  rejoinedAndCaughtUp,
  termMonotonic,
  writesResume,
} from './live.ts'
export {logsMatch, nothingWithoutQuorum, sameState} from './logs.ts'
export {sameMembers} from './members.ts'
export {faultHappened, noUnexpectedExit} from './process.ts'
export {raftRules} from './raft-rules.ts'
export {entriesRecovered, hardStateRecovered} from './recovered.ts'
export {replicasAgree} from './replicas.ts'
export {snapshotsValid} from './snapshots.ts'
export {newestValueStays} from './tables.ts'
export {sameTopics, topicsAsRequested} from './topics.ts'
export {noTransactionHangs, noUncommittedRead, transactionsAtomic} from './transactions.ts'
export {voteKept} from './votes.ts'
