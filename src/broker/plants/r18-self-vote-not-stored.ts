import type {Plant} from './plant.ts'

/** Seen in nebula#3415. */
export const r18: Plant = {
  id: 'R18',
  name: 'self-vote-not-stored',
  change: 'a candidate does not persist its vote for itself',
  caughtBy: 'one-vote-per-term',
  caughtInSim: ['one-vote-per-term'],
  scenarios: ['elections', 'storage'],
  parts: {
    group: {stored: (h, node) => (h.vote === node ? {...h, vote: 0} : h)},
  },
}
