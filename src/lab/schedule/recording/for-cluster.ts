// Decides whether the writes of a cluster can be recorded.

import {join} from 'node:path'
import {type Lacks, offers, unmetNeed} from '../../../base/contracts/capabilities.ts'
import type {EngineContract} from '../../../base/contracts/engine.ts'
import type {GroupName} from '../../../base/ids.ts'
import {unsyncedDirOf} from '../../../cluster/supervisor/files/spec.ts'
import {clusterReader} from '../../../engines/find-reader.ts'
import type {LabCluster} from '../../cluster.ts'
import {type RecorderOptions, WriteRecorder} from './write-recorder.ts'

/** Can the engine's logs be read after each write? The writes to a simulated disk are not traced. */
export function hasReadableWrites(contract: Pick<EngineContract, 'offers'>, lacks: Lacks | undefined): boolean {
  return !unmetNeed(lacks, ['raft-state', 'disk-entries', 'peers']) && !offers(contract, 'simulated-disk')
}

/** For the traced nodes of a temporary cluster. It returns the reason if this group cannot be read on their disks. */
export async function recorderFor(
  cluster: LabCluster,
  group: GroupName,
  run: Pick<RecorderOptions, 'evidence' | 'now' | 'readsEveryWrite' | 'signal'>,
): Promise<WriteRecorder | {whyNot: string}> {
  const snapshot = cluster.snapshot()
  const reader = await clusterReader(snapshot)
  if (!reader) return {whyNot: "chronik cannot read the nodes' disks"}
  const state = snapshot.nodes.flatMap(({live}) => live?.groups ?? []).find(one => one.group === group)
  const voters = snapshot.nodes
    .filter(({id}) => state?.voters.includes(id))
    .map(({dataDir, id}) => ({node: id, dataDir, journalDir: unsyncedDirOf(snapshot.dir, id)}))
  if (voters.length !== state?.voters.length) return {whyNot: `the nodes do not report the voters of ${group}`}
  return new WriteRecorder({...run, reader, group, voters, dir: join(snapshot.dir, 'mirrors')})
}

/** The Raft group with the load's data, if the nodes report one. Otherwise it is the group whose leader is watched. */
export function groupWithData(cluster: Pick<LabCluster, 'snapshot'>, ofLoad: GroupName, watched: GroupName): GroupName {
  const isReported = cluster.snapshot().nodes.some(({live}) => live?.groups.some(({group}) => group === ofLoad))
  return isReported ? ofLoad : watched
}

/** What an engine file lacks for a story from the disks. */
export function hintFor(cluster: Pick<LabCluster, 'has'>): string | undefined {
  if (!cluster.has('raft-state')) return 'with `state` and `disk` in its engine file, chronik can name the broken rule'
  if (!cluster.has('disk-reader'))
    return 'with `disk` in its engine file, chronik can name the broken rule and its node'
  return cluster.has('disk-entries') ? undefined : 'if `disk` returns `entries`, chronik can name the broken rule'
}
