import type {Plant} from './plant.ts'

/** With a stopped clock no lease expires. It is in the future, or healthy followers would leave the ISR. */
const STOPPED_AT_MS = 2 ** 40

/** Seen in KAFKA-15489 and consul#54. */
export const r14: Plant = {
  id: 'R14',
  name: 'never-steps-down',
  change: 'a leader that loses contact with the quorum keeps serving',
  caughtBy: 'leader-elected',
  caughtInSim: ['leader-elected', 'real-time-order'],
  scenarios: ['isolated-leaders'],
  parts: {group: {contact: {required: () => false, nowMs: () => STOPPED_AT_MS}}},
}
