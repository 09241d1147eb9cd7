import type {Plant} from './plant.ts'

/** When writers pause, the last write stays unreadable. */
export const k31: Plant = {
  id: 'K31',
  name: 'newest-batch-not-shown',
  change: 'the high watermark excludes the newest batch until another one follows',
  caughtBy: 'all-read-back',
  scenarios: ['restarts', 'elections'],
  parts: {
    partition: {
      shown: {
        highWatermark: (nextOffset, batches) => batches.fromEnd(0)?.baseOffset ?? nextOffset,
        lastIndex: batches => batches.fromEnd(1)?.index ?? 0,
      },
    },
  },
}
