import type {Plant} from './plant.ts'

/** Seen in RedisLabs/raft#13. */
export const r12: Plant = {
  id: 'R12',
  name: 'half-is-a-majority',
  change: 'half of an even number of voters counts as a majority',
  caughtBy: 'one-leader-per-term',
  caughtInSim: ['one-leader-per-term', 'elected-by-majority'],
  scenarios: ['halves'],
  parts: {raft: {quorum: voters => Math.ceil(voters / 2)}},
}
