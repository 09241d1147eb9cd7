import type {Plant} from './plant.ts'

/** A later consumer reads values that were replaced long ago. */
export const k38: Plant = {
  id: 'K38',
  name: 'oldest-value-stays',
  change: 'compaction keeps the oldest record of each key instead of the newest',
  caughtBy: 'newest-value-stays',
  scenarios: ['keys'],
  parts: {partition: {newer: known => known}},
}
