import {defaultBrokerParts} from '../server/parts.ts'
import type {Plant} from './plant.ts'

/** The kind of bug in KAFKA-14704. */
export const k01: Plant = {
  id: 'K01',
  name: 'high-watermark-by-own-log',
  change: 'a leader serves its whole log, including entries that it never committed',
  caughtBy: 'nothing-vanished',
  scenarios: ['isolated-writers', 'figure-8'],
  parts: {
    partition: {shown: {...defaultBrokerParts.partition.shown, lastIndex: (_batches, log) => log.lastIndex()}},
  },
}
