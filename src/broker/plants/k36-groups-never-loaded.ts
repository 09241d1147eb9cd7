import {defaultBrokerParts} from '../server/parts.ts'
import type {Plant} from './plant.ts'

/**
 * On a busy machine, the lease may have expired at that moment. These groups then cannot be joined for as long as the
 * node leads. Seen in the embedded broker.
 */
export const k36: Plant = {
  id: 'K36',
  name: 'groups-never-loaded',
  change: 'a coordinator never loads its groups if its lease has expired at load time',
  caughtBy: 'leader-elected',
  scenarios: ['starved'],
  parts: {
    coordinator: {
      loads: async (log, offset, maxBytes) =>
        log.serving ? defaultBrokerParts.coordinator.loads(log, offset, maxBytes) : undefined,
    },
  },
}
