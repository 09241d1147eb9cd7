import {defaultBrokerParts} from '../server/parts.ts'
import type {Plant} from './plant.ts'

/** Seen in etcd#22442. */
export const w06: Plant = {
  id: 'W06',
  name: 'ghosts-by-highest-term',
  change: 'recovery keeps the highest-term entry at each index, including stale entries that were truncated',
  caughtBy: 'hard-state-recovered',
  caughtInSim: ['hard-state-recovered', 'entries-recovered', 'leader-has-committed'],
  scenarios: ['overwritten'],
  parts: {
    wal: {
      place: (index, entry) => {
        const known = index.term(entry.index)
        if (known === undefined) {
          defaultBrokerParts.wal.place(index, entry)
          return
        }
        const later = []
        for (let at = entry.index + 1; at <= index.last; at++)
          later.push({...index.place(at), index: at, term: index.term(at) ?? 0})
        if (known <= entry.term) defaultBrokerParts.wal.place(index, entry)
        else index.truncate(entry.index + 1)
        for (const {term, segment, at, bytes} of known <= entry.term ? later : []) index.push(term, segment, at, bytes)
      },
    },
  },
}
