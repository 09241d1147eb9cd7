import {expect, it} from 'vitest'
import {runCheck} from '../../src/checks/check.ts'
import {findCheck} from '../../src/checks/definitions/index.ts'
import {recordCounts} from '../../src/checks/record-counts.ts'
import {contractOf} from '../../src/engines/index.ts'
import {about, Book, evidence} from './evidence.ts'

const historyWith = (highWatermark: number) =>
  new Book().sent('a', 0).read(0, {}, {highWatermark}).drained({0: 'a'}, 1).operations

it('a stale read is counted, and fails only if the engine promises linearizable reads', () => {
  const resultOf = (highWatermark: number, linearizableReads: boolean) => {
    const {metadataGroup, rules} = contractOf({engine: 'nats'})
    const engine = {metadataGroup, rules: {...rules, linearizableReads}}
    return runCheck(
      findCheck('real-time-order')!,
      evidence({history: historyWith(highWatermark)}),
      {...about, engine},
      '',
    ).result
  }
  expect([0, 1].map(end => recordCounts(historyWith(end)).staleReads)).toEqual([1, undefined])
  expect([resultOf(0, false), resultOf(0, true), resultOf(1, true)]).toEqual(['pass', 'fail', 'pass'])
})
