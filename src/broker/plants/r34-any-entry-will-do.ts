import type {Plant} from './plant.ts'

/** A log can be as long as its leader's, and end in entries of an older term that were never committed. */
export const r34: Plant = {
  id: 'R34',
  name: 'any-entry-will-do',
  change: 'a follower matches entries by index and ignores their term (Raft 5.3)',
  caughtBy: 'logs-match',
  caughtInSim: ['synced-before-use'],
  scenarios: ['isolated-writers', 'figure-8'],
  parts: {
    raft: {
      accept: (log, m) => {
        const last = m.index + m.entries.length
        if (last > log.lastIndex || !log.matches(m.index, m.logTerm))
          return log.maybeAppend(m.index, m.logTerm, m.entries, m.commit)
        log.commitTo(Math.min(m.commit, last))
        return last
      },
    },
  },
}
