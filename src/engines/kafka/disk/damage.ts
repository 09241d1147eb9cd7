// Sorts the findings of a Kafka node by what can be done about them.
import {join} from 'node:path'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {distinct} from '../../../base/lists.ts'
import type {Peers} from '../../remedies/steps.ts'
import type {LogDir} from './log-dir.ts'
import {offsetInName, parsePartitionName} from './names.ts'
import type {FileCheck, FolderCheck, KafkaFinding, LogSummary} from './verify/findings.ts'
import {type MetadataSurvey, surveyMetadata} from './verify/metadata-survey.ts'
import {findWrongOffset, type WrongOffset} from './verify/wrong-offset.ts'
import {isMetadataLog} from './volume.ts'

export type DamageKind =
  | 'repaired'
  | 'foreign entry'
  | 'duplicate partition'
  | 'properties'
  | 'offset checkpoint'
  | 'log start'
  | 'bootstrap'
  | 'topic id'
  | 'unassigned'
  | 'stray'
  | 'index'
  | 'producer snapshot'
  | 'epochs'
  | 'quorum state'
  | 'snapshot'
  | 'invalid bytes'
  | 'invalid batch'
  | 'missing records'

export const OF_RECORDS: readonly DamageKind[] = ['invalid bytes', 'invalid batch', 'missing records']

export interface KafkaDamage extends KafkaFinding {
  kind: DamageKind
  file: string
  check: FileCheck
  result: FolderCheck
  /** The directory of its partition, which may be missing, and the name of that. */
  log?: string
  partition: string
  isMetadata: boolean
  /** The other replicas of the partition, or for the metadata log, the other voters. */
  peers: Peers
  /** It explains the findings about the segments of its partition. */
  wrongOffset?: WrongOffset
}

/** One log directory. */
export interface Node {
  dir: string
  logDir: LogDir
  results: readonly FolderCheck[]
  /** The metadata as Kafka will load it, and as it would without the invalid bytes. */
  loaded?: MetadataSurvey
  salvaged?: MetadataSurvey
}

export async function damageOf(logDir: LogDir, results: readonly FolderCheck[]): Promise<[KafkaDamage[], Node]> {
  const found = results.flatMap(result =>
    result.files.flatMap(check => check.findings.filter(isDamage).map(finding => ({result, check, finding}))),
  )
  const metadata = found.length > 0 ? results.find(({scan}) => scan?.isMetadata)?.folder : undefined
  // An I/O error has its finding already.
  const survey = (skipsDamage: boolean) =>
    metadata && surveyMetadata(linkedFiles, metadata, skipsDamage).catch(() => undefined)
  const node = {dir: logDir.folder.path, logDir, results, loaded: await survey(false), salvaged: await survey(true)}
  const wrongOffsets = new Map(distinct(found.map(({result}) => result)).map(one => [one, wrongOffsetIn(one)]))
  const damages = found.map(({result, check, finding}): KafkaDamage => {
    const {folder} = result
    const partition = folder.kind === 'partition' ? folder.name : check.entry.name
    const isMetadata = folder.kind === 'partition' && isMetadataLog(folder)
    const log = parsePartitionName(partition) && join(node.dir, partition)
    const peers = peersOf(isMetadata ? node.salvaged?.voters : replicasOf(partition, node), logDir)
    const kind = kindOf(result, check, finding, peers)
    return {
      ...finding,
      kind,
      file: check.entry.path,
      check,
      result,
      log,
      partition,
      isMetadata,
      peers,
      wrongOffset: wrongOffsets.get(result),
    }
  })
  return [damages, node]
}

export function isFatal({kafka}: KafkaFinding): boolean {
  return kafka?.action === 'refuses-to-start' || kafka?.action === 'fails-log-dir'
}

function wrongOffsetIn(result: FolderCheck): WrongOffset | undefined {
  const {files, scan, folder} = result
  const isSuspect = files.some(({entry, findings}) => entry.kind === 'segment' && findings.length > 0)
  if (!scan || !isSuspect || files.some(({verdict}) => verdict === 'UNREADABLE')) return undefined
  return findWrongOffset(linkedFiles, scan.segments, knownEnd(result, folder.name))
}

