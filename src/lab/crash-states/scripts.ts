// The runs of a cluster that are traced. Each begins with the formatted disks, and a clean stop follows it.
import {RAFT_EVENTS, type RaftEvent} from '../../contracts/crash-search.ts'
import {WORKLOAD_NAMES, type WorkloadName} from '../../contracts/workload-names.ts'
import type {TraceScript} from '../../crash/subject.ts'
import {MAIN_SCRIPT} from '../../crash/trace/timeline.ts'
import type {Unsupported} from '../../workload/support.ts'
import {runEvent} from './events/index.ts'
import {
  catchUp,
  createTopic,
  firstStart,
  removeData,
  type Stage,
  writeFew,
  writeMany,
  writeToSlowDisk,
} from './scenario.ts'
import {runWorkload} from './workloads.ts'

/** What decides which scripts a cluster has. */
export interface Features {
  unsupported: Unsupported
  hasOwnClient: boolean
  /** Its topics have several replicas, and can be created with one. */
  hasReplicationFactor: boolean
}

export interface ClusterScript extends TraceScript {
  stages: readonly Stage[]
  applies(features: Features): boolean
}

interface Row extends ClusterScript {
  /** Whether it is worth repeating with one replica. */
  withOneReplica(features: Features): boolean
}

const TABLE: readonly Row[] = [
  {
    name: MAIN_SCRIPT,
    stages: [firstStart, createTopic, writeMany, writeToSlowDisk, removeData, catchUp],
    applies: () => true,
    withOneReplica: () => true,
  },
  ...WORKLOAD_NAMES.map(workloadRow),
]

export const SCRIPTS: readonly ClusterScript[] = [...TABLE, ...TABLE.map(oneReplicaVersion)]

export const EVENT_SCRIPTS: readonly ClusterScript[] = RAFT_EVENTS.map(eventScript)

/** Those besides the main script. */
export function scriptsOf(features: Features): TraceScript[] {
  const others = SCRIPTS.filter(script => script.name !== MAIN_SCRIPT && script.applies(features))
  return others.map(({name, oneReplicaOf}) => ({name, oneReplicaOf}))
}

function eventScript(name: RaftEvent): ClusterScript {
  return {name, stages: [firstStart, createTopic, writeFew, session => runEvent(session, name)], applies: () => true}
}

function workloadRow(name: WorkloadName): Row {
  return {
    name,
    stages: [firstStart, createTopic, writeFew, session => runWorkload(session, name)],
    applies: ({unsupported}) => unsupported[name] === undefined,
    // `membership` chooses its own replica counts, and Kafka keeps the state of a queue in a replicated internal topic.
    withOneReplica: ({hasOwnClient}) => name !== 'membership' && (name !== 'queue' || hasOwnClient),
  }
}

function oneReplicaVersion({name, stages, applies, withOneReplica}: Row): ClusterScript {
  return {
    name: `${name} with one replica`,
    oneReplicaOf: name,
    stages,
    applies: features => features.hasReplicationFactor && applies(features) && withOneReplica(features),
  }
}
