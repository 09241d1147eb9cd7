import {MessageType} from '../raft/types.ts'
import type {Plant} from './plant.ts'

/** Seen in nodedb#161. */
export const r01: Plant = {
  id: 'R01',
  name: 'vote-before-sync',
  change: 'a vote is granted before its HardState is fsynced',
  caughtBy: 'one-vote-per-term',
  caughtInSim: ['one-vote-per-term', 'one-leader-per-term'],
  scenarios: ['voters', 'elections'],
  parts: {
    group: {beforeSync: (m, node) => m.type === MessageType.MsgVoteResp && m.to !== node && !m.reject},
  },
}
