import type {Plant} from './plant.ts'

/** A log can grow long in an old term without any of it being committed. */
export const r33: Plant = {
  id: 'R33',
  name: 'longest-log-wins',
  change: 'votes go to the longer log, regardless of its last term (Raft 5.4.1)',
  caughtBy: 'leader-has-committed',
  scenarios: ['elections', 'figure-8'],
  parts: {raft: {logUpToDate: (candidate, ours) => candidate.index >= ours.index}},
}
