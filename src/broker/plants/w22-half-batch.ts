import type {Plant} from './plant.ts'

export const w22: Plant = {
  id: 'W22',
  name: 'half-batch',
  change: 'the valid records of a torn batch are kept',
  caughtBy: 'D4',
  caughtInSim: ['D3', 'D4', 'D8e'],
  scenarios: ['torn-batches'],
  parts: {wal: {keepsHalf: () => true}},
}
