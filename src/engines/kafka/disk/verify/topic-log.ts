import type {ReadOnlyFiles} from '../../../../base/io/ports.ts'
import {readPartitionMetadata} from '../files.ts'
import {isCompacted, type LogDir} from '../log-dir.ts'
import {parsePartitionName} from '../names.ts'
import {
  FAILS_LOG_DIR,
  type FolderCheck,
  missingOffsets,
  REFUSES_TO_START,
  type Reaction,
  unnoticed,
} from './findings.ts'
import type {SegmentScan} from './segments.ts'

const DISCARDS: Reaction = {
  action: 'discards-partition',
  text: 'will rename the directory to *-stray and stop serving its records',
}

/** Compares a topic partition with the checkpoints of its log directory and with the cluster metadata. */
export function checkTopicLog(files: ReadOnlyFiles, result: FolderCheck, scan: SegmentScan, logDir: LogDir): void {
  checkGaps(result, scan, logDir)
  checkEndOffset(result, scan, logDir)
  checkTruncation(result, scan, logDir)
  checkTopicId(files, result, scan, logDir)
}

function checkGaps({folder}: FolderCheck, scan: SegmentScan, logDir: LogDir): void {
  if (scan.hasCleanedBatch || isCompacted(logDir, folder.name)) return
  const logStart = logDir.logStartOffsets.get(folder.name) ?? 0
  const skips = unnoticed('consumers skip these offsets without an error')
  // Gaps inside segments are typical of compaction, which server.properties may enable for all topics.
  const gaps = scan.innerGap ? (logDir.image ? [scan.innerGap] : []) : scan.gapsBetweenSegments
  for (const {from, to, check} of gaps.filter(gap => gap.to >= logStart))
    if (logDir.image && !scan.innerGap)
      check.add('CORRUPT', `${missingOffsets(from, to)} before this segment, and the topic is not compacted`, skips)
    else
      check.addLoss(
        'possible',
        'WARNING',
        `${missingOffsets(from, to)}, which is normal only if the topic is compacted`,
        skips,
      )
}

function checkEndOffset(result: FolderCheck, scan: SegmentScan, logDir: LogDir): void {
  const {endOffset, recoveryPoint} = scan
  const logStart = logDir.logStartOffsets.get(result.folder.name) ?? 0
  const highWatermark = logDir.highWatermarks.get(result.folder.name) ?? 0
  const expected = Math.max(logStart, recoveryPoint, highWatermark)
  if (expected <= endOffset || scan.endsInDamage) return
  const source =
    expected === recoveryPoint ? 'recovery point' : expected === logStart ? 'log start offset' : 'high watermark'
  const offset = Math.max(logStart, endOffset)
  const text =
    logStart > endOffset
      ? `will delete all segments and restart the log at offset ${offset}`
      : `will continue at offset ${offset}; the missing records survive only on other replicas`
  // Kafka commits records without fsync, so a power loss can remove them, but only above the recovery point.
  const verdict = logDir.cleanShutdown || recoveryPoint > endOffset ? 'CORRUPT' : 'TORN'
  const why = `${missingOffsets(endOffset, expected - 1)} at the end of the log: the checkpointed ${source} is ${expected}`
  result
    .file(scan.segments.at(-1)?.name ?? '.')
    .addLoss('known', verdict, why, scan.truncation ?? {action: 'truncates', offset, text})
}

/** A torn write is harmless only if it was the last one, and was not committed. */
function checkTruncation({folder}: FolderCheck, {holes}: SegmentScan, {highWatermarks}: LogDir): void {
  const highWatermark = highWatermarks.get(folder.name) ?? 0
  for (const [finding, {from, to}] of holes)
    if (finding.verdict === 'TORN' && from < highWatermark) {
      finding.loss = 'known'
      finding.why += `; offsets ${from} to ${highWatermark - 1} were committed`
    } else if (finding.verdict === 'TORN' && to !== undefined) finding.loss = 'possible'
}

function checkTopicId(files: ReadOnlyFiles, result: FolderCheck, scan: SegmentScan, logDir: LogDir): void {
  const name = parsePartitionName(result.folder.name)
  const check = result.existing('partition.metadata')
  if (!check) {
    // Kafka fsyncs the file before the first append.
    if (name && logDir.isFormatted && scan.endOffset > scan.startOffset)
      result.file('partition.metadata').add('CORRUPT', 'the file is missing, so the log has no topic ID', DISCARDS)
    return
  }
  const ifMalformed = check.entry.bytes === 0 ? REFUSES_TO_START : FAILS_LOG_DIR
  const id = check.read(path => readPartitionMetadata(files, path), ifMalformed)?.topicId
  const {image, brokerId} = logDir
  if (id === 'A'.repeat(22)) check.add('CORRUPT', 'the topic ID is zero', FAILS_LOG_DIR)
  else if (id && image && name) {
    const expected = image.topicIds.get(name.topic)
    const replicas = image.assignment(name.topic, name.partition)?.replicas ?? []
    // The broker catches up with the controller before it loads its logs, and its own metadata log may be behind.
    const ifConfirmed = {...DISCARDS, text: `${DISCARDS.text}, unless the controller has newer metadata`}
    if (image.deletedIds.has(id)) check.add('WARNING', `topic ${id} has been deleted`, DISCARDS)
    else if (!expected || image.deletedIds.has(expected))
      check.addLoss(
        scan.validOffsets > 0 ? 'possible' : undefined,
        'WARNING',
        `the metadata log has no topic ${name.topic}`,
        ifConfirmed,
      )
    else if (expected !== id)
      check.add('CORRUPT', `the topic ID is ${id}, but the metadata log has ${expected} for ${name.topic}`, ifConfirmed)
    else if (brokerId !== undefined && !replicas.includes(brokerId))
      check.add('WARNING', `the metadata log does not assign this partition to broker ${brokerId}`, ifConfirmed)
  }
}