/** The offset that the checkpoints have seen. */
export function knownEnd({logDir}: FolderCheck, partition: string): number {
  return Math.max(logDir?.recoveryPoints.get(partition) ?? 0, logDir?.highWatermarks.get(partition) ?? 0)
}

function isDamage({verdict, kafka}: KafkaFinding): boolean {
  return verdict === 'CORRUPT' || verdict === 'TORN' || (verdict === 'WARNING' && kafka !== undefined)
}

function replicasOf(name: string, {logDir, salvaged}: Node): number[] | undefined {
  const {topic = '', partition = 0} = parsePartitionName(name) ?? {}
  const known = logDir.image?.assignment(topic, partition) ?? salvaged?.partitions.get(name)
  return known?.replicas ?? (salvaged?.directories.size === 1 ? [...salvaged.directories.keys()] : undefined)
}

function peersOf(ids: readonly number[] | undefined, {brokerId}: LogDir): Peers {
  if (!ids?.length) return 'unknown'
  return ids.length > 1 || (brokerId !== undefined && ids[0] !== brokerId) ? 'some' : 'none'
}

function kindOf(
  {folder, scan, logDir}: FolderCheck,
  {entry}: FileCheck,
  finding: KafkaFinding,
  peers: Peers,
): DamageKind {
  const {kind, name, role} = entry
  const action = finding.kafka?.action
  if (folder.kind === 'log directory' && parsePartitionName(name))
    return isFatal(finding) ? 'duplicate partition' : 'missing records'
  if (parsePartitionName(folder.name)?.state === 'stray' && name === '.') return 'stray'
  if (isFatal(finding) && role !== 'current' && name !== '.' && !name.endsWith('.log.swap')) return 'foreign entry'
  if (kind === 'meta.properties') return 'properties'
  if (kind === 'offset checkpoint') return 'offset checkpoint'
  if (name === 'bootstrap.checkpoint') return 'bootstrap'
  if (kind === 'partition.metadata') return finding.verdict === 'WARNING' ? 'unassigned' : 'topic id'
  if (kind === 'quorum-state') return action === 'repairs' ? 'repaired' : 'quorum state'
  if (kind === 'snapshot') return action === 'repairs' ? 'repaired' : 'snapshot'
  if (kind === 'producer snapshot') return action === 'repairs' ? 'repaired' : 'producer snapshot'
  if (kind === 'leader-epoch-checkpoint') return action === 'repairs' ? 'repaired' : 'epochs'
  if (kind.includes('index')) {
    const hasSegment = scan?.segments.some(segment => offsetInName(segment.name) === offsetInName(name))
    return hasSegment ? (finding.verdict === 'TORN' ? 'repaired' : 'index') : 'missing records'
  }
  const hole = scan?.holes.get(finding)
  // Without another replica, the records after a torn write in an inactive segment are worth keeping.
  if (hole)
    return finding.verdict === 'TORN' && (hole.to === undefined || peers === 'some') ? 'repaired' : 'invalid bytes'
  if (finding.at !== undefined || isFatal(finding) || action === undefined || action === 'unknown')
    return kind === 'segment' && !(isFatal(finding) && scan?.isMetadata && finding.at === undefined)
      ? 'invalid batch'
      : 'missing records'
  const logStart = logDir?.logStartOffsets.get(folder.name) ?? 0
  if (scan && action === 'truncates' && logStart > scan.endOffset) return 'log start'
  return finding.verdict === 'TORN' ? 'repaired' : 'missing records'
}

/** The offsets that a partition lacks before its last valid batch. Compaction may have removed some. */
export function missingOffsets({folder, logDir}: FolderCheck, scan: LogSummary): number {
  const bases = folder.entries.filter(({kind, role}) => kind === 'offset index' && role === 'current')
  const lost = Math.min(...bases.map(({name}) => offsetInName(name)), scan.startOffset)
  const start = Math.min(scan.startOffset, Math.max(lost, logDir?.logStartOffsets.get(folder.name) ?? 0))
  return Math.max(0, scan.endOffset - start - scan.validOffsets)
}
