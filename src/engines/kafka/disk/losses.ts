// What the remedies for a Kafka node lose.
import {distinct, groupedBy, some} from '../../../base/lists.ts'
import type {Loss} from '../../api.ts'
import {LOST_FSYNC} from '../../remedies/loss.ts'
import {type KafkaDamage, knownEnd, missingOffsets, type Node, OF_RECORDS} from './damage.ts'
import {isCompacted} from './log-dir.ts'
import {offsetInName, parsePartitionName} from './names.ts'
import type {FolderCheck} from './verify/findings.ts'
import type {MetadataSurvey} from './verify/metadata-survey.ts'
import {latestSnapshot} from './volume.ts'

/** For the files that Kafka truncates by itself. */
export function lossesOfTornWrites(damages: readonly KafkaDamage[]): Loss[] {
  const torn = damages.filter(({check}) => check.entry.kind === 'segment')
  const losses = missingRecords(torn.filter(({peers, isMetadata}) => peers !== 'some' && !isMetadata))
  if (torn.some(({peers, isMetadata}) => peers === 'some' && !isMetadata)) {
    const unless = 'this replica is elected before it has caught up, as the last one in sync can be'
    losses.push({kind: 'none', what: 'record that another replica has', unless})
  }
  if (torn.some(({isMetadata}) => isMetadata))
    losses.push({kind: 'none', what: 'committed metadata', unless: LOST_FSYNC})
  return losses
}

/** For a node that goes on without what is damaged. `metadata`: what it then loads. */
export function lossesOfMissing(
  damages: readonly KafkaDamage[],
  node: Node,
  metadata: MetadataSurvey | undefined,
): Loss[] {
  const ofMetadata = damages.filter(({isMetadata}) => isMetadata)
  const ofTopics = damages.filter(({isMetadata, kind}) => !isMetadata && OF_RECORDS.includes(kind))
  const isUnknown = ({folder, scan}: FolderCheck): boolean =>
    scan?.isMetadata === false && !parsePartitionName(folder.name)?.state && !metadata?.partitions.has(folder.name)
  const discarded = distinct([
    ...damages.filter(({kind}) => kind === 'unassigned').map(({result}) => result),
    ...(ofMetadata.length > 0 ? node.results.filter(isUnknown) : []),
  ])
  const losses = [
    ...missingRecords(ofTopics),
    ...consequences(ofTopics, node),
    ...(ofMetadata.length > 0 ? [missingMetadata(ofMetadata, metadata === node.salvaged)] : []),
    ...discarded.map(allRecordsOf),
  ]
  if (damages.some(({kind}) => kind === 'epochs'))
    losses.push({kind: 'none', what: 'record'}, {kind: 'state', what: 'the history of leader epochs'})
  return losses
}

function allRecordsOf({folder, files}: FolderCheck): Loss {
  const atMost = files.reduce((sum, check) => sum + check.records, 0)
  return {kind: 'bounded', atMost, unit: 'record', log: folder.name}
}

function missingMetadata(damages: readonly KafkaDamage[], isCutOut: boolean): Loss {
  const {folder, scan} = damages[0].result
  const covered = offsetInName(latestSnapshot(folder)?.name ?? '')
  const holes = [...(scan?.holes.values() ?? [])].filter(({to = Infinity}) => !isCutOut || to >= covered)
  if (isCutOut && holes.length === 0) return {kind: 'none', what: 'metadata, because a snapshot covers these bytes'}
  if (isCutOut) {
    const ranges = holes.map(({from, to}) => `${Math.max(from, covered)} to ${to ?? 'the end'}`)
    return {kind: 'unbounded', what: `the changes of metadata at the offsets ${some(ranges)}, and what depends on them`}
  }
  const rest = holes.length > 0 ? `, and all from offset ${Math.max(holes[0].from, covered)} on` : ''
  return {kind: 'unbounded', what: `the changes of metadata that are reported as missing${rest}`}
}

function missingRecords(damages: readonly KafkaDamage[]): Loss[] {
  return [...groupedBy(damages, ({partition}) => partition)].flatMap(([log, own]) => missingFrom(log, own))
}

function missingFrom(log: string, damages: readonly KafkaDamage[]): Loss[] {
  const [{result}] = damages
  const {scan} = result
  const expected = knownEnd(result, log)
  const missing = scan ? missingOffsets(result, scan) : 0
  // Kafka truncates the log at a torn write, and also at an invalid batch whenever it recovers that segment.
  const truncations = damages.flatMap(({kind, kafka, check}) => {
    if (kind === 'invalid batch') return [offsetInName(check.entry.name)]
    return kind === 'repaired' && kafka?.offset !== undefined ? [kafka.offset] : []
  })
  const end = truncations.length > 0 ? Math.min(...truncations) : (scan?.endOffset ?? 0)
  const lastSegment = offsetInName(scan?.segments.at(-1)?.name ?? '')
  const isAtEnd = ({check, kind}: KafkaDamage): boolean =>
    kind !== 'invalid bytes' && (check.entry.name === '.' || offsetInName(check.entry.name) >= lastSegment)
  const mayLackEnd =
    !scan || truncations.length > 0 || scan.endsInDamage || expected > end || (missing === 0 && damages.some(isAtEnd))

  const losses: Loss[] = []
  if (missing > 0) losses.push({kind: 'bounded', atMost: missing, unit: 'record', log})
  if (mayLackEnd) losses.push({kind: 'tail', unit: 'record', log, from: end, known: Math.max(0, expected - end)})
  return losses.length > 0 ? losses : [{kind: 'unbounded', what: `the records of ${log} that are reported as missing`}]
}

/** What a lost record takes with it. */
function consequences(damages: readonly KafkaDamage[], {logDir}: Node): Loss[] {
  return damages.flatMap(({partition, result: {scan}}) => {
    const losses: Loss[] = []
    // The producer's next marker then decides the transaction, and may abort what was committed.
    if (scan?.hasTransactions)
      losses.push({kind: 'unbounded', what: `the outcome of any transaction in ${partition} whose marker is lost`})
    if (isCompacted(logDir, partition))
      losses.push({kind: 'state', what: `the latest value of their keys in ${partition}, so older ones may return`})
    return losses
  })
}
