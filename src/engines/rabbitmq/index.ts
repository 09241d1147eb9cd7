import type {Definition} from '../defined/definition.ts'
import {AGENT, AGENT_SOURCE} from './agent.ts'
import {environment, serverConfig, validateSettings, vmArguments} from './config.ts'
import {METADATA_GROUP, nodeName} from './names.ts'
import {compile, findServer} from './program.ts'
import {isReady, metadataState, queueReplicas} from './state.ts'

/** RabbitMQ's quorum queues. The metadata store, Khepri, is one Raft group, and each queue is another. */
export const rabbitmqDefinition: Definition<'agent'> = {
  durability: {acknowledged: 'fsynced'},
  // Erlang's timers cannot be skipped, and its port mapper outlives the cluster.
  intercept: false,
  rules: {
    // A follower takes the commit index of each AppendEntries request as it is (handle_follower in ra_server.erl).
    followerCommitMayFall: true,
    // See call_for_election in ra_server.erl.
    preVoteStoresOwnVote: true,
  },
  metadataGroup: `${METADATA_GROUP}/0`,
  nodeId: nodeName,
  ports: ['agent'],
  portLayout: {first: 15_700, step: 10, offsets: {peer: 1, agent: 2}, listenOffset: 3, direct: ['agent']},
  accepts: ['binary', 'properties'],
  release: options => findServer(options).release,
  locate(options) {
    validateSettings(options.properties)
    const {release, script} = findServer(options)
    return `RabbitMQ ${release}, ${script}`
  },
  config: node => serverConfig(node, findServer(node.options).release),
  files: node => ({'.erlang.cookie': node.clusterId, enabled_plugins: '[].', [`${AGENT}.erl`]: AGENT_SOURCE}),
  env: node => environment(node, findServer(node.options).erlangDir),
  async command(node) {
    const server = findServer(node.options)
    await compile(server, node.configDir, AGENT)
    return [server.script, ...vmArguments(node)]
  },
  ready: isReady,
  state: metadataState,
  partitions: queueReplicas,
  disk: 'rabbitmq',
  maintenanceSettings: {'raft.wal_max_entries': '200', 'raft.segment_max_entries': '256'},
  damage: ['*/quorum/*/*.wal', '*/quorum/*/*/*.segment'],
  workloads: {queue: async ([broker]) => (await import('./client.ts')).connectQueue(broker)},
}
