import type {Plant} from './plant.ts'

/** Seen in logcabin#44. */
export const r05: Plant = {
  id: 'R05',
  name: 'commit-old-term-by-counting',
  change: 'a leader commits entries of earlier terms by counting replicas (Raft 5.4.2)',
  caughtBy: 'commit-monotonic',
  caughtInSim: ['leader-has-committed', 'commit-monotonic'],
  scenarios: ['figure-8'],
  parts: {raft: {mayCommit: () => true}},
}
