import type {ReadOnlyFiles} from '../../../../base/io/ports.ts'
import type {LogDir} from '../log-dir.ts'
import {offsetInName, parsePartitionName} from '../names.ts'
import {readProducerSnapshot} from '../side-files.ts'
import {currentFiles, type Entry} from '../volume.ts'
import {checkAlone} from './batches.ts'
import {checkEpochOrder, compareEpochs, WRONG_TRUNCATION} from './epochs.ts'
import {
  FAILS_LOG_DIR,
  type FolderCheck,
  type KafkaFinding,
  REFUSES_TO_START,
  type Reaction,
  repairs,
} from './findings.ts'
import {checkMetadataLog} from './metadata-log.ts'
import {SegmentScan} from './segments.ts'
import {checkStray} from './stray.ts'
import {checkTopicLog} from './topic-log.ts'

const EPOCHS = 'leader-epoch-checkpoint'

/** Verifies every entry of a partition directory. */
export async function checkPartition(files: ReadOnlyFiles, result: FolderCheck, logDir: LogDir): Promise<void> {
  const state = parsePartitionName(result.folder.name)?.state
  const isRetired = state === 'delete' || state === 'stray'
  const scan = new SegmentScan(files, result, logDir)
  const epochFile = result.existing(EPOCHS)
  const epochs = epochFile ? checkEpochOrder(files, epochFile, scan.isMetadata ? REFUSES_TO_START : FAILS_LOG_DIR) : []
  await scan.run()
  result.scan = scan

  const last = epochs?.at(-1)
  // Kafka creates the first segment before it records an epoch, and never deletes the last one.
  if (last && scan.segments.length === 0 && logDir.folder.kind === 'log directory' && !isRetired)
    result.file('.').add('CORRUPT', 'all segments (*.log) are missing')
  else if (epochFile && epochs && last) {
    compareEpochs(epochFile, epochs, scan.epochs, scan.recoveredFrom)
    if (last.startOffset > scan.endOffset && !scan.endsInDamage && scan.segments.length > 0) {
      const why = `epoch ${last.epoch} starts at offset ${last.startOffset}, after the log end offset ${scan.endOffset}`
      epochFile.addLoss(
        lossOfEnd(result, scan),
        logDir.cleanShutdown ? 'CORRUPT' : 'TORN',
        why,
        repairs('will remove the entry'),
      )
    }
  } else if (epochs && !isRetired && scan.epochs.some(run => run.first < scan.recoveredFrom))
    result.file(EPOCHS).add('WARNING', 'the file is missing or empty, but the log has records', WRONG_TRUNCATION)

  checkProducerSnapshots(files, result, scan, logDir)
  if (isRetired) result.file('.').skipped = 'LEFT OVER'
  else if (scan.isMetadata) await checkMetadataLog(files, result, scan, logDir)
  else checkTopicLog(files, result, scan, logDir)
  if (state === 'stray') checkStray(files, result, scan, logDir)
  for (const entry of result.remaining) await checkOtherEntry(files, result, entry, scan, logDir)
}

/** Another file has seen offsets beyond the end of the log. Kafka acknowledges a topic's records before their fsync. */
function lossOfEnd({folder}: FolderCheck, scan: SegmentScan): KafkaFinding['loss'] {
  return scan.isMetadata || parsePartitionName(folder.name)?.state ? undefined : 'possible'
}

function checkProducerSnapshots(files: ReadOnlyFiles, result: FolderCheck, scan: SegmentScan, logDir: LogDir): void {
  const rebuilds = repairs('will delete the snapshot and rebuild the producer state from the log')
  const unused: Reaction = {action: 'none', text: 'will load a newer snapshot instead'}
  let hasNewer = false
  for (const {name} of currentFiles(result.folder, 'producer snapshot').reverse()) {
    const check = result.file(name)
    const offset = offsetInName(name)
    const isUnflushed = logDir.folder.kind === 'log directory' && !logDir.cleanShutdown && offset >= scan.recoveryPoint
    const verdict = isUnflushed ? 'TORN' : 'CORRUPT'
    const reaction: Reaction = hasNewer && offset < scan.recoveredFrom ? unused : rebuilds
    const producers = check.read(path => readProducerSnapshot(files, path), reaction, verdict)
    if (!producers) continue
    const ahead = producers.find(producer => producer.lastOffset >= offset)
    if (ahead)
      check.add(
        'CORRUPT',
        `producer ${ahead.producerId} is at offset ${ahead.lastOffset}, beyond the offset in the file name`,
      )
    else if (offset > scan.endOffset && !scan.endsInDamage && scan.segments.length > 0)
      check.addLoss(
        lossOfEnd(result, scan),
        verdict,
        `the snapshot was taken at offset ${offset}, after the log end offset ${scan.endOffset}`,
        rebuilds,
      )
    else hasNewer = true
  }
}

/** An entry that is not part of the log that Kafka would load. */
async function checkOtherEntry(
  files: ReadOnlyFiles,
  result: FolderCheck,
  {name, kind, role}: Entry,
  scan: SegmentScan,
  logDir: LogDir,
): Promise<void> {
  if (kind === 'directory') return
  const check = result.file(name)
  const isInLogDir = logDir.folder.kind === 'log directory'
  if (role === 'temporary') check.skipped = 'LEFT OVER'
  else if (role !== 'current') {
    check.skipped = 'IGNORED'
    if (isInLogDir && breaksLoading(name, scan.isMetadata))
      check.add(
        'CORRUPT',
        'Kafka cannot parse an offset from this file name; move the file elsewhere',
        REFUSES_TO_START,
      )
  } else if (kind === 'segment') check.skipped = 'LEFT OVER'
  else if (name.endsWith('index') && (scan.segments.length > 0 || isInLogDir)) {
    check.skipped = 'LEFT OVER'
    const segment = name.replace(/\.\w+$/, '.log')
    // Kafka renames a segment and its indexes one by one.
    if (kind !== 'offset index' || result.folder.entries.some(entry => entry.name.startsWith(segment))) return
    const isLost = logDir.cleanShutdown || (scan.isMetadata && offsetInName(name) >= scan.endOffset)
    const isDeleted =
      scan.startOffset > offsetInName(name) && scan.startOffset <= (logDir.logStartOffsets.get(result.folder.name) ?? 0)
    check.addLoss(
      isDeleted ? undefined : lossOfEnd(result, scan),
      isLost ? 'CORRUPT' : 'WARNING',
      `its segment, ${segment}, is missing`,
      repairs('will delete the index'),
    )
  } else await checkAlone(files, check)
}

/** Kafka selects files by their extension, and throws if the name does not start with an offset. */
function breaksLoading(name: string, isMetadata: boolean): boolean {
  if (isMetadata && /\.checkpoint(\.part|\.deleted)?$/.test(name)) return !/^\d{20}.\d{10}/.test(name)
  return /\.(log|index|timeindex|txnindex|snapshot|cleaned|swap)$/.test(name) && !/^\d+\./.test(name)
}
