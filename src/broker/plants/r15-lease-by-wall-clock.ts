import {defaultBrokerParts} from '../server/parts.ts'
import type {Plant} from './plant.ts'

/** Seen in tikv#964 and jraft#25. */
export const r15: Plant = {
  id: 'R15',
  name: 'lease-by-wall-clock',
  change: 'the leader lease uses the wall clock, which can jump',
  caughtBy: 'real-time-order',
  scenarios: ['slow-answers'],
  parts: {
    group: {contact: {...defaultBrokerParts.group.contact, nowMs: clock => clock.wallMs()}},
  },
}
