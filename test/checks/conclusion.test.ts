import fc from 'fast-check'
import {describe, expect, it} from 'vitest'
import {OPEN_REASONS, type OpenReason, type WorkItem} from '../../src/base/contracts/work.ts'
import {type Circumstances, conclude} from '../../src/checks/conclusion.ts'
import type {Result} from '../../src/checks/verdict.ts'
import {workOf} from '../../src/checks/work-of-verdicts.ts'

const PASSED: WorkItem = {kind: 'state', name: 'a', result: 'pass'}
const FAILED: WorkItem = {...PASSED, result: 'fail'}
const open = (reason: OpenReason): WorkItem => ({kind: 'state', name: 'b', result: 'open', reason})
const CUT_SHORT = {hasTimeLimit: true, allowsPartial: true}
const exitOf = (results: Result[], circumstances?: Circumstances): number =>
  conclude(workOf(results.map(result => ({result}))), circumstances).exitCode

describe('the exit code', () => {
  it.each<[Result[], Circumstances, number]>([
    [['pass', 'not applicable'], {}, 0],
    [['pass', 'unknown'], {hasTimeLimit: true, isShard: true}, 3],
    [['pass', 'unknown', 'fail'], {}, 1],
    [[], {}, 3],
    [['not applicable'], {}, 3],
    [['fail'], {interrupted: true}, 130],
    [[], {error: {exitCode: 4}}, 4],
    [['pass'], {error: {exitCode: 1}}, 3],
    [['pass'], {error: {exitCode: 0}}, 3],
    [['fail'], {error: {exitCode: 4}}, 1],
    [['pass'], {hasWarning: true}, 0],
    [['pass'], {isStrict: true}, 0],
    [['pass'], {hasWarning: true, isStrict: true}, 1],
    [['pass', 'unknown'], {hasWarning: true, isStrict: true}, 1],
  ])('of the verdicts %j with %j is %i', (results, circumstances, exitCode) => {
    expect(exitOf(results, circumstances)).toBe(exitCode)
  })

  it.each<[Circumstances, OpenReason[]]>([
    [{}, []],
    [{hasTimeLimit: true}, []],
    [{allowsPartial: true}, []],
    [{hasTimeLimit: true, allowsPartial: true}, ['out of time', 'not reached']],
    [{hasTimeLimit: true, isShard: true}, ['other shard']],
    [{isShard: true, allowsPartial: true}, ['out of time', 'other shard', 'not reached']],
  ])('with %j is 0 only for the open reasons %j', (flags, accepted) => {
    expect(OPEN_REASONS.filter(reason => conclude([PASSED, open(reason)], flags).exitCode === 0)).toEqual(accepted)
  })

  it('is 3 if an essential item is open, or nothing has passed', () => {
    for (const items of [[PASSED, {...open('out of time'), isEssential: true as const}], [open('out of time')]])
      expect(conclude(items, CUT_SHORT)).toMatchObject({exitCode: 3, isPartial: false})
  })
})

describe('a pass without an occasion to fail', () => {
  const idle = {result: 'pass', occasions: 0} as const

  it('does not pass a run, unlike one with an occasion or without a count', () => {
    expect(conclude(workOf([idle, idle]))).toMatchObject({result: 'unknown', exitCode: 3, required: 0})
    for (const occasions of [1, undefined])
      expect(conclude(workOf([idle, {result: 'pass', occasions}]))).toMatchObject({result: 'pass', required: 1})
  })

  it('does not stand for the checks of a fault that the cluster lacks', () => {
    const fault = {check: 'fault-happened', result: 'pass', occasions: 1} as const
    expect(conclude(workOf([fault, {result: 'not applicable', lacks: 'raft-state'}, idle])).result).toBe('unknown')
  })
})

describe('a verdict with a list of its own', () => {
  it.each<[Result, WorkItem[], number]>([
    ['unknown', [PASSED, open('out of time')], 0],
    ['unknown', [open('out of time')], 3],
    ['unknown', [PASSED], 3],
    ['pass', [PASSED, open('no verdict')], 3],
    ['fail', [PASSED], 1],
  ])('that is %s with %j has the exit code %i beside a passed check', (result, work, exitCode) => {
    expect(conclude(workOf([{result: 'pass'}, {result, work}]), CUT_SHORT).exitCode).toBe(exitCode)
  })
})

describe('for any list and flags', () => {
  const SEEDED = {seed: 1, numRuns: 500}
  const reasons = fc.constantFrom(...OPEN_REASONS)
  const items = fc.array(
    fc.oneof(
      fc.constantFrom<WorkItem>(PASSED, PASSED, FAILED, {...PASSED, result: 'not applicable'}),
      reasons.map(open),
    ),
    {maxLength: 6},
  )
  const flags = fc.record({hasTimeLimit: fc.boolean(), isShard: fc.boolean(), allowsPartial: fc.boolean()})

  it('a failure that is dropped, late or interrupted never becomes a pass, nor exits 0 by default', () => {
    const fates = fc.infiniteStream(fc.option(reasons, {freq: 2}))
    fc.assert(
      fc.property(items, flags, fates, fc.boolean(), (others, given, fate, interrupted) => {
        const work = [...others, FAILED].map(item => {
          const reason: OpenReason | null = fate.next().value
          return reason === null ? item : open(reason)
        })
        const {result, exitCode} = conclude(work, {...given, interrupted})
        expect(result).not.toBe('pass')
        if (!given.allowsPartial && !given.isShard) expect(exitCode).not.toBe(0)
      }),
      SEEDED,
    )
  })

  it('flags change neither the result nor the totals, and the order does not matter', () => {
    fc.assert(
      fc.property(items, flags, (work, given) => {
        const {result, required, closed} = conclude(work)
        expect(conclude(work.toReversed(), given)).toMatchObject({result, required, closed})
        expect(result === 'pass').toBe(
          required > 0 && work.every(one => one.result !== 'fail' && one.result !== 'open'),
        )
        expect(conclude(work, given).exitCode === 1).toBe(work.includes(FAILED))
      }),
      SEEDED,
    )
  })
})
