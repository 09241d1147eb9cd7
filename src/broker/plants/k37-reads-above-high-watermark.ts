import type {Plant} from './plant.ts'

/** A fetch returns records above the high watermark of the same response. */
export const k37: Plant = {
  id: 'K37',
  name: 'reads-above-high-watermark',
  change: 'a fetch response includes records above its high watermark',
  caughtBy: 'real-time-order',
  scenarios: ['restarts', 'elections'],
  parts: {
    partition: {
      shown: {
        highWatermark: (nextOffset, batches) => batches.fromEnd(0)?.baseOffset ?? nextOffset,
        lastIndex: batches => batches.lastIndex,
      },
    },
  },
}
