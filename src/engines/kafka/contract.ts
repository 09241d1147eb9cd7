import type {SafeSetting} from '../api.ts'
import type {Definition} from '../defined/definition.ts'

export const CLUSTER_METADATA = '__cluster_metadata/0'

const CONFORMANCE = {
  // The test cases wait for sessions and transactions to expire.
  'group.min.session.timeout.ms': '100',
  'group.consumer.min.session.timeout.ms': '100',
  'group.consumer.min.heartbeat.interval.ms': '10',
  'group.consumer.heartbeat.interval.ms': '1000',
  'group.consumer.assignment.interval.ms': '0',
  'group.initial.rebalance.delay.ms': '500',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '200',
  // They expect leaders and ISRs to change only when they cause it.
  'auto.leader.rebalance.enable': 'false',
  'broker.heartbeat.interval.ms': '2000',
  'broker.session.timeout.ms': '9000',
  'controller.quorum.election.timeout.ms': '3000',
  'controller.quorum.fetch.timeout.ms': '6000',
  'controller.quorum.request.timeout.ms': '5000',
  'controller.socket.timeout.ms': '30000',
  'replica.lag.time.max.ms': '30000',
  // Every kill is a power loss.
  'flush.messages': '1',
  // ACLs are stored and deny nothing.
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
}

const SAFE_SETTINGS: readonly SafeSetting[] = [
  {
    name: 'unclean.leader.election.enable',
    safe: 'false',
    protects: 'last-replica',
    risk: 'a stale replica can become leader and discard records',
  },
  {name: 'min.insync.replicas', safe: 2, protects: 'last-replica', risk: 'acks=all can mean a single copy'},
  {
    name: 'offsets.topic.replication.factor',
    safe: 3,
    protects: 'offsets',
    risk: 'one failed node can block or lose committed offsets',
  },
  {
    name: 'transaction.state.log.replication.factor',
    safe: 3,
    protects: 'transactions',
    risk: 'one failed node can block or lose transactions',
  },
  {
    name: 'transaction.partition.verification.enable',
    safe: 'true',
    protects: 'transactions',
    risk: 'a late write can block read_committed consumers',
  },
]

/** What Kafka promises in KRaft mode, and how its state may change (KIP-595, KIP-966). */
export const contract: Pick<Definition, 'metadataGroup' | 'disk' | 'durability' | 'rules' | 'quirks'> = {
  metadataGroup: CLUSTER_METADATA,
  disk: 'kafka',
  durability: {
    acknowledged: 'in-page-cache',
    replicas: 'isr',
    fsyncSetting: {name: 'flush.messages', brokerName: 'log.flush.interval.messages', value: '1'},
    safeSettings: SAFE_SETTINGS,
  },
  rules: {
    leaderWithinMs: 20_000,
    leadsWithoutQuorum: false,
    highWatermarkMayLag: true,
    // See LeaderState.election and FollowerState.election.
    winnerForgetsItsVote: true,
    // See `log.flush.start.offset.checkpoint.interval.ms`.
    logStartMayFall: true,
    cutsAndFetchesAgain: true,
    describesConfigs: true,
    conformsWith: CONFORMANCE,
  },
  quirks: {
    lacks: {'partition-raft': 'partitions are not Raft groups'},
  },
}
