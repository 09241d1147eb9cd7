import type {Plant} from './plant.ts'

/** Seen in redpanda#9571. */
export const k08: Plant = {
  id: 'K08',
  name: 'offsets-before-commit',
  change: 'group offset commits are acknowledged before Raft commits them',
  caughtBy: 'group-offsets-kept',
  scenarios: ['coordinators'],
  parts: {
    partition: {acknowledgesAfter: (acks, internal) => (internal ? 0 : acks)},
  },
}
