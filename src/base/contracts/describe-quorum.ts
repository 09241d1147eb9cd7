import {DEFAULT_METADATA_GROUP} from './engine.ts'
import type {ClusterSnapshot} from './supervisor-protocol.ts'

/** `group orders/0`. The default name resembles a Kafka topic, so it is omitted for other protocols. */
export function describeGroup({group, groupLabels, hasOwnClient}: ClusterSnapshot): string {
  return hasOwnClient && group === DEFAULT_METADATA_GROUP ? 'Raft group' : `group ${groupLabels?.[group] ?? group}`
}

/** `quorum 2 of 3` */
export function describeQuorum({attached, controllerQuorum, nodes, quorum, voters}: ClusterSnapshot): string {
  if (controllerQuorum) return `quorum ${quorum} of ${voters} (controllers: ${controllerQuorum.voters.join(' ')})`
  if (attached?.separateControllers || attached?.quorumDenied) return 'quorum unknown'
  return `quorum ${quorum} of ${voters ?? nodes.length}`
}

/** `n2 leads, term 4`; undefined if no leader is known. */
export function describeLeader({controllerQuorum: separate, leader, leaderTerm}: ClusterSnapshot): string | undefined {
  if (leader !== 0) return `n${leader} leads, term ${leaderTerm}`
  return separate && `controller ${separate.leader} leads, term ${separate.term}`
}
