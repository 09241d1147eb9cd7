import type {Definition} from '../defined/definition.ts'
import {describeProgram, findProgram, installProgram, releaseOfProgram} from '../go-program.ts'
import {alone} from './alone.ts'
import {checkSettings, flagsOf, hasSerializableReads, variablesOf} from './flags.ts'
import {membership} from './membership.ts'
import {ETCD} from './program.ts'
import {raftState, recoveredIn} from './state.ts'
import {METADATA_GROUP, transferLeadership} from './transfer.ts'

/** etcd: a key-value store in one Raft group. */
export const etcdDefinition: Definition<never> = {
  durability: {acknowledged: 'fsynced'},
  rules: {
    leaderWithinMs: 20_000,
    leadsWithoutQuorum: false,
    linearizableReads: true,
    localReads: true,
    // The leader counts its own copy as it appends in memory (appendEntry in raft/raft.go, changed by etcd's 14413).
    loneLeaderCommitsEarlyBefore: '3.6',
  },
  metadataGroup: METADATA_GROUP,
  lightweight: true,
  membership,
  transferLeadership,
  nodeId: number => `n${number}`,
  portLayout: {first: 12_379, step: 10, offsets: {peer: 1}, listenOffset: 2},
  exclusiveClientPort: true,
  pollMs: 500,
  accepts: ['binary', 'properties', 'release'],
  latestRelease: ETCD.latest,
  release: options => releaseOfProgram(ETCD, options),
  locate(options) {
    checkSettings(options)
    return describeProgram(ETCD, options)
  },
  install: context => installProgram(ETCD, context),
  command: node => [findProgram(ETCD, node.options), ...flagsOf(node)],
  env: variablesOf,
  state: raftState,
  recovered: recoveredIn,
  disk: 'etcd-wal',
  alone,
  maintenanceSettings: {'auto-compaction-retention': '1s', 'max-wals': '1'},
  variedSettings: async options => (await import('./varied-settings.ts')).variedSettings(options),
  damage: ['member/wal/*.wal', 'member/snap/*.snap', 'member/snap/db'],
  generatedCalls: async options => (await import('./calls/index.ts')).etcdCalls(options),
  workloads: {
    kv: async (brokers, {options}) => (await import('./client.ts')).connectKv(brokers, hasSerializableReads(options)),
    watch: async brokers => (await import('./watch-client.ts')).connectWatch(brokers),
  },
}
