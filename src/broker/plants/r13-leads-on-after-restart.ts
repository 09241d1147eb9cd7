import type {Plant} from './plant.ts'

/** Seen in KAFKA-10527. */
export const r13: Plant = {
  id: 'R13',
  name: 'leads-on-after-restart',
  change: 'a node that voted for itself resumes as leader of that term after a restart',
  caughtBy: 'one-leader-per-term',
  caughtInSim: ['one-leader-per-term', 'one-record-per-offset'],
  scenarios: ['leaders-back'],
  parts: {
    raft: {roleAtStart: (id, recovered) => (recovered.vote === id ? 'leader' : 'follower')},
  },
}
