import type {Plant} from './plant.ts'

/** Readers leave out what they are told to leave out, and nothing else. */
export const k40: Plant = {
  id: 'K40',
  name: 'aborted-transactions-not-named',
  change: 'fetch responses omit the list of aborted transactions',
  caughtBy: 'H13',
  scenarios: ['transactions'],
  parts: {partition: {aborted: () => []}},
}
