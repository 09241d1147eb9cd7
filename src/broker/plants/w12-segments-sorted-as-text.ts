import type {Plant} from './plant.ts'

/** Seen in the broker that chronik was first written to test. */
export const w12: Plant = {
  id: 'W12',
  name: 'segments-sorted-as-text',
  change: 'segment file names are sorted as text instead of numerically',
  caughtBy: 'log-without-holes',
  caughtInSim: ['log-without-holes', 'hard-state-recovered', 'entries-recovered'],
  scenarios: ['many-segments'],
  parts: {wal: {segmentOrder: (a, b) => (a.name < b.name ? -1 : 1)}},
}
