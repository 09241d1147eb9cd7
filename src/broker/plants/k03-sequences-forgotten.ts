import type {Plant} from './plant.ts'

/** Seen in automq#437. */
export const k03: Plant = {
  id: 'K03',
  name: 'sequences-forgotten',
  change: 'producer state is not rebuilt from the log after a crash',
  caughtBy: 'no-duplicate',
  scenarios: ['retries'],
  parts: {
    partition: {remembers: (index, recovered) => index > recovered},
  },
}
