import type {Plant} from './plant.ts'

export const w22: Plant = {
  id: 'W22',
  name: 'half-batch',
  change: 'the valid records of a torn batch are kept',
  caughtBy: 'hard-state-fits-log',
  caughtInSim: ['log-without-holes', 'hard-state-fits-log', 'entries-recovered'],
  scenarios: ['torn-batches'],
  parts: {wal: {keepsHalf: () => true}},
}
