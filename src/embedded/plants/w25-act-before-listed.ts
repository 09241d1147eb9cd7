import type {Plant} from './plant.ts'

export const w25: Plant = {
  id: 'W25',
  name: 'act-before-listed',
  change: 'a new group votes before it is listed in groups.log',
  caughtBy: 'D5',
  // There is no second vote: a log that is not listed and holds more than a head is refused. The checks notice what was
  // promised too early.
  caughtInSim: ['D5', 'L1', 'S1'],
  scenarios: ['births'],
  parts: {
    group: {
      listed: async add => {
        void add()
      },
    },
  },
}
