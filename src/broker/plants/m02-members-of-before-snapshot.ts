import type {Plant} from './plant.ts'

/** Seen in openraft#1808. */
export const m02: Plant = {
  id: 'M02',
  name: 'members-of-before-snapshot',
  change: 'installing a snapshot does not update the membership',
  caughtBy: 'same-members',
  scenarios: ['members'],
  parts: {raft: {configurationAfter: (_inSnapshot, own) => own}},
}
