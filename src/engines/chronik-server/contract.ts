import {METADATA_GROUP} from '../../base/ids.ts'
import type {EngineContract} from '../api.ts'

const OWN = 'only the embedded broker has this fault'

/**
 * What chronik-server claims. The embedded broker took over its log phrases, its metadata group and its framing on
 * disk.
 */
export const contract: EngineContract = {
  metadataGroup: METADATA_GROUP,
  acknowledged: 'synced on the leader for acks=1, on the in-sync replicas for acks=all',
  rules: {
    commitOnDisk: true,
    winnerForgetsItsVote: false,
    opaqueTopics: true,
    cutsAndFetchesAgain: false,
    highWatermarkMayLag: false,
    cutOffNodesMislead: true,
    leadsWithoutQuorum: true,
    brokersStandAlone: true,
    catchesUpByIsr: false,
    loadAcks: '1',
    leaderWithinMs: 10_000,
  },
  lacks: {'partition-raft': 'partitions are not Raft groups', damage: 'no files to damage'},
  cannot: {
    'client-links': 'chronik-server 2.5.0 advertises its listening port, so clients bypass the proxy',
    disk: OWN,
    clock: OWN,
    'crash-points': OWN,
    plants: OWN,
    members: 'chronik cannot change the members of a chronik-server cluster',
  },
}
