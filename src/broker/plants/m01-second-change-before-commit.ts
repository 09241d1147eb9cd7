import type {Plant} from './plant.ts'

/** The other change may even be of an earlier term. Seen in copycat#23 and braft#182. */
export const m01: Plant = {
  id: 'M01',
  name: 'second-change-before-commit',
  change: 'a leader starts a membership change before the previous one is applied',
  caughtBy: 'same-members',
  scenarios: ['members'],
  parts: {raft: {changeMayFollow: () => true}},
}
