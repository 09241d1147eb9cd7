import {defaultBrokerParts} from '../server/parts.ts'
import type {Plant} from './plant.ts'

/** Seen in cowsql#150. */
export const m05: Plant = {
  id: 'M05',
  name: 'removed-leader-leads-on',
  change: 'a leader that was removed from the group does not step down',
  caughtBy: 'same-members',
  caughtInSim: ['same-members', 'leader-elected'],
  scenarios: ['members'],
  parts: {
    group: {core: options => ({...defaultBrokerParts.group.core(options), stepDownOnRemoval: false})},
  },
}
