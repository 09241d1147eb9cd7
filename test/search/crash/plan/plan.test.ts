import {expect, it} from 'vitest'
import {siteName} from '../../../../src/disk/tracer/sites.ts'
import {CLUSTER_PLAN} from '../../../../src/search/crash/plan/cluster-plan.ts'
import {CONTEXTS_MAX, contextsOf} from '../../../../src/search/crash/plan/contexts.ts'
import {coverageOf, judgeCoverage} from '../../../../src/search/crash/summary/summary.ts'
import {fileSystemsAllowing} from '../../../../src/search/crash/trace/state-losses.ts'
import {FakeRun, FakeSubject, failedWith, openOf, plainLog, resultOf, searched, store} from '../fake-program.ts'
import {plansOf} from '../trace.ts'

it.each([
  'ext4',
  'posix',
] as const)('passes a correct program on %s, with every fault at every site', async fileSystem => {
  const {search, causes, subject} = await searched(store(), {fileSystem, forMs: 250_000})
  expect([causes, judgeCoverage(search).result]).toEqual([[], 'pass'])
  for (const site of coverageOf(search).sites)
    expect(site.faults, siteName(site)).toEqual({kill: 'passed', 'power-loss': 'passed', error: 'passed'})
  expect(subject.checked.some(state => state.timeline.origin?.losses.size)).toBe(true)
})

it('tries every site of the first run before any gets many states', async () => {
  const {length} = coverageOf((await searched(store())).search).sites
  const {sites} = coverageOf((await searched(store(), {forMs: 2_000 * length})).search)
  expect(
    sites.filter(({call, faults}) => call !== 'open(O_TRUNC)' && !Object.values(faults).includes('passed')),
  ).toEqual([])
})

it.each([
  [{}, 'unknown'],
  [{forMs: 900_000}, 'partial'],
  [{shard: {index: 1, count: 1}}, 'partial'],
  [{forMs: 60_000}, 'unknown'],
])('a search with %j that runs out of time is %s, and says what time it needs', async (options, result) => {
  const {search} = await searched(store(), options, 'forMs' in options ? 60_000 : 180_000)
  expect(resultOf(search)).toBe(result)
  expect(coverageOf(search).neededMs).toBeGreaterThan(900_000)
})

it('gives each site of the trace to one shard', async () => {
  const timeline = await new FakeSubject(store()).trace()
  const sitesOf = (shard?: {index: number; count: number}) => [
    ...new Set(
      plansOf(CLUSTER_PLAN, {fileSystem: 'ext4', replicas: 1, shard})
        .of(timeline)
        .groups.map(({site}) => siteName(site)),
    ),
  ]
  expect([1, 2, 3].flatMap(index => sitesOf({index, count: 3})).sort()).toEqual(sitesOf().sort())
})

it('does not count an unknown check as a recovery', async () => {
  const {search} = await searched(
    {
      ...store(),
      outcome: ({step}) =>
        step?.operation.kind === 'unlink' ? {result: 'unknown', because: 'no final read'} : undefined,
    },
    {forMs: 200_000},
  )
  expect(judgeCoverage(search).result).toBe('unknown')
  expect(coverageOf(search).sites.find(({call}) => call === 'unlink')?.faults.kill).toBe('unknown')
})

it('is unknown if the trace of no recovery is exact', async () => {
  const {search} = await searched({
    ...plainLog(),
    outcome: (state, {wantsTrace}) => {
      const recovery = new FakeRun(state)
      recovery.open('new')
      return wantsTrace?.(recovery.end()) ? {result: 'pass'} : undefined
    },
  })
  expect([resultOf(search), openOf(search)]).toEqual(['unknown', ['trace inexact trace']])
})

it('reports a timeout only if the whole time limit is not enough', async () => {
  const slow = await searched({
    ...plainLog(),
    outcome: (_, __, checks) => (checks === 3 ? failedWith({harm: 'unavailable'}) : undefined),
  })
  expect([slow.causes, slow.search.results.counts.slow]).toEqual([[], 1])
  const stuck = await searched({
    ...store(),
    outcome: ({step}) => (step?.operation.kind === 'unlink' ? failedWith({harm: 'unavailable'}) : undefined),
  })
  expect(stuck.search.findings.hasFailure).toBe(true)
})

it('tries the states that only POSIX allows after the required ones, and fails for them only on request', async () => {
  const {search, findings, causes, subject} = await searched(store('no directory fsync'), {forMs: 200_000})
  expect([causes, findings[0].fileSystems]).toEqual([['directory-not-synced .'], ['posix']])
  expect([search.findings.hasFailure, judgeCoverage(search).result]).toEqual([false, 'pass'])
  const first = subject.checked.findIndex(state => !fileSystemsAllowing(state).includes('ext4'))
  expect(1_000 * first).toBeGreaterThanOrEqual(search.budget.requiredDoneMs!)
  expect((await searched(store('no directory fsync'), {fileSystem: 'posix'})).search.findings.hasFailure).toBe(true)
})

it('plans no more for a trace that is ten times as long', async () => {
  const sizeOf = async (writes: number) => {
    const sites = [...contextsOf(await new FakeSubject(store('log unsynced'), writes).trace(), 'ext4').values()]
    expect(Math.max(...sites.map(({length}) => length))).toBeLessThanOrEqual(CONTEXTS_MAX)
    return sites.flat().flatMap(context => context.occurrences).length
  }
  expect(await sizeOf(800)).toBe(await sizeOf(80))
})
