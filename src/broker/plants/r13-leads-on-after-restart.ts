import type {Plant} from './plant.ts'

/** Seen in KAFKA-10527. */
export const r13: Plant = {
  id: 'R13',
  name: 'leads-on-after-restart',
  change: 'a node that voted for itself resumes as leader of that term after a restart',
  caughtBy: 'L1',
  caughtInSim: ['L1', 'H3'],
  scenarios: ['leaders-back'],
  parts: {
    raft: {roleAtStart: (id, recovered) => (recovered.vote === id ? 'leader' : 'follower')},
  },
}
