import {describe, expect, it, vi} from 'vitest'
import {crashSelector} from '../../../../src/lab/crash-selector-schema.ts'
import {selectorOf} from '../../../../src/search/crash/finding/selector.ts'
import {judgeCoverage, originalOf} from '../../../../src/search/crash/summary/summary.ts'
import {type CrashState, isCleanStop} from '../../../../src/search/crash/trace/timeline.ts'
import {type FakeProgram, FakeSubject, failedWith, openOf, resultOf, searched, store} from '../fake-program.ts'
import {BUGS, isAfter} from './store-bugs.ts'

async function labOf(...bugs: string[]) {
  const {search, findings} = await searched(store(...bugs), {failFast: true, forMs: 400_000})
  return crashSelector.parse(JSON.parse(JSON.stringify(selectorOf(findings[0], originalOf(search)))))
}

describe.each(BUGS)('%j', (bugs, cause, call, file) => {
  it('has a lab that fails for it, and passes after the fix with a few checks', async () => {
    const only = await labOf(...bugs)
    expect(only).toMatchObject({call, file})
    const again = await searched(store(...bugs), {only})
    expect([again.causes, again.search.findings.hasFailure]).toEqual([[cause], true])
    const fixed = await searched(store(), {only})
    expect([fixed.causes, judgeCoverage(fixed.search).result]).toEqual([[], 'pass'])
    expect(fixed.subject.checked.length).toBeLessThan(60)
  })
})

describe('a lab', () => {
  it('finds its operation in another phase', async () => {
    const only = await labOf('truncates scratch')
    for (const selector of [only, {...only, finding: undefined}])
      expect((await searched(store('truncates scratch', 'late scratch'), {only: selector})).causes).toEqual([
        'truncated-before-unlink scratch',
      ])
  })

  it('fails after a fix that renames the file without an fsync', async () => {
    const {search, causes} = await searched(store('id unsynced'), {only: await labOf('id in place')})
    expect([causes, search.findings.hasFailure]).toEqual([['renamed-before-fsync id.tmp'], true])
  })

  it.each([
    {},
    // A test that 0.6.0 has saved lists what the original program had.
    {bugs: ['not-atomic away: loss']},
  ])('fails for another bug, even if the original program had %j', async original => {
    const only = await labOf('no checksum')
    Object.assign(only.finding!.original!, original)
    const put: FakeProgram['put'] = (disk, value, count) => {
      store().put(disk, value, count)
      if (count !== 7) return
      disk.call('rename', 'log', {to: 'away'})
      disk.call('rename', 'away', {to: 'log'})
      disk.call('fsync', '.')
    }
    const {search, findings} = await searched({...store(), put}, {only})
    expect([findings[0].culprit?.pattern, resultOf(search)]).toEqual(['not-atomic', 'fail'])
  })

  it.each([
    ['a crash', (state: CrashState) => !isCleanStop(state) && isAfter(state, 'create', 'scratch.tmp'), 2],
    ['a clean stop', isCleanStop, 1],
  ])('fails for harm after %s that shows only in one start of 20', async (_, isHarmed, firstRuns) => {
    function harmedAt(isFailing: (start: number) => boolean): FakeProgram {
      let starts = 0
      const outcome = (state: CrashState) =>
        isHarmed(state) && isFailing(++starts) ? failedWith({harm: 'exit'}) : undefined
      return {...store(), outcome}
    }
    const {search, findings} = await searched(
      harmedAt(start => start === firstRuns),
      {failFast: true},
    )
    expect(findings[0].undecided).toBe('intermittent')
    const only = crashSelector.parse(JSON.parse(JSON.stringify(selectorOf(findings[0], originalOf(search)))))

    const unfixed = await searched(
      harmedAt(start => start % 20 === 0),
      {only},
    )
    expect(resultOf(unfixed.search)).toBe('fail')
    expect(resultOf((await searched(store(), {only})).search)).toBe('pass')
  })

  it('is unknown if no trace has an operation on its file', async () => {
    const only = {...(await labOf('truncates scratch')), file: 'gone'}
    const {search} = await searched(store(), {only})
    expect([resultOf(search), openOf(search)]).toEqual(['unknown', ['state not reached']])
  })

  it('is unknown if no recovery has the operation of its second crash', async () => {
    const only = await labOf('recovery rewrites')
    only.finding!.after = {call: 'write', file: 'log', fault: 'kill', finding: {harm: 'loss'}}
    expect(resultOf((await searched(store(), {only})).search)).toBe('pass')
    expect(resultOf((await searched({...store(), outcome: () => ({result: 'pass'})}, {only})).search)).toBe('unknown')
  })

  it('is unknown if its error is never injected', async () => {
    const only = await labOf('ignores fsync error')
    vi.spyOn(FakeSubject.prototype, 'replay').mockResolvedValue({missed: 'not reached'})
    expect(judgeCoverage((await searched(store('ignores fsync error'), {only, forMs: 50_000})).search).result).toBe(
      'unknown',
    )
  })

  it('needs only the selected fault for a pass, and not the second crashes after it', async () => {
    const {search, subject} = await searched(store(), {only: {call: 'write', file: 'log', fault: 'kill'}}, 100_000)
    expect([judgeCoverage(search).result, subject.checked.length]).toEqual(['pass', 3])
  })

  it('is unknown if a selector without a finding matches nothing', async () => {
    expect(judgeCoverage((await searched(store(), {only: {file: 'typo'}})).search).result).toBe('unknown')
  })
})
