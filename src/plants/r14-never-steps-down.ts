import type {Plant} from './plant.ts'

/** Seen in KAFKA-15489 and consul#54. */
export const r14: Plant = {
  id: 'R14',
  name: 'never-steps-down',
  change: 'a leader that loses contact with the quorum keeps serving',
  caughtBy: 'L8',
  caughtInSim: ['L8', 'H10'],
  scenarios: ['isolated-leaders'],
  parts: {group: {contact: {required: () => false, nowMs: () => 0}}},
}
