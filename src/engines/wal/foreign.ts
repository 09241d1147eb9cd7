import type {GroupReading, GuessedReading, HardStateFound} from '../../base/contracts/disk-reading.ts'
import type {ReadOnlyFiles} from '../../base/io/ports.ts'
import {FileWindow} from '../disk/file-window.ts'
import {addFold} from './add-fold.ts'
import {Fold, type FoldListener} from './fold.ts'
import {alsoReadsAs, decide} from './kinds.ts'
import {resync, type SeenRecord, scanAt} from './scan.ts'
import type {SegmentFile} from './segments.ts'

/** Reads logs of other programs, whose records have neither kinds nor batches. Only the last record may be torn. */
export function readForeign(
  files: ReadOnlyFiles,
  segments: readonly SegmentFile[],
  reading: GroupReading,
  name: (path: string) => string,
  listener?: FoldListener,
): void {
  const fold = new Fold(listener)
  const guessed: GuessedReading = {entries: 0, phantomCount: 0, phantoms: []}
  for (const [i, segment] of segments.entries()) {
    const window = new FileWindow(files, segment.path, segment.bytes)
    const file = name(segment.path)
    for (let at = 0; at < window.size; ) {
      const scanned = scanAt(window, at)
      if (scanned.found === 'record') {
        takeRecord(window, scanned.record, fold, segment.path, reading, file, guessed)
        at += scanned.record.bytes
        continue
      }
      const next = resync(window, at)
      const place = {file, at, bytes: next - at, why: scanned.why}
      if (next === window.size && i === segments.length - 1) reading.torn.push(place)
      else reading.damage.push(place)
      at = next
    }
  }
  addFold(reading, fold, name)
  if (reading.entries > 0 || reading.hardState) reading.guessed = guessed
}

/** No report lists more than this. */
const PHANTOMS_KEPT = 1_000

function takeRecord(
  window: FileWindow,
  record: SeenRecord,
  fold: Fold,
  path: string,
  reading: GroupReading,
  file: string,
  guessed: GuessedReading,
): void {
  const {at, bytes} = record
  const content = decide(window, record)
  fold.records++
  if (content.kind === 'HardState') {
    const {term, vote, commit} = content
    fold.state({...content, at, bytes}, path)
    guess(guessed, {term, vote, commit, file, at, bytes})
  } else if (content.kind === 'Entry') {
    guessed.entries++
    const {type, dataAt, dataBytes, context} = content.entry
    const tag = context.length > 0 ? context[0] : -1
    fold.jumpTo(content.index)
    fold.entry(
      {index: content.index, term: content.term, type, at, bytes, dataAt, dataBytes, tag, crc32: record.crc32},
      path,
    )
  } else if (record.version === 2 && content.kind === 'Opaque')
    reading.undecodable.push({file, at, bytes, why: content.why})
}

function guess(guessed: GuessedReading, state: HardStateFound): void {
  const reads = alsoReadsAs({...state, commit: state.commit ?? 0})
  if (reads === undefined) {
    guessed.hardState = state
    return
  }
  guessed.entries++
  guessed.phantomCount++
  if (guessed.phantoms.length < PHANTOMS_KEPT) guessed.phantoms.push({...state, reads})
}
