import type {Plant} from './plant.ts'

const KEPT = 16

/** Seen in a real server, which kept 50,000. */
export const w17: Plant = {
  id: 'W17',
  name: 'drop-newest-entries',
  change: `recovery keeps the first ${KEPT} entries of a group and drops the rest`,
  caughtBy: 'hard-state-recovered',
  caughtInSim: ['hard-state-recovered', 'entries-recovered', 'commit-monotonic'],
  scenarios: ['restarts', 'storage'],
  parts: {
    wal: {
      recovered: ({hardState, first, last}) => {
        const kept = Math.min(last, first + KEPT - 1)
        // Otherwise the core would refuse to start with a commit index beyond its log, which would give the bug away.
        return {hardState: {...hardState, commit: Math.min(hardState.commit, kept)}, first, last: kept}
      },
    },
  },
}
