import type {Plant} from './plant.ts'

/** After a leader failure, a part of the transaction is missing. */
export const k42: Plant = {
  id: 'K42',
  name: 'late-markers-abort',
  change: 'a retried commit marker is written as an abort marker',
  caughtBy: 'transactions-atomic',
  scenarios: ['transactions'],
  parts: {coordinator: {outcome: (committed, again) => committed && !again}},
}
