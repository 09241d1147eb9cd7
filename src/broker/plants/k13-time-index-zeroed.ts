import type {Plant} from './plant.ts'

/** Seen in KAFKA-10207. */
export const k13: Plant = {
  id: 'K13',
  name: 'time-index-zeroed',
  change: 'a crash zeroes the time index, so retention treats existing records as expired',
  caughtBy: 'acknowledged-on-quorum',
  scenarios: ['retention'],
  parts: {
    partition: {timeOf: (index, recovered, timestampMs) => (index <= recovered ? 0 : timestampMs)},
  },
}
