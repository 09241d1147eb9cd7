import {expect, it} from 'vitest'
import {IGNORED} from '../../src/engines/kafka/calls/ignored.ts'
import {compare, flatten} from '../../src/restart/differences.ts'

it.each([
  {start: 1, batchOf: 12, differences: 0},
  {start: 1, batchOf: 2, differences: 1},
  {start: 0, batchOf: 12, differences: 1},
])('lets producer 2 vanish only with its batches: %o', ({start, batchOf, differences}) => {
  const batches = {'1-1': `1 records, epoch 0, producer ${batchOf}, attributes 0`}
  const [before, after] = [{2: {LastSequence: 0}}, {}].map(producers =>
    flatten({topics: {t: {partitions: {0: {start, batches, producers}}}}}),
  )
  expect(compare(before, after, IGNORED, 'stop').differences).toHaveLength(differences)
})
