import type {Plant} from './plant.ts'

/** That is the position of a reader that has waited through an election. */
export const k33: Plant = {
  id: 'K33',
  name: 'first-of-epoch-passed-over',
  change: "a fetch at the start of a leader epoch skips the epoch's first batch",
  caughtBy: 'nothing-skipped',
  scenarios: ['elections', 'leader-churn'],
  parts: {
    partition: {
      begins: (batches, offset, epochStart) =>
        batches.holding(offset === epochStart && offset > 0 ? offset + 1 : offset),
    },
  },
}
