import type {Plant} from './plant.ts'

/** The node may then vote twice in a term. Seen in PySyncObj#202. */
export const r04: Plant = {
  id: 'R04',
  name: 'ignore-hardstate',
  change: 'a node restarts at term 0, ignoring its HardState',
  caughtBy: 'hard-state-recovered',
  caughtInSim: ['term-monotonic', 'hard-state-recovered'],
  scenarios: ['restarts', 'storage'],
  parts: {
    wal: {recovered: found => ({...found, hardState: {term: 0, vote: 0, commit: 0}})},
  },
}
