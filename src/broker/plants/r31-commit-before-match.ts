import {defaultBrokerParts} from '../server/parts.ts'
import type {Plant} from './plant.ts'

/** The follower applies entries that will be truncated. Seen in KAFKA-14704. */
export const r31: Plant = {
  id: 'R31',
  name: 'commit-before-match',
  change: "a follower accepts an append's commit index before checking that the previous entry matches",
  caughtBy: 'commit-monotonic',
  caughtInSim: ['commit-monotonic'],
  scenarios: ['isolated-writers', 'figure-8'],
  parts: {
    raft: {
      accept: (log, m) => {
        log.commitTo(Math.min(m.commit, log.lastIndex))
        return defaultBrokerParts.raft.accept(log, m)
      },
    },
  },
}
