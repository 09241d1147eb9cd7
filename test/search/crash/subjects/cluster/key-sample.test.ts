import {expect, it} from 'vitest'
import type {Operation} from '../../../../../src/checks/evidence.ts'
import {sampleOfWrites} from '../../../../../src/search/crash/subjects/cluster/key-sample.ts'
import {withPowerLoss} from '../../../../../src/search/crash/trace/state-losses.ts'
import {endOf} from '../../../../../src/search/crash/trace/timeline.ts'
import {FakeRun} from '../../fake-program.ts'

const sends = (count: number, result = 'ok', first = 0) =>
  Array.from({length: count}, (_, nth) => ({value: `v${first + nth}`, result}) as Operation)
const idOf = ({value = ''}: Operation) => value

/** A power loss removes the bytes of v333. */
function crash() {
  const run = new FakeRun()
  run.open('log')
  run.write('log', 'v333')
  return withPowerLoss(endOf(run.end()), {loses: 'everything', fileSystem: 'ext4'}, [1])
}

it('reads few keys: the first, the latest, those in lost bytes, and one of each range', () => {
  const sample = sampleOfWrites(sends(1_000), idOf, crash()).map(send => Number(idOf(send).slice(1)))
  expect(sample.length).toBeLessThan(100)
  expect(sample).toEqual(expect.arrayContaining([0, 333, 952, 999]))
  expect(Math.max(...sample.slice(1).map((id, at) => id - sample[at]))).toBeLessThanOrEqual(64)
})

it('keeps the latest acknowledged writes behind many failed attempts', () => {
  const sample = sampleOfWrites([...sends(500), ...sends(500, 'fail', 500)], idOf, crash()).map(idOf)
  expect(sample).toEqual(expect.arrayContaining(['v452', 'v499', 'v999']))
})

it('reads every key of a short history', () => {
  expect(sampleOfWrites(sends(70), idOf, crash())).toHaveLength(70)
})

it('reads every key of a file that was renamed just before the crash', () => {
  const run = new FakeRun()
  run.open('old')
  run.write('old', 'v333 v334 v335')
  run.call('rename', 'old', {to: 'away'})
  const sample = sampleOfWrites(sends(1_000), idOf, endOf(run.end())).map(idOf)
  expect(sample).toEqual(expect.arrayContaining(['v333', 'v334', 'v335']))
})
