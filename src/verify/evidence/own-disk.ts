import type {GroupName} from '../../base/ids.ts'
import type {DiskReader} from '../../engines/disk-reader.ts'
import {emptyLog, type GroupReading, type HardStateFound} from '../../inspect/reading.ts'

/**
 * The evidence that an engine's own reader gives. It returns only the current HardState, so the history of votes is
 * made of those in `earlier` copies of the same disk.
 */
export function ownReading(
  read: DiskReader,
  dir: string,
  group: GroupName,
  earlier: readonly HardStateFound[] = [],
): GroupReading {
  const {hardState} = read(dir)
  const last = earlier.at(-1)
  const isNew = hardState && (hardState.term !== last?.term || hardState.vote !== last.vote)
  return {
    group,
    dir: '.',
    records: hardState ? 1 : 0,
    hardState,
    votes: isNew ? [...earlier, hardState] : [...earlier],
    ...emptyLog(),
    files: [],
  }
}
