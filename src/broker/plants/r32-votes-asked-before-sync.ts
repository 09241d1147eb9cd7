import {MessageType} from '../raft/types.ts'
import type {Plant} from './plant.ts'

/** If the term is lost in a power loss, the node can win it again with another log. Seen in chronik's own broker. */
export const r32: Plant = {
  id: 'R32',
  name: 'votes-asked-before-sync',
  change: 'a candidate requests votes before its term is fsynced',
  caughtBy: 'one-leader-per-term',
  caughtInSim: ['one-leader-per-term', 'synced-before-use'],
  scenarios: ['elections'],
  parts: {
    group: {beforeSync: m => m.type === MessageType.MsgVote},
  },
}
