import type {ReadOnlyFiles} from '../../../../base/io/ports.ts'
import {missingQuorumField, readPartitionMetadata, readQuorumState} from '../files.ts'
import {isOnlyNode, type LogDir} from '../log-dir.ts'
import {offsetInName} from '../names.ts'
import {currentFiles, latestSnapshot} from '../volume.ts'
import {checkSnapshot} from './batches.ts'
import {
  type FolderCheck,
  MAY_NOT_START,
  missingOffsets,
  REFUSES_TO_START,
  type Reaction,
  repairs,
  unnoticed,
} from './findings.ts'
import {replayFailure} from './metadata-replay.ts'
import type {SegmentScan} from './segments.ts'

export const METADATA_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'
const LOSES_METADATA = unnoticed(
  'it loads the metadata that is left, and may discard partitions that it no longer knows',
)

/** The rules for `__cluster_metadata-0`: its latest snapshot and its segments together must cover every offset. */
export async function checkMetadataLog(
  files: ReadOnlyFiles,
  result: FolderCheck,
  scan: SegmentScan,
  logDir: LogDir,
): Promise<void> {
  const latest = latestSnapshot(result.folder)
  const covered = offsetInName(latest?.name ?? '')
  const unused: Reaction = {action: 'none', text: 'will load a newer snapshot instead'}
  for (const snapshot of currentFiles(result.folder, 'snapshot'))
    await checkSnapshot(
      files,
      result.file(snapshot.name),
      snapshot === latest
        ? {invalid: REFUSES_TO_START, empty: REFUSES_TO_START, incomplete: LOSES_METADATA}
        : {invalid: unused, empty: unused, incomplete: unused},
    )
  if (scan.startOffset > covered) {
    const why = `${missingOffsets(covered, scan.startOffset - 1)}: no snapshot reaches the start of the log`
    result.file(scan.segments[0].name).add('CORRUPT', why, REFUSES_TO_START)
  }
  for (const gap of scan.gapsBetweenSegments.concat(scan.innerGap ?? [])) {
    const {from, to, check} = gap
    if (to >= covered)
      check.add(
        'CORRUPT',
        `${missingOffsets(Math.max(from, covered), to)} from the log and the snapshots`,
        // Kafka may apply a batch with a wrong offset twice.
        gap === scan.innerGap ? MAY_NOT_START : LOSES_METADATA,
      )
    else check.add('WARNING', `${missingOffsets(from, to)}, but covered by the latest snapshot`)
  }
  // A follower that crashes right after fetching a snapshot is in this state too.
  if (latest && covered > scan.endOffset && !scan.endsInDamage && scan.segments.length > 0)
    result
      .file(latest.name)
      .addLoss(
        isOnlyNode(logDir) ? 'possible' : undefined,
        'WARNING',
        `the log ends at offset ${scan.endOffset}, before this snapshot`,
        repairs('will restart the log at the snapshot'),
      )

  const losses = result.files.flatMap(file => file.findings.filter(({kafka}) => kafka === LOSES_METADATA))
  // An I/O error has its finding already.
  const failure = losses.length > 0 ? await replayFailure(files, result.folder).catch(() => undefined) : undefined
  if (failure) losses[0].kafka = {...REFUSES_TO_START, text: `${REFUSES_TO_START.text}: ${failure}`}

  const idFile = result.existing('partition.metadata')
  const topicId = idFile?.read(path => readPartitionMetadata(files, path), REFUSES_TO_START)?.topicId
  if (topicId && topicId !== METADATA_TOPIC_ID)
    idFile?.add('CORRUPT', `the topic ID is ${topicId}, but must be ${METADATA_TOPIC_ID}`, REFUSES_TO_START)
  checkQuorumState(files, result, scan, logDir)
}

function checkQuorumState(files: ReadOnlyFiles, result: FolderCheck, scan: SegmentScan, logDir: LogDir): void {
  const check = result.existing('quorum-state')
  const state = check?.read(path => readQuorumState(files, path), REFUSES_TO_START)
  const {missing} = (state && check?.read(path => ({missing: missingQuorumField(files, path)}))) ?? {}
  if (missing) check?.add('CORRUPT', `the field ${missing} is missing`, REFUSES_TO_START)
  const epoch = scan.epochs.at(-1)?.epoch
  if (epoch === undefined) return
  const losesVote = repairs(`will start in epoch ${epoch} with no record of its vote, so it may vote twice`)
  if (!check && logDir.isFormatted) result.file('quorum-state').add('CORRUPT', 'the file is missing', losesVote)
  if (state && state.leaderEpoch < epoch)
    check?.add('CORRUPT', `epoch ${state.leaderEpoch} is below the last epoch in the log, ${epoch}`, losesVote)
}
