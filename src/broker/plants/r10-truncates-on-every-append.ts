import {defaultBrokerParts} from '../server/parts.ts'
import type {Plant} from './plant.ts'

/** A late append then removes newer entries. Seen in akka-entity-replication#152. */
export const r10: Plant = {
  id: 'R10',
  name: 'truncates-on-every-append',
  change: 'a follower truncates its log after every append, even without a conflict',
  caughtBy: 'acknowledged-on-quorum',
  caughtInSim: ['commit-monotonic', 'acknowledged-on-quorum'],
  scenarios: ['late-appends'],
  parts: {
    raft: {
      accept: (log, m) => {
        if (!log.matches(m.index, m.logTerm)) return undefined
        const newEntries = m.entries.filter(entry => entry.index > log.committed)
        if (newEntries.length > 0) log.append(newEntries)
        return defaultBrokerParts.raft.accept(log, m)
      },
    },
  },
}
