// The checksum of a batch does not cover its offset, but the batches around it show what that was.
import type {ReadOnlyFiles} from '../../../../base/io/ports.ts'
import {LogFile} from '../log-file.ts'
import {offsetInName} from '../names.ts'
import type {Entry} from '../volume.ts'

export interface WrongOffset {
  file: string
  at: number
  /** The offset that the batch must have. */
  offset: number
}

/** Defined if the log has no gap and no damage but this one offset. `knownEnd`: its end by a checkpoint. */
export function findWrongOffset(
  files: ReadOnlyFiles,
  segments: readonly Entry[],
  knownEnd: number,
): WrongOffset | undefined {
  let wrong: WrongOffset | undefined
  let isConfirmed = false
  let next = offsetInName(segments[0]?.name ?? '')
  for (const segment of segments) {
    if (offsetInName(segment.name) !== next) return undefined
    isConfirmed = true
    for (const seen of new LogFile(files, segment).batches()) {
      if (!seen.header || (seen.seen === 'invalid' && !seen.crcOk)) return undefined
      isConfirmed = seen.header.baseOffset === next
      if (!isConfirmed && wrong) return undefined
      if (!isConfirmed) wrong = {file: segment.path, at: seen.at, offset: next}
      next += seen.header.lastOffsetDelta + 1
    }
  }
  return next >= knownEnd && (isConfirmed || next === knownEnd) ? wrong : undefined
}
