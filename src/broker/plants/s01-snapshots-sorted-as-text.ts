import type {Plant} from './plant.ts'

/** Seen in the broker that chronik was first written to test. */
export const s01: Plant = {
  id: 'S01',
  name: 'snapshots-sorted-as-text',
  change: 'the latest snapshot is chosen by sorting file names as text',
  caughtBy: 'snapshots-valid',
  scenarios: ['snapshots'],
  parts: {wal: {keptSnapshot: names => [...names].sort()[names.length - 1]}},
}
