import type {Plant} from './plant.ts'

/** Seen in redpanda#5090. */
export const k06: Plant = {
  id: 'K06',
  name: 'serves-before-applied',
  change: 'a new leader serves before it has applied an entry of its term',
  caughtBy: 'real-time-order',
  caughtInSim: ['leader-elected', 'real-time-order'],
  scenarios: ['elections'],
  parts: {group: {mayLead: () => true}},
}
