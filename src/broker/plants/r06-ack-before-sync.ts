import {MessageType} from '../raft/types.ts'
import type {Plant} from './plant.ts'

/** Seen in yugabyte#32875 and nats#7564. */
export const r06: Plant = {
  id: 'R06',
  name: 'ack-before-sync',
  change: 'a follower acknowledges entries before fsync',
  caughtBy: 'acknowledged-on-quorum',
  caughtInSim: ['acknowledged-on-quorum', 'no-lost-write'],
  scenarios: ['storage', 'random'],
  parts: {
    group: {beforeSync: (m, node) => m.type === MessageType.MsgAppResp && m.to !== node && !m.reject},
  },
}
