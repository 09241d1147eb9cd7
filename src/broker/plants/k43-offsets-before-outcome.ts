import type {Plant} from './plant.ts'

/** A group then skips records whose outputs were aborted. */
export const k43: Plant = {
  id: 'K43',
  name: 'offsets-before-outcome',
  change: 'transactional offset commits take effect before the transaction ends',
  caughtBy: 'group-offsets-kept',
  scenarios: ['transactions'],
  parts: {coordinator: {offsetsWait: false}},
}
