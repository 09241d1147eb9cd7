import type {Plant} from './plant.ts'

/** The kind of bug that KIP-966 is about. */
export const k05: Plant = {
  id: 'K05',
  name: 'acks-all-below-min-insync',
  change: 'acks=all is acknowledged when only the leader has the batch',
  caughtBy: 'no-lost-write',
  scenarios: ['isolated-writers', 'figure-8'],
  parts: {
    partition: {acknowledgesAfter: (acks, internal) => (acks === -1 && !internal ? 1 : acks)},
  },
}
