import type {ReadOnlyFiles} from '../../../../base/io/ports.ts'
import {type EpochStart, readEpochCheckpoint} from '../files.ts'
import {type FileCheck, type Reaction, repairs, unnoticed} from './findings.ts'

/** Consecutive batches with the same leader epoch. */
export interface EpochRun {
  epoch: number
  first: number
  last: number
}

export const WRONG_TRUNCATION = unnoticed('replicas may truncate to the wrong offset after a leader change')

/** Reads a `leader-epoch-checkpoint`. Returns its entries if they are valid. */
export function checkEpochOrder(
  files: ReadOnlyFiles,
  check: FileCheck,
  ifMalformed?: Reaction,
): EpochStart[] | undefined {
  const epochs = check.read(path => readEpochCheckpoint(files, path), ifMalformed)
  const wrong = epochs?.find(
    ({epoch, startOffset}, i) => i > 0 && (epoch <= epochs[i - 1].epoch || startOffset < epochs[i - 1].startOffset),
  )
  if (!wrong) return epochs
  check.add('CORRUPT', `epoch ${wrong.epoch} at offset ${wrong.startOffset} is out of order`)
  return undefined
}

/** Compares the checkpoint with the epochs in the batches. Kafka recovers the log from offset `recoveredFrom`. */
export function compareEpochs(
  check: FileCheck,
  epochs: readonly EpochStart[],
  runs: readonly EpochRun[],
  recoveredFrom: number,
): void {
  let n = -1
  for (const {epoch, first, last} of runs)
    for (const offset of [first, last]) {
      while (n + 1 < epochs.length && epochs[n + 1].startOffset <= offset) n++
      // The checkpoint starts at the log start offset, which may be inside the first segment.
      if (n < 0 || epochs[n].epoch === epoch) continue
      const why = `offset ${offset} has epoch ${epochs[n].epoch} in the checkpoint, but epoch ${epoch} in the log`
      if (offset < recoveredFrom) check.add('CORRUPT', why, WRONG_TRUNCATION)
      else if (epoch > epochs[epochs.length - 1].epoch) check.add('TORN', why, repairs('will add the missing epochs'))
      // Kafka writes the checkpoint asynchronously after a truncation, so a crash can leave stale entries.
      else check.add('WARNING', why, WRONG_TRUNCATION)
      return
    }
}
