import type {Plant} from './plant.ts'

/** Consumers filter out only the aborted transactions that the response lists. */
export const k40: Plant = {
  id: 'K40',
  name: 'aborted-transactions-not-named',
  change: 'fetch responses omit the list of aborted transactions',
  caughtBy: 'transactions-atomic',
  scenarios: ['transactions'],
  parts: {partition: {aborted: () => []}},
}
