import type {Capability, DeclaredCapability, EngineContract, EngineFault} from './engine.ts'
import {NO_COMMIT_INDEX} from './reported-indexes.ts'
import type {WorkloadName} from './workload-names.ts'

export type {Capability}

/** What a suite, step or check may need: a capability, a fault that can be injected, or a workload. */
export type Need = Capability | EngineFault | WorkloadName | 'topic-deletion' | 'record-removal' | 'disk-contents'

/** The needs that are not met, each with the reason. Query it with `unmetNeed`, which follows prerequisites. */
export type Lacks = Partial<Record<Need, string>>

export interface UnmetNeed {
  need: Need
  reason: string
}

/** `absent` names the lack in a few words. A need is unmet if one that it `requires` is, or all of `anyOf`. */
export const NEEDS: Readonly<Record<Need, {absent: string; requires?: readonly Need[]; anyOf?: readonly Need[]}>> = {
  'raft-state': {absent: 'no Raft state'},
  leader: {absent: 'no known leader'},
  'per-node-state': {absent: 'no per-node Raft state', requires: ['raft-state']},
  'commit-index': {absent: 'no commit index', requires: ['raft-state']},
  'partition-raft': {absent: 'no Raft state of partitions', requires: ['raft-state']},
  'partition-leaders': {absent: 'no partition leaders'},
  'replica-state': {absent: 'no replica state'},
  'recovered-state': {absent: 'no recovered state'},
  'disk-reader': {absent: 'no disk reader'},
  'disk-entries': {absent: 'no reader for Raft entries', requires: ['disk-reader']},
  'disk-records': {absent: 'no reader for records', requires: ['disk-reader']},
  'disk-contents': {absent: 'no reader for Raft entries', anyOf: ['disk-entries', 'disk-records']},
  'disk-details': {absent: 'no details of log files', requires: ['disk-entries']},
  damage: {absent: 'no file damage'},
  offsets: {absent: 'no offsets'},
  'repeatable-reads': {absent: 'reads consume'},
  'kafka-protocol': {absent: 'plain writes only'},
  'acks-all': {absent: 'no acks=all'},
  idempotence: {absent: 'no idempotent producers', requires: ['kafka-protocol', 'acks-all']},
  groups: {absent: 'no consumer groups', requires: ['kafka-protocol', 'acks-all']},
  transactions: {absent: 'no transactions', requires: ['idempotence', 'groups']},
  compaction: {absent: 'no compaction', requires: ['idempotence']},
  'create-topics': {absent: 'no CreateTopics'},
  'delete-topics': {absent: 'no DeleteTopics', requires: ['kafka-protocol']},
  'topic-deletion': {absent: 'no topic deletion', anyOf: ['delete-topics', 'administration']},
  'create-partitions': {absent: 'no CreatePartitions', requires: ['kafka-protocol']},
  'delete-records': {absent: 'no DeleteRecords', requires: ['kafka-protocol']},
  'raft-members': {absent: 'no reported voters', requires: ['raft-state']},
  'state-hash': {absent: 'no state hash', requires: ['raft-state']},
  'pushed-changes': {absent: 'polled state', requires: ['raft-state']},
  quiescence: {absent: 'no quiescence', requires: ['raft-state']},
  'simulated-disk': {absent: 'no simulated disk'},
  reconfiguration: {absent: 'no automatic reconfiguration', requires: ['members']},
  'wal-format': {absent: 'another log format'},
  conformance: {absent: 'no exact responses', requires: ['kafka-protocol']},
  'generated-calls': {absent: 'no generated calls'},
  peers: {absent: 'single node'},
  'broker-failover': {absent: 'no failover', requires: ['peers']},
  failover: {absent: 'no failover', requires: ['peers']},
  links: {absent: 'no network faults'},
  'client-links': {absent: 'no client network faults', requires: ['links']},
  disk: {absent: 'no disk faults'},
  clock: {absent: 'no clock faults'},
  'power-loss': {absent: 'no power loss'},
  'crash-points': {absent: 'no crash points'},
  plants: {absent: 'no planted bugs'},
  members: {absent: 'no membership changes'},
  repair: {absent: 'no repair'},
  transfer: {absent: 'no leadership transfers'},
  queue: {absent: 'no queues', requires: ['acks-all']},
  removal: {absent: 'no removal of records', requires: ['acks-all']},
  'record-removal': {absent: 'no compaction or removal of records', anyOf: ['removal', 'compaction']},
  administration: {absent: 'no topic administration', requires: ['acks-all']},
  membership: {absent: 'no reassignment', requires: ['acks-all', 'peers']},
  kv: {absent: 'no key-value store'},
  watch: {absent: 'no watches'},
  retries: {absent: 'no message ids', requires: ['acks-all']},
}

