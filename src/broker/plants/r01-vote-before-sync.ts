import {MessageType} from '../raft/types.ts'
import type {Plant} from './plant.ts'

/** Seen in nodedb#161. */
export const r01: Plant = {
  id: 'R01',
  name: 'vote-before-sync',
  change: 'a vote is granted before its HardState is fsynced',
  caughtBy: 'D5',
  caughtInSim: ['D5', 'L1'],
  scenarios: ['voters', 'elections'],
  parts: {
    group: {beforeSync: (m, node) => m.type === MessageType.MsgVoteResp && m.to !== node && !m.reject},
  },
}
