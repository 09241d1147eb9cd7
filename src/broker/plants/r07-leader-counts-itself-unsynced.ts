import {MessageType} from '../raft/types.ts'
import type {Plant} from './plant.ts'

/** Seen in etcd#14370. */
export const r07: Plant = {
  id: 'R07',
  name: 'leader-counts-itself-unsynced',
  change: 'a leader counts itself towards the quorum before fsync',
  caughtBy: 'acknowledged-on-quorum',
  caughtInSim: ['acknowledged-on-quorum', 'no-lost-write'],
  scenarios: ['storage', 'random'],
  parts: {
    group: {beforeSync: (m, node) => m.type === MessageType.MsgAppResp && m.to === node},
  },
}
