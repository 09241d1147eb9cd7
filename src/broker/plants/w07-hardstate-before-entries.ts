import type {Plant} from './plant.ts'

/** Seen in curvine#1368 and etcd#8455. */
export const w07: Plant = {
  id: 'W07',
  name: 'hardstate-before-entries',
  change: 'a HardState is fsynced before the entries of the same write',
  caughtBy: 'hard-state-fits-log',
  scenarios: ['catch-up'],
  parts: {
    wal: {
      batches: ({entries, hardState}) =>
        entries.length > 0 && hardState
          ? [
              {entries: [], hardState},
              {entries, hardState: undefined},
            ]
          : [{entries, hardState}],
    },
  },
}