export const NEED_NAMES = Object.keys(NEEDS) as readonly Need[]

/** The first of these needs that is not met, or its missing prerequisite; undefined if all are met. */
export function unmetNeed(lacks: Lacks | undefined, needs: readonly Need[] = []): UnmetNeed | undefined {
  for (const need of needs) {
    const prerequisite = unmetNeed(lacks, NEEDS[need].requires)
    if (prerequisite) return prerequisite
    const alternatives = NEEDS[need].anyOf?.map(one => unmetNeed(lacks, [one]))
    if (alternatives?.every(Boolean)) return alternatives[0]
    const reason = lacks?.[need]
    if (reason !== undefined) return {need, reason}
  }
  return undefined
}

/** Why an engine lacks a capability that it does not declare. */
const UNDECLARED: Readonly<Record<DeclaredCapability, string>> = {
  'partition-raft': "the engine's `reports` does not list partition-raft",
  'raft-members': "the engine's `reports` does not list raft-members",
  'state-hash': "the engine's `reports` does not list state-hash",
  'pushed-changes': "the engine's `reports` does not list pushed-changes",
  quiescence: "the engine's `reports` does not list quiescence",
  'simulated-disk': 'the engine has no `simulatedDisk`',
  reconfiguration: 'the engine has no `reconfiguration`',
  'wal-format': "the engine needs `disk: 'chronik-wal'` and `repair`",
}

export function offers(contract: Pick<EngineContract, 'offers'>, capability: DeclaredCapability): boolean {
  return contract.offers?.includes(capability) ?? false
}

/** False: partitions are no Raft groups that chronik decodes, so only the frames of their logs are checked. */
export function hasPartitionGroups(contract: Pick<EngineContract, 'offers'>): boolean {
  return offers(contract, 'partition-raft')
}

/** What an engine lacks on every cluster: what its contract lists, and what follows from its rules. */
export function lacksOfEngine(contract: EngineContract): Lacks {
  const {cannot, hasGeneratedCalls, lacks: listed, rules} = contract
  const lacks: Lacks = {...cannot, ...listed}
  if (!hasGeneratedCalls) lacks['generated-calls'] ??= 'the engine has no `generatedCalls`'
  for (const capability of Object.keys(UNDECLARED) as DeclaredCapability[])
    if (!offers(contract, capability)) lacks[capability] ??= UNDECLARED[capability]
  if (rules.loadAcks !== 'all') lacks['acks-all'] ??= "the engine's `rules.loadAcks` is 1"
  if (lacks['kafka-protocol'] === undefined)
    for (const name of ['kv', 'watch'] as const) lacks[name] ??= "Kafka's protocol has no key-value store"
  if (!rules.conformsWith) lacks.conformance ??= 'the engine has no `rules.conformsWith`'
  const showsIsr = rules.catchesUpByIsr && lacks['partition-leaders'] === undefined
  const noProgress = lacks['raft-state'] ?? lacks['commit-index']
  if (noProgress !== undefined && !showsIsr) lacks['replica-state'] ??= noProgress
  return lacks
}

/** What an engine lacks in addition, once its nodes turn out to report no commit index. */
export function lacksWithoutCommitIndex(contract: EngineContract): Lacks {
  const lacks = lacksOfEngine({...contract, lacks: {...contract.lacks, 'commit-index': NO_COMMIT_INDEX}})
  return {'commit-index': lacks['commit-index'], 'replica-state': lacks['replica-state']}
}

/** On lossy disks, chronik intercepts the file operations of any broker that it starts, and can make them fail. */
export function withDisksOf<L extends Lacks>(cluster: {disk?: 'lossy'; attached?: unknown}, lacks: L): L {
  const {disk: _, ...others} = lacks
  return cluster.disk === 'lossy' && !cluster.attached ? (others as L) : lacks
}

/** What a cluster of this size lacks. `controllers` counts the separate ones. */
export function lacksOfSize(brokers: number, controllers = 0): Lacks {
  const noun = controllers > 0 ? 'broker' : 'node'
  if (brokers < 2) return {peers: `the cluster has only one ${noun}`}
  if (brokers === 2) {
    const reason = `a failover needs 3 ${noun}s; there are 2`
    return {failover: reason, 'broker-failover': reason}
  }
  if (controllers === 0 || controllers >= 3) return {}
  return {failover: `a controller failover needs 3 controllers; there ${controllers === 1 ? 'is 1' : 'are 2'}`}
}

/** The parts of Kafka's protocol that an engine may declare unsupported. */
export const KAFKA_FEATURES = [
  'idempotence',
  'groups',
  'transactions',
  'compaction',
  'delete-topics',
  'create-partitions',
  'delete-records',
] as const
