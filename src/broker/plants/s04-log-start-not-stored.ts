import type {Plant} from './plant.ts'

/** After a compaction, the start of the log is unknown. Seen in spur#368. */
export const s04: Plant = {
  id: 'S04',
  name: 'log-start-not-stored',
  change: 'segment headers omit the log start',
  caughtBy: 'leader-elected',
  caughtInSim: ['log-without-holes', 'hard-state-recovered', 'leader-elected'],
  scenarios: ['snapshots'],
  parts: {wal: {headMarker: () => ({index: 0, term: 0})}},
}
