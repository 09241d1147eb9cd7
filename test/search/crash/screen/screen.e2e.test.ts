import {expect, it} from 'vitest'
import {isCleanStop} from '../../../../src/search/crash/trace/timeline.ts'
import {type FakeProgram, store} from '../fake-program.ts'
import {checksWithoutErrors, ScreenedSubject, screened} from './screen.setup.ts'

it('covers every site of a correct program with few checks of the cluster, and flags nothing', async () => {
  const subject = new ScreenedSubject(store())
  const {search, coverage, cells, result} = await screened(subject)
  expect([result, coverage.covered, search.localDamage.byCause.size]).toEqual(['pass', coverage.sites.length, 0])
  expect(checksWithoutErrors(subject)).toBeLessThan(coverage.screened!)
  expect([...cells]).toEqual(expect.arrayContaining(['screened', 'passed']))
})

it.each([
  ['manifest in place', 'rewritten-in-place'],
  ['id in place', 'created-in-place'],
  ['manifest unsynced', 'renamed-before-fsync'],
  ['truncates scratch', 'truncated-before-unlink'],
  ['log unsynced', 'not-synced'],
  ['no checksum', 'incomplete-write'],
  ['recovery rewrites', 'rewritten-in-place'],
])('flags "%s", and the cluster confirms it', async (bug, cause) => {
  // The cluster must not find the bug by itself first.
  let isFlagged = () => false
  const outcome: FakeProgram['outcome'] = state => (isFlagged() || isCleanStop(state) ? undefined : {result: 'pass'})
  const {search, findings} = await screened(new ScreenedSubject({...store(bug), outcome}), {failFast: true}, one => {
    isFlagged = () => one.localDamage.byCause.size > 0
  })
  expect(findings[0]).toEqual([cause, undefined])
  expect([...search.localDamage.byCause.values()].map(one => one.result)).toContain('fail')
})

it('requires a torn log on the cluster, because only a later write may show its harm', async () => {
  const put: FakeProgram['put'] = (disk, value, count) => store().put(disk, value + '>v999'.repeat(2_000), count)
  const subject = new ScreenedSubject({...store(), put, outcome: () => ({result: 'pass'})})
  const {search} = await screened(subject)
  const torn = subject.checked.findIndex(({variant}) => variant?.loses === 'one' && variant.site === 'write log')
  expect([torn >= 0, search.ledger.pending]).toEqual([true, 0])
})

it('leaves an early acknowledgement to the cluster, before it passes', async () => {
  const {findings} = await screened(new ScreenedSubject(store('responds first')), {failFast: true})
  expect(findings).toEqual([['acknowledged-before-write', undefined]])
})
