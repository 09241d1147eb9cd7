// The runs of a cluster that are traced. Each begins with the formatted disks, and a clean stop follows it.
import {RAFT_EVENTS, type RaftEvent} from '../../../../base/contracts/crash-search.ts'
import {WORKLOAD_NAMES, type WorkloadName} from '../../../../base/contracts/workload-names.ts'
import type {Unsupported} from '../../../../workloads/support.ts'
import type {TraceScript} from '../../subject.ts'
import {MAIN_SCRIPT} from '../../trace/timeline.ts'
import {runEvent} from './events/index.ts'
import {GENERATED_SCRIPT, makeGeneratedCalls} from './generated-calls.ts'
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
import {varyWrites} from './varied-writes.ts'
import {runWorkload} from './workloads.ts'

/** What decides which scripts a cluster has. */
export interface Features {
  unsupported: Unsupported
  hasOwnClient: boolean
  hasGeneratedCalls?: boolean
  maintenanceAddsFsyncs?: boolean
  /** How the scripts can run with one replica: as topics of the cluster, or on a cluster of one node. */
  oneReplica: 'topics' | 'single node' | undefined
}

export interface ClusterScript extends TraceScript {
  stages: readonly Stage[]
  applies(features: Features): boolean
}

interface Row extends ClusterScript {
  /** Whether it is worth repeating with one replica. */
  withOneReplica(features: Features): boolean
}

const VARIED_SCRIPT = 'varied writes'
/** It runs without the engine's maintenance settings, whose fsyncs could hide a missing one. */
export const OWN_TIMING_SCRIPT = 'own sync timing'
const ONE_REPLICA = ' with one replica'

/** All that any cluster can have. `own`: the names of the user's workloads. */
export function allScripts(own: readonly string[] = []): ClusterScript[] {
  const always = {applies: () => true, withOneReplica: () => true}
  const rows: Row[] = [
    {...always, name: MAIN_SCRIPT, stages: [firstStart, createTopic, writeMany, writeToSlowDisk, removeData, catchUp]},
    ...own.map(name => ({...always, name, stages: workloadStages(name)})),
    ...WORKLOAD_NAMES.map(workloadRow),
    {...always, name: VARIED_SCRIPT, isOptional: true, stages: [firstStart, createTopic, writeFew, varyWrites]},
  ]
  const ownTiming: ClusterScript = {
    name: OWN_TIMING_SCRIPT,
    // A node that stops compacts its Raft log.
    stages: [firstStart, createTopic, writeMany, catchUp],
    applies: features => features.maintenanceAddsFsyncs === true,
  }
  const generated: ClusterScript = {
    name: GENERATED_SCRIPT,
    isOptional: true,
    stages: [firstStart, createTopic, writeFew, makeGeneratedCalls],
    applies: features => features.hasGeneratedCalls === true,
  }
  return [...rows, ownTiming, generated, ...rows.map(oneReplicaVersion)]
}

export const EVENT_SCRIPTS: readonly ClusterScript[] = RAFT_EVENTS.map(eventScript)

/** Those besides the main script. */
export function scriptsOf(features: Features, own: readonly string[] = []): TraceScript[] {
  const others = allScripts(own).filter(script => script.name !== MAIN_SCRIPT && script.applies(features))
  return others.map(({name, isOptional, oneReplicaOf}) => ({name, isOptional, oneReplicaOf}))
}

export function hasOneReplica(script: string): boolean {
  return script.endsWith(ONE_REPLICA)
}

function eventScript(name: RaftEvent): ClusterScript {
  return {name, stages: [firstStart, createTopic, writeFew, session => runEvent(session, name)], applies: () => true}
}

function workloadStages(name: string): Stage[] {
  return [firstStart, createTopic, writeFew, session => runWorkload(session, name)]
}

function workloadRow(name: WorkloadName): Row {
  return {
    name,
    stages: workloadStages(name),
    applies: ({unsupported}) => unsupported[name] === undefined,
    // `membership` chooses its own replica counts, and Kafka keeps the state of a queue in a replicated internal topic.
    withOneReplica: ({hasOwnClient}) => name !== 'membership' && (name !== 'queue' || hasOwnClient),
  }
}

function oneReplicaVersion({name, stages, applies, withOneReplica}: Row): ClusterScript {
  return {
    name: name + ONE_REPLICA,
    oneReplicaOf: name,
    stages,
    applies: features => features.oneReplica !== undefined && applies(features) && withOneReplica(features),
  }
}
