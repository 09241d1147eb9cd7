import {describe, expect, it} from 'vitest'
import type {Report} from '../../../src/report/report.ts'
import {RapidRuns, REQUIRED_LEADER_CHANGES} from '../../../src/run/batch/rapid-runs.ts'

const report = (leaderChanges: number, more = {}) =>
  ({
    result: 'pass',
    steps: [{result: 'pass', checks: []}],
    seed: 's',
    again: 'the command',
    rapidFaults: {faults: 3 * leaderChanges, leaderChanges, electionMs: 100},
    ...more,
  }) as unknown as Report
const OUT_OF_TIME = {result: 'unknown', partial: true, leftOpen: [{reason: 'out of time'}]}

/** `reports` are those of the first runs. Later ones pass with the leader changes that were asked for. */
async function required(
  reports: Report[] = [],
  {repeats = [] as Report[], jobs = 1, startsMax = Infinity, hasShortTimeouts = false} = {},
) {
  const seen = {started: 0, running: 0, together: 0, seeds: [] as string[]}
  const runs = new RapidRuns({
    jobs: {min: jobs, max: jobs},
    hasShortTimeouts,
    mayStart: () => seen.started < startsMax,
    async run(leaderChanges) {
      const result = reports[seen.started++] ?? report(leaderChanges)
      seen.together = Math.max(seen.together, ++seen.running)
      await new Promise(setImmediate)
      seen.running--
      return result
    },
    repeat: async (_, seed) => repeats[seen.seeds.push(seed) - 1],
    changed: () => undefined,
  })
  await runs.runRequired()
  return {runs, seen, ...seen}
}

describe('the required rapid faults', () => {
  it('are shared by several clusters, and no more start than the count needs', async () => {
    const {runs, started, together} = await required([], {jobs: 8})
    expect({started, together}).toEqual({started: 3, together: 3})
    expect(runs.work).toMatchObject({result: 'pass'})
    expect(runs.rows('')).toMatchObject([{of: 'leaders', isReached: true}])
  })

  it.each([
    [500, 3],
    [501, 1],
  ])('with elections of %i ms, are followed at once by others, up to %i runs', async (electionMs, started) => {
    const {runs, seen} = await required([report(0, {rapidFaults: {faults: 99, leaderChanges: 60, electionMs}})])
    await runs.runIfQuick()
    expect(seen.started).toBe(started)
  })

  it('are left to one cluster if the program has short timeouts', async () => {
    const {runs, started} = await required([], {jobs: 8, hasShortTimeouts: true})
    expect({started, result: runs.work.result}).toEqual({started: 1, result: 'pass'})
  })

  it('stay open while one leader change is missing', async () => {
    const {runs} = await required([report(REQUIRED_LEADER_CHANGES - 1)], {startsMax: 1})
    expect(runs.work).toMatchObject({result: 'open', reason: 'out of time', detail: '59 of 60'})
    expect(runs.rows('').map(row => row.isReached)).toEqual([true, false])
  })

  it.each([
    ['was interrupted before its final read', {interrupted: true, result: 'unknown', partial: true}, 'open'],
    ['has a check without a verdict', {result: 'unknown'}, 'open'],
    ['ran out of time, and was read back', OUT_OF_TIME, 'pass'],
  ])('after a run that %s, are %o', async (_, ending, result) => {
    const {runs, started} = await required([report(100, ending)])
    expect({started, result: runs.work.result}).toEqual({started: 1, result})
  })

  it('are counted in faults if no leader is visible', async () => {
    const unseen = (faults: number) => report(0, {rapidFaults: {faults, electionMs: 500}})
    expect((await required([unseen(179)], {startsMax: 1})).runs.work.result).toBe('open')
    expect((await required([unseen(180)], {startsMax: 1})).runs.work.result).toBe('pass')
  })

  it('do not apply to a cluster that skips them', async () => {
    const skipped = {result: 'unknown', steps: [{result: 'not applicable', checks: [{because: 'no links'}]}]}
    expect((await required([skipped as Report])).runs.work).toMatchObject({
      result: 'not applicable',
      detail: 'no links',
    })
  })

  it('end at a failure, whose seed is then repeated; a repeat without a verdict does not count', async () => {
    const results = ['fail', 'pass', 'unknown', 'fail', 'fail']
    const repeats = results.map(result => report(1, {result}))
    const {runs, seeds, started} = await required([report(5, {result: 'fail', seed: 'bad'})], {repeats})
    expect({started, seeds}).toEqual({started: 1, seeds: Array(5).fill('bad')})
    expect(runs.work).toMatchObject({result: 'open', reason: 'after a failure'})
    expect(runs.regression).toMatchObject({again: 'the command', failed: 3, total: 4})
  })
})
