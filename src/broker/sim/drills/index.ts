import type {Drill} from './drill.ts'
import {MANY_ELECTIONS} from './elections.ts'
import {CLEAN_STOPS, DEAD_LEADER, SILENT_LEADER} from './failovers.ts'
import {FEW_MOVES, QUIET_COORDINATORS} from './groups.ts'
import {BAD_LINKS, LONG_REST} from './links.ts'
import {MISSED_MOVES, MOVES} from './moves.ts'
import {COMPACTION, METADATA_SNAPSHOTS, SIDECARS} from './segments.ts'
import {FULL_DISK, MISSING_REPLICA} from './shortages.ts'
import {SLOW_NODE} from './slow-node.ts'
import {CATCH_UP, CHEAP_WRITES, GROUP_COMMIT, SLOW_FOLLOWERS} from './writes.ts'

export const DRILLS: readonly Drill[] = [
  CHEAP_WRITES,
  SLOW_FOLLOWERS,
  CATCH_UP,
  DEAD_LEADER,
  SILENT_LEADER,
  CLEAN_STOPS,
  FULL_DISK,
  MISSING_REPLICA,
  SLOW_NODE,
  SIDECARS,
  COMPACTION,
  METADATA_SNAPSHOTS,
  QUIET_COORDINATORS,
  GROUP_COMMIT,
  MANY_ELECTIONS,
  BAD_LINKS,
  LONG_REST,
  MOVES,
  MISSED_MOVES,
  FEW_MOVES,
]
