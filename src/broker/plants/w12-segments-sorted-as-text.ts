import type {Plant} from './plant.ts'

/** Seen in the broker that chronik was first written to test. */
export const w12: Plant = {
  id: 'W12',
  name: 'segments-sorted-as-text',
  change: 'segment file names are sorted as text instead of numerically',
  caughtBy: 'D3',
  caughtInSim: ['D3', 'D8', 'D8e'],
  scenarios: ['many-segments'],
  parts: {wal: {segmentOrder: (a, b) => (a.name < b.name ? -1 : 1)}},
}
