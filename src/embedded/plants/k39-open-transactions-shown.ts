import type {Plant} from './plant.ts'

/** So a consumer acts on what is aborted a moment later. */
export const k39: Plant = {
  id: 'K39',
  name: 'open-transactions-shown',
  change: 'read_committed consumers receive records of open transactions',
  caughtBy: 'H9',
  caughtInSim: ['H13'],
  scenarios: ['transactions'],
  parts: {partition: {stable: highWatermark => highWatermark}},
}
