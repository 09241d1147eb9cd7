import {expect, it} from 'vitest'
import {SegmentChecks} from '../../../src/broker/wal/segment-checks.ts'
import {drained, ManualClock} from '../../helpers/memory-disk.ts'

it('segment checks: they run one after the other, however many wait', async () => {
  const clock = new ManualClock()
  const checks = new SegmentChecks(clock)
  const begun: string[] = []
  let end = (): void => {}
  for (const name of ['a', 'b', 'c'])
    checks.later(() => {
      begun.push(name)
      return new Promise(resolve => (end = resolve))
    })
  clock.advance(1_000)
  for (const expected of [['a'], ['a', 'b'], ['a', 'b', 'c']]) {
    await drained()
    expect(begun).toEqual(expected)
    end()
  }
})
