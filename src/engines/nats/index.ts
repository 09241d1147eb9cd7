import type {Definition} from '../defined/definition.ts'
import {describeProgram, findProgram, installProgram, releaseOfProgram} from '../go-program.ts'
import {readAlone} from './alone.ts'
import {COMPACTION_INTERVAL, SYNC_INTERVAL} from './compaction.ts'
import {serverConfig, settingsOf} from './config.ts'
import {membership} from './membership.ts'
import {META_GROUP, peerId, serverName} from './names.ts'
import {NATS_SERVER} from './program.ts'
import {HTTP_OFFSET, metaState, streamReplicas} from './state.ts'

/** NATS JetStream. The metadata is one Raft group, and each replicated stream is another. */
export const natsDefinition: Definition<'http'> = {
  durability: {
    acknowledged: 'in-page-cache',
    // The metadata log is a file store with the same interval (setupMetaGroup in jetstream_cluster.go).
    metadata: 'in-page-cache',
    // `tav.idx` is written with O_SYNC, whatever the interval (writeTermVote in raft.go, nats-server 5848).
    fsyncsVotesSince: '2.10.23',
    // Earlier releases do not apply it to Raft logs (createRaftGroup and setupMetaGroup in jetstream_cluster.go).
    fsyncSetting: {name: 'sync_interval', brokerName: 'jetstream.sync_interval', value: 'always', since: '2.10.23'},
  },
  rules: {
    // An election starts after 4 to 9 s. A leader checks every 10 s whether a quorum has responded within 10 s.
    leaderWithinMs: 30_000,
    leadsWithoutQuorum: false,
    // A node that leads, or sees no leader, reports its local end (jsStreamInfoRequest in jetstream_api.go).
    highWatermarkMayLag: true,
    // A server with an empty log is caught up (TestJetStreamClusterDesyncAfterDiskResetOne in the server's tests).
    rejoinsAfterWipe: true,
  },
  quirks: {
    // Each compaction fsyncs a stream's blocks (`syncBlocks` in filestore.go), which its writes may not have done.
    maintenanceAddsFsyncs: true,
  },
  metadataGroup: `${META_GROUP}/0`,
  lightweight: true,
  // A poll takes three HTTP requests, and an election takes seconds.
  pollMs: 500,
  // A single server runs JetStream without Raft.
  minNodes: 2,
  membership,
  transferLeadership: async (node, transfer) => (await import('./transfer.ts')).transferLeadership(node, transfer),
  nodeId: number => peerId(serverName(number)),
  ports: ['http'],
  portLayout: {first: 14_222, step: 10, offsets: {peer: 1, http: HTTP_OFFSET}, listenOffset: 3, direct: ['http']},
  exclusiveClientPort: true,
  accepts: ['binary', 'properties', 'release'],
  readsDeployments: true,
  latestRelease: NATS_SERVER.latest,
  release: options => releaseOfProgram(NATS_SERVER, options),
  async locate(options) {
    settingsOf(options.properties)
    return describeProgram(NATS_SERVER, options)
  },
  install: context => installProgram(NATS_SERVER, context),
  config: serverConfig,
  command: node => [findProgram(NATS_SERVER, node.options), '--config', node.configFile],
  state: (node, {signal}) => metaState(node.listen.http, signal),
  partitions: (node, {signal}) => streamReplicas(node, signal),
  disk: 'nats',
  alone: {
    command: node => [findProgram(NATS_SERVER, node.options), '--config', node.configFile, '--debug'],
    read: readAlone,
  },
  maintenanceSettings: {[COMPACTION_INTERVAL]: '1s'},
  variedSettings: ({properties}) => ({
    // It would replace the user's `sync_interval`.
    ...(!settingsOf(properties).has(SYNC_INTERVAL) && {[COMPACTION_INTERVAL]: ['200ms', '1s']}),
    // A follower then fetches the messages of a snapshot in many small batches.
    max_outstanding_catchup: ['4KB', '64KB'],
  }),
  damage: ['jetstream/*/streams/*/msgs/*.blk', 'jetstream/*/_js_/*/msgs/*.blk', 'jetstream/*/_js_/*/snapshots/snap.*'],
  client: async brokers => (await import('./client.ts')).connectStreams(brokers),
  generatedCalls: async options =>
    (await import('./calls-client.ts')).natsCalls(releaseOfProgram(NATS_SERVER, options)),
  workloads: {
    kv: async brokers => (await import('./kv-client.ts')).connectKv(brokers),
    queue: async brokers => (await import('./queue-client.ts')).connectQueue(brokers),
    removal: async brokers => (await import('./removal-client.ts')).connectRemoval(brokers),
    administration: async brokers => (await import('./administration-client.ts')).connectAdministration(brokers),
    membership: async brokers => (await import('./membership-client.ts')).connectMembership(brokers),
    retries: async brokers => (await import('./retries-client.ts')).connectRetries(brokers),
    watch: async brokers => (await import('./watch-client.ts')).connectWatch(brokers),
  },
}
