import {messageOf} from '../../../../base/errors.ts'
import type {ReadOnlyFiles} from '../../../../base/io/ports.ts'
import {type Batch, isLegacyWrapper, LogFile, lastOffsetOf, SEGMENT_BYTES_MAX} from '../log-file.ts'
import type {KafkaSeen} from '../segment.ts'
import {readSideFile} from '../side-files.ts'
import {checkEpochOrder} from './epochs.ts'
import {type FileCheck, type KafkaFinding, REFUSES_TO_START, type Reaction} from './findings.ts'

interface BatchVisitor {
  batch?(batch: Batch, log: LogFile): void
  /** Bytes that are not a valid batch. */
  invalid?(finding: KafkaFinding, seen: KafkaSeen & {seen: 'invalid'}): void
}

/** Verifies the framing, checksum and records of every batch in a segment or snapshot. */
export async function checkBatches(
  files: ReadOnlyFiles,
  check: FileCheck,
  isMetadata: boolean,
  visitor: BatchVisitor = {},
): Promise<{firstType?: string; lastType?: string}> {
  const types: {firstType?: string; lastType?: string} = {}
  const isSegment = check.entry.kind === 'segment'
  try {
    const log = new LogFile(files, check.entry)
    check.entry.bytes = log.window.size
    if (isSegment && log.window.size > SEGMENT_BYTES_MAX) {
      check.add('CORRUPT', 'the file is larger than 2 GiB, the maximum size of a segment', REFUSES_TO_START)
      return types
    }
    for (const seen of log.batches()) {
      if (seen.seen === 'invalid') {
        // An interrupted append leaves part of a batch at the end of a segment, never a whole batch with a wrong CRC.
        const isTorn = isSegment && seen.end && !seen.header && (check.batches > 0 || seen.incomplete)
        const finding = check.add(isTorn ? 'TORN' : 'CORRUPT', seen.why, undefined, seen)
        visitor.invalid?.(finding, seen)
        continue
      }
      const {header} = seen
      const unsupported = await log.prepare(seen)
      const counted = unsupported ? undefined : log.count(seen)
      if (unsupported) check.add('UNREADABLE', unsupported, undefined, seen)
      else if (counted?.why) check.add('CORRUPT', counted.why, undefined, seen)
      else if (isMetadata) {
        const {records} = await log.records(seen, 'metadata')
        const invalid = records.find(record => record.why && !record.unsupported)
        if (invalid) check.add('CORRUPT', `invalid record at offset ${invalid.offset}: ${invalid.why}`, undefined, seen)
        types.firstType ??= records[0]?.type
        types.lastType = records.at(-1)?.type
      }
      visitor.batch?.(seen, log)
      check.batches++
      check.records += isLegacyWrapper(header) ? (counted?.records ?? 0) : header.recordCount
      check.offsets ??= {first: header.baseOffset, last: 0}
      check.offsets.last = lastOffsetOf(header)
    }
  } catch (error) {
    check.add('UNREADABLE', messageOf(error))
  }
  return types
}

/** A metadata snapshot has a header record, consecutive offsets and a footer record (KIP-630). */
export async function checkSnapshot(
  files: ReadOnlyFiles,
  check: FileCheck,
  kafka: {invalid?: Reaction; empty?: Reaction; incomplete?: Reaction} = {},
): Promise<void> {
  const {firstType, lastType} = await checkBatches(files, check, true, {
    invalid(finding, {at, incomplete, crcOk, why}) {
      // Kafka takes an incomplete batch for the end of the snapshot.
      if (incomplete && why !== 'zeros') finding.kafka = at === 0 ? kafka.empty : kafka.incomplete
      else if (!crcOk) finding.kafka = kafka.invalid
    },
  })
  if (check.findings.length > 0) return
  if (!check.offsets) check.add('CORRUPT', 'the snapshot is empty: it has no header and no footer', kafka.empty)
  else if (firstType !== 'SnapshotHeader') check.add('CORRUPT', 'the snapshot has no header', kafka.empty)
  else if (lastType !== 'SnapshotFooter')
    check.add('CORRUPT', 'the snapshot is truncated: it has no footer', kafka.incomplete)
  else if (check.records < check.offsets.last - check.offsets.first + 1)
    check.add('CORRUPT', 'batches are missing from the middle of the snapshot', kafka.incomplete)
}

/** Verifies a file without comparing it with any other. */
export async function checkAlone(files: ReadOnlyFiles, check: FileCheck): Promise<void> {
  const {kind, error} = check.entry
  if (error) check.add('UNREADABLE', error)
  else if (kind === 'segment') await checkBatches(files, check, false)
  else if (kind === 'snapshot') await checkSnapshot(files, check)
  else if (kind === 'leader-epoch-checkpoint') checkEpochOrder(files, check)
  else if (kind !== 'directory' && kind !== 'other') check.read(path => readSideFile(files, path, kind))
}
