import type {Plant} from './plant.ts'

export const k12: Plant = {
  id: 'K12',
  name: 'retry-appended-again',
  change: 'a batch that is retried after a late response is appended twice',
  caughtBy: 'no-duplicate',
  scenarios: ['retries', 'network'],
  parts: {
    partition: {
      sequence: check => (check !== 'fresh' && 'baseOffset' in check ? 'fresh' : check),
    },
  },
}
