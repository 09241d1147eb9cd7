// A lone node's log directory, before its start and after its shutdown.
import {existsSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import type {RecoveredLog} from '../../../base/contracts/lone-node.ts'
import {nodeFiles} from '../../../base/io/node/read-only-files.ts'
import {CLUSTER_METADATA} from '../contract.ts'
import {readOffsetCheckpoint, readPartitionMetadata, readQuorumState} from '../disk/files.ts'
import {ifValid} from '../disk/log-dir.ts'
import {LogFile} from '../disk/log-file.ts'
import {type MetadataImage, readMetadataImage} from '../disk/metadata-image.ts'
import {METADATA_LOG, type PartitionName, parsePartitionName} from '../disk/names.ts'
import {currentFiles, listFolder} from '../disk/volume.ts'
import type {Progress} from './progress.ts'
import {removesRecords} from './settings.ts'

/** What a start overwrites. */
export interface BeforeStart {
  knowsLeader: boolean
  /** By the name of the partition's directory. */
  checkpointedStarts: ReadonlyMap<string, number>
}

export function partitionsIn(dir: string): Array<PartitionName & {name: string}> {
  return listFolder(nodeFiles, dir).entries.flatMap(({name, kind}) => {
    const parsed = kind === 'directory' && name !== METADATA_LOG ? parsePartitionName(name) : undefined
    return parsed && !parsed.state ? {...parsed, name} : []
  })
}

export function readBeforeStart(dir: string): BeforeStart {
  const quorum = ifValid(() => readQuorumState(nodeFiles, join(dir, METADATA_LOG, 'quorum-state')))
  const starts = ifValid(() => readOffsetCheckpoint(nodeFiles, join(dir, 'log-start-offset-checkpoint'))) ?? []
  return {
    knowsLeader: quorum !== undefined && quorum.leaderId >= 0,
    checkpointedStarts: new Map(starts.map(({topic, partition, offset}) => [`${topic}-${partition}`, offset])),
  }
}

/**
 * Retention deletes only below the high watermark, which cannot advance without the other replicas. Kafka lowers these
 * values to the end of each log. A damaged checkpoint stays, because Kafka has to cope with it.
 */
export function raiseHighWatermarks(dir: string): void {
  const path = join(dir, 'replication-offset-checkpoint')
  if (existsSync(path) && !ifValid(() => readOffsetCheckpoint(nodeFiles, path))) return
  const rows = partitionsIn(dir).map(({topic, partition}) => `${topic} ${partition} ${Number.MAX_SAFE_INTEGER}\n`)
  if (rows.length > 0) writeFileSync(path, `0\n${rows.length}\n${rows.join('')}`)
}

/** Undefined: chronik cannot decode the metadata, and so does not know which records should last. */
export async function readLogs(
  dir: string,
  before: BeforeStart,
  progress: Progress,
): Promise<RecoveredLog[] | undefined> {
  const {quorum, metadataEnd} = progress
  const image = await readMetadataImage(nodeFiles, listFolder(nodeFiles, join(dir, METADATA_LOG)))
  if (!image || !quorum) return undefined
  // Kafka may clear its vote once the epoch has a leader.
  const vote = quorum.vote || (quorum.vote === 0 && !before.knowsLeader ? null : undefined)
  const logs: RecoveredLog[] = [{name: CLUSTER_METADATA, term: quorum.epoch, vote, end: metadataEnd}]
  for (const {name, topic, partition} of partitionsIn(dir)) {
    const topicId = ifValid(() => readPartitionMetadata(nodeFiles, join(dir, name, 'partition.metadata')))?.topicId
    const loaded = progress.logs.get(name)
    const {start, end} = loaded && (loaded.topicId ?? topicId) === topicId ? loaded : {start: 0, end: 0}
    const log = {name: `${topic}/${partition} ${topicId ?? 'without a topic ID'}`, end}
    if (keepsRecords(image, topic)) {
      const records = await recordsIn(join(dir, name), start)
      // Deleted records may return until the log start offset is checkpointed, and `end` would forbid that.
      const mayReturn = start > (before.checkpointedStarts.get(name) ?? 0)
      logs.push({...log, end: mayReturn ? undefined : end, records, unapplied: []})
    } else logs.push(log)
  }
  return logs
}

/** The coordinators write to their topics as soon as they have loaded them. */
function keepsRecords(image: MetadataImage, topic: string): boolean {
  return !topic.startsWith('__') && !removesRecords(name => image.valuesOf(topic, name))
}

/** A consumer cannot read past invalid bytes in a segment. */
async function recordsIn(dir: string, start: number): Promise<RecoveredLog['records']> {
  const found: Array<{offset: number; value: string}> = []
  for (const segment of currentFiles(listFolder(nodeFiles, dir), 'segment')) {
    const file = new LogFile(nodeFiles, segment)
    for (const batch of file.batches()) {
      if (batch.seen === 'invalid') break
      if (batch.header.control) continue
      const {records} = await file.records(batch, 'data')
      for (const {offset, value = ''} of records) if (offset >= start) found.push({offset, value})
    }
  }
  return found
}
