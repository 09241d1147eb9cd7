import {invariant} from '../../base/invariant.ts'
import type {Check} from '../check.ts'
import {CHECK_IDS, type CheckName} from '../check-ids.ts'
import {acknowledgedByLeader, acknowledgedOnQuorum} from './acknowledged.ts'
import {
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
import {damageRefused} from './damage.ts'
import {framesSound, hardStateFits, logWhole, oneVoteATerm, payloadsDecode} from './disk.ts'
import {leaderInLogs, nothingTakenBack} from './imported.ts'
import {
  commitNeverFalls,
  leaderElected,
  oneLeaderATerm,
  rejoinedAsFollower,
  termNeverFalls,
  writesGoOn,
} from './live.ts'
import {leaderComplete, logsMatch, minorityCannotCommit, stateEqual} from './logs.ts'
import {membersEqual} from './members.ts'
import {faultLanded, nobodyDiedAlone} from './process.ts'
import {entriesRecovered, hardStateRecovered} from './recovered.ts'
import {snapshotsSound} from './snapshots.ts'
import {newestValueStays} from './tables.ts'
import {metadataEqual, topicsAsOrdered} from './topics.ts'
import {noTransactionHangs, nothingOpenIsRead, transactionsWhole} from './transactions.ts'

const ALL: readonly Check[] = [
  framesSound,
  payloadsDecode,
  logWhole,
  hardStateFits,
  oneVoteATerm,
  snapshotsSound,
  acknowledgedOnQuorum,
  acknowledgedByLeader,
  hardStateRecovered,
  entriesRecovered,
  nothingTakenBack,
  leaderInLogs,
  oneLeaderATerm,
  termNeverFalls,
  commitNeverFalls,
  stateEqual,
  leaderComplete,
  logsMatch,
  membersEqual,
  leaderElected,
  rejoinedAsFollower,
  writesGoOn,
  metadataEqual,
  topicsAsOrdered,
  noLostWrite,
  minorityCannotCommit,
  allSeen,
  groupOffsetsKept,
  offsetsConsistent,
  noDuplicate,
  inOrder,
  noSkip,
  nothingVanished,
  noAbortedRead,
  realTimeOrder,
  nothingOpenIsRead,
  newestValueStays,
  transactionsWhole,
  noTransactionHangs,
  faultLanded,
  damageRefused,
  nobodyDiedAlone,
]

/** Every check, by its id. */
export const CHECKS: ReadonlyMap<string, Check> = new Map(ALL.map(c => [c.id, c]))

const known = Object.values(CHECK_IDS)
invariant(ALL.length === known.length && known.every(id => CHECKS.has(id)), 'every check is registered once')

/** Finds a check by the name that labs use, or by its id. */
export function findCheck(nameOrId: string): Check | undefined {
  return CHECKS.get(CHECK_IDS[nameOrId as CheckName] ?? nameOrId)
}
