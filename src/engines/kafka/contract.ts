import type {EngineContract} from '../api.ts'

export const CLUSTER_METADATA = '__cluster_metadata/0'

const JVM = 'only the embedded broker has this fault'

/** What Kafka promises in KRaft mode, and how its state may change (KIP-595, KIP-966). */
export const contract: EngineContract = {
  metadataGroup: CLUSTER_METADATA,
  acknowledged:
    'in the page caches of the in-sync replicas; with flush.messages=1 synced there first. The metadata log and quorum-state are always synced',
  rules: {
    commitOnDisk: false,
    winnerForgetsItsVote: true,
    opaqueTopics: true,
    cutsAndFetchesAgain: true,
    highWatermarkMayLag: true,
    logStartMayFall: true,
    cutOffNodesMislead: true,
    leadsWithoutQuorum: false,
    syncsOnlyWith: {name: 'flush.messages', brokerName: 'log.flush.interval.messages', value: '1'},
    acksFromIsr: true,
    catchesUpByIsr: true,
    loadAcks: 'all',
    leaderWithinMs: 20_000,
  },
  lacks: {'partition-raft': 'partitions are not Raft groups'},
  cannot: {
    disk: JVM,
    clock: JVM,
    'crash-points': JVM,
    plants: JVM,
    members: "Kafka's own kafka-metadata-quorum.sh adds and removes controllers; chronik does not drive it",
  },
  // Partition logs, the metadata log, and its snapshots.
  damage: ['data/[!_]*/*.log', 'data/__cluster_metadata-0/*.log', 'data/__cluster_metadata-0/*.checkpoint'],
}
