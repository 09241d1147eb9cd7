// Decides whether the writes of a cluster can be recorded.
import {join} from 'node:path'
import type {GroupName} from '../../../base/ids.ts'
import {unsyncedDirOf} from '../../../cluster/supervisor/files/spec.ts'
import {clusterReader} from '../../../engines/find-reader.ts'
import type {LabCluster} from '../../cluster.ts'
import {type RecorderOptions, WriteRecorder} from './write-recorder.ts'

/** Undefined unless chronik traces the nodes of a temporary cluster, and can read this group on their disks. */
export async function recorderFor(
  cluster: LabCluster,
  group: GroupName,
  run: Pick<RecorderOptions, 'evidence' | 'now' | 'readsEveryWrite' | 'signal'>,
): Promise<WriteRecorder | undefined> {
  const snapshot = cluster.snapshot()
  const reader = cluster.has('traced-logs') ? await clusterReader(snapshot) : undefined
  if (!reader) return undefined
  const state = snapshot.nodes.flatMap(({live}) => live?.groups ?? []).find(one => one.group === group)
  const voters = snapshot.nodes
    .filter(({id}) => state?.voters.includes(id))
    .map(({dataDir, id}) => ({node: id, dataDir, journalDir: unsyncedDirOf(snapshot.dir, id)}))
  if (voters.length === state?.voters.length)
    return new WriteRecorder({...run, reader, group, voters, dir: join(snapshot.dir, 'mirrors')})
  cluster.addLacks({'traced-logs': `the nodes do not report the voters of ${group}`})
  return undefined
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
