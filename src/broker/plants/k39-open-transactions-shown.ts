import type {Plant} from './plant.ts'

/** A consumer acts on records that are aborted a moment later. */
export const k39: Plant = {
  id: 'K39',
  name: 'open-transactions-shown',
  change: 'read_committed consumers receive records of open transactions',
  caughtBy: 'no-uncommitted-read',
  caughtInSim: ['transactions-atomic'],
  scenarios: ['transactions'],
  parts: {partition: {stable: highWatermark => highWatermark}},
}
