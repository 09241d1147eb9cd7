import {emptyLog, type GroupReading} from '../../base/contracts/disk-reading.ts'
import type {DecodedLog} from '../../engines/disk-reader.ts'

/**
 * The evidence that an engine's own reader gives, for the metadata and each partition that is a Raft group. It returns
 * only the current HardState, so the history of votes continues that of an `earlier` copy of the same disk.
 */
export function ownReadings(
  [metadata, ...partitions]: readonly DecodedLog[],
  earlier: readonly GroupReading[] = [],
): GroupReading[] {
  return [metadata, ...partitions.filter(log => log.hardState)].map(({group, hardState}) => {
    const votes = earlier.find(reading => reading.group === group)?.votes ?? []
    const last = votes.at(-1)
    const isNew = hardState && (hardState.term !== last?.term || hardState.vote !== last.vote)
    return {
      group,
      dir: '.',
      records: hardState ? 1 : 0,
      hardState,
      votes: isNew ? [...votes, hardState] : [...votes],
      ...emptyLog(),
      files: [],
    }
  })
}
