import {METADATA_GROUP} from '../../base/ids.ts'
import type {EngineContract} from '../../contracts/engine.ts'

const OWN = 'chronik-server is a program of its own: this is done inside of the embedded broker only'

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
    loadAcks: '1',
    leaderWithinMs: 10_000,
  },
  cannot: {
    'client-links': 'chronik-server 2.5.0 tells its clients the port on which it listens itself: they pass by the lab',
    disk: OWN,
    clock: OWN,
    'crash-points': OWN,
    plants: OWN,
    members: 'chronik has no way to ask a chronik-server for a change of its members',
  },
}
