import type {Plant} from './plant.ts'

/** An abandoned transaction then blocks the last stable offset forever. */
export const k41: Plant = {
  id: 'K41',
  name: 'open-transactions-forgotten',
  change: 'a new coordinator does not abort inherited transactions when they time out',
  caughtBy: 'no-transaction-hangs',
  caughtInSim: ['leader-elected'],
  scenarios: ['transactions'],
  parts: {coordinator: {expires: loaded => !loaded}},
}
