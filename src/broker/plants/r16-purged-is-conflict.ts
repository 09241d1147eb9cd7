import {defaultBrokerParts} from '../server/parts.ts'
import {cutAfterCommit} from './cut-log.ts'
import type {Plant} from './plant.ts'

/** Seen in openraft#511. */
export const r16: Plant = {
  id: 'R16',
  name: 'purged-is-conflict',
  change: 'an append that follows a compacted entry is treated as a conflict and truncates the log',
  caughtBy: 'acknowledged-on-quorum',
  caughtInSim: ['commit-monotonic', 'acknowledged-on-quorum'],
  scenarios: ['late-after-compaction'],
  parts: {
    raft: {
      late: (log, m) => {
        const late = defaultBrokerParts.raft.late(log, m)
        if (late && !log.matches(m.index, m.logTerm)) cutAfterCommit(log)
        return late
      },
    },
  },
}
