import {defaultBrokerParts} from '../server/parts.ts'
import {cutAfterCommit} from './cut-log.ts'
import type {Plant} from './plant.ts'

/** Before KIP-101, Kafka's replicas did the same at their high watermark (KAFKA-6361). */
export const k02: Plant = {
  id: 'K02',
  name: 'truncates-to-commit',
  change: 'a follower truncates its log to its commit index when the leader changes',
  caughtBy: 'logs-match',
  caughtInSim: ['logs-match', 'one-record-per-offset', 'acknowledged-on-quorum'],
  scenarios: ['failovers'],
  parts: {
    raft: {
      accept: (log, m) => {
        const last = m.entries.at(-1)
        const isNew = last !== undefined && !log.matches(log.lastIndex, last.term)
        if (isNew && !cutAfterCommit(log)) return undefined
        return defaultBrokerParts.raft.accept(log, m)
      },
    },
  },
}
