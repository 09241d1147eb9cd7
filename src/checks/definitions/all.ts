// Every check. Exporting one here registers it.
export {acknowledgedByLeader, acknowledgedOnQuorum} from './acknowledged.ts'
export {
  allSeen,
  groupOffsetsKept,
  inOrder,
  noAbortedRead,
  noDuplicate,
  noLostWrite,
  noSkip,
  nothingVanished,
  offsetsConsistent,
  realTimeOrder,
} from './client.ts'
export {damageRefused} from './damage.ts'
export {framesSound, hardStateFits, logWhole, oneVoteATerm, payloadsDecode} from './disk.ts'
export {leaderInLogs, nothingTakenBack} from './imported.ts'
export {leaderComplete} from './leader-completeness.ts'
export {
  commitNeverFalls,
  leaderElected,
  oneLeaderATerm,
  rejoinedAsFollower,
  termNeverFalls,
  writesGoOn,
} from './live.ts'
export {logsMatch, minorityCannotCommit, stateEqual} from './logs.ts'
export {membersEqual} from './members.ts'
export {faultLanded, nobodyDiedAlone} from './process.ts'
export {entriesRecovered, hardStateRecovered} from './recovered.ts'
export {replicasAgree} from './replicas.ts'
export {snapshotsSound} from './snapshots.ts'
export {newestValueStays} from './tables.ts'
export {metadataEqual, topicsAsOrdered} from './topics.ts'
export {noTransactionHangs, nothingOpenIsRead, transactionsWhole} from './transactions.ts'
export {voteKept} from './votes.ts'
