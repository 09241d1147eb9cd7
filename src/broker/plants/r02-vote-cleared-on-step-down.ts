import type {Plant} from './plant.ts'

/** The node may then vote again. Seen in etcd#2461 and CCF#8094. */
export const r02: Plant = {
  id: 'R02',
  name: 'vote-cleared-on-step-down',
  change: 'a candidate that steps down within its term forgets its vote',
  caughtBy: 'one-vote-per-term',
  caughtInSim: ['one-vote-per-term', 'one-leader-per-term'],
  scenarios: ['elections', 'network'],
  parts: {
    raft: {voteAsFollower: (vote, role) => (role === 'follower' ? vote : 0)},
  },
}
