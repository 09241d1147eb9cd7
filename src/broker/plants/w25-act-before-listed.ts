import type {Plant} from './plant.ts'

export const w25: Plant = {
  id: 'W25',
  name: 'act-before-listed',
  change: 'a new group votes before it is listed in groups.log',
  caughtBy: 'one-vote-per-term',
  // No double vote results, because an unlisted log with more than a head is refused. The checks detect the premature
  // acknowledgement.
  caughtInSim: ['one-vote-per-term', 'one-leader-per-term', 'synced-before-use'],
  scenarios: ['births'],
  parts: {
    group: {
      listed: async add => {
        void add()
      },
    },
  },
}
