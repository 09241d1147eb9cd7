import type {Plant} from './plant.ts'

export const w23: Plant = {
  id: 'W23',
  name: 'head-takes-pending-commit',
  change: "a new segment's header contains a HardState that is still pending",
  caughtBy: 'hard-state-fits-log',
  caughtInSim: ['hard-state-fits-log'],
  scenarios: ['rotation'],
  parts: {wal: {headHardState: (_synced, newest) => newest}},
}
