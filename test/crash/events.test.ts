import {expect, it} from 'vitest'
import {selectorOf} from '../../src/crash/finding/selector.ts'
import {crashesDuring} from '../../src/crash/plan/events.ts'
import {type SearchOptions, SearchState} from '../../src/crash/search-state.ts'
import {type Failed, Untraceable} from '../../src/crash/subject.ts'
import {coverageOf, judgeCoverage} from '../../src/crash/summary.ts'
import type {TracedEvent} from '../../src/crash/trace/event.ts'
import {snapshotWrite} from '../../src/crash/trace/snapshot.ts'
import {Worker} from '../../src/crash/worker.ts'
import {FakeRun, FakeSubject, failedWith, store} from './fake-program.ts'

const PLAN = {powerLoss: 'all-nodes', replicas: 1, fileSystem: 'ext4'} as const
const REACHED = {isReached: true, detail: 'seen', moments: []}

/** Only the script of the event has the bugs. Without `event`, it cannot be traced. */
async function searchWith(event?: Partial<TracedEvent>, bugs: string[] = [], only?: SearchOptions['only']) {
  const subject = Object.assign(new FakeSubject(store(), 3), {
    async trace(script?: string) {
      if (script === undefined) return new FakeSubject(store(), 3).trace()
      if (!event) throw new Untraceable('inexact')
      return Object.assign(await new FakeSubject(store(...bugs), 3).trace(), {script, event: {...REACHED, ...event}})
    },
  })
  const events = only ? [] : [{name: 'snapshot'}, {name: 'vote', whyUnreachable: 'no state'}]
  const options = {...PLAN, events, only, failFast: true, signal: new AbortController().signal}
  const search = new SearchState(options, 0, () => 7_000 * subject.checked.length)
  const worker = new Worker(subject, search)
  await worker.begin(await subject.trace(only?.script))
  await worker.run()
  return search
}

it('crashes during an event, and diagnoses a bug that only it reaches', async () => {
  const search = await searchWith({operations: {node: 1, fromMs: 0, toMs: Infinity, nearMs: 0}}, ['manifest in place'])
  expect(search.findings.all.map(selectorOf)).toMatchObject([{script: 'snapshot', file: 'manifest'}])
})

it.each([undefined, {isReached: false, detail: 'inexact'}])('passes, and says why an event was missed', async event => {
  const search = await searchWith(event)
  expect(judgeCoverage(search).result).toBe('pass')
  expect(coverageOf(search).events).toMatchObject([
    {name: 'snapshot', isReached: false, detail: 'inexact'},
    {name: 'vote', isReached: false, detail: 'no state'},
  ])
})

it('reports harm in the traced run, with a regression test that needs the event', async () => {
  const failed = failedWith({harm: 'wrong-data'}) as Failed
  const [only] = (await searchWith({failed})).findings.all.map(selectorOf)
  expect(only).toEqual({script: 'snapshot', finding: {harm: 'wrong-data'}})
  expect((await searchWith({failed}, [], only)).findings.hasFailure).toBe(true)
  expect(judgeCoverage(await searchWith({}, [], only)).result).toBe('pass')
  expect(judgeCoverage(await searchWith({isReached: false}, [], only)).result).toBe('unknown')
})

it.each([
  ['log', 'v2', undefined],
  ['snapshot', 'v2', 'snapshot'],
  ['snapshot', 'compressed', 'snapshot'],
])('tells a snapshot from entries: %s receives %s', (file, text, expected) => {
  const run = new FakeRun()
  for (const name of ['log', 'snapshot']) run.open(name)
  const fromMs = run.now()
  run.acknowledge('v2')
  const toMs = run.now()
  run.write(file, text)
  run.write('log', 'v3')
  run.acknowledge('v3')
  expect(snapshotWrite(run, 1, {fromMs, toMs})?.operation.path).toBe(expected)
})

it('starts a replica first more often while it has not led', async () => {
  const run = await new FakeSubject(store()).trace()
  const event = {...REACHED, correlated: {replicas: [1], fromMs: 0}}
  const starts = (leaders: number[]) =>
    [...crashesDuring(run, event, PLAN, new Set(leaders))].filter(one => one.startsFirst)
  expect([starts([1]).length, starts([]).length]).toEqual([3, 8])
})

/** Each run of an event takes ten checks' time, and reaches it from its `reachedFrom`th run on. */
async function timedSearch(options: Partial<SearchOptions>, reachedFrom = 1) {
  const coveredAtEvents: boolean[] = []
  const subject = Object.assign(new FakeSubject(store(), 3), {
    async trace(script?: string) {
      const run = await new FakeSubject(store(), 3).trace()
      if (script !== 'vote') return run
      const isReached = coveredAtEvents.push(search.isCovered) >= reachedFrom
      return Object.assign(run, {script, event: {...REACHED, isReached}})
    },
  })
  const all = {...PLAN, events: [{name: 'vote'}], signal: new AbortController().signal, ...options}
  const search = new SearchState(all, 0, () => 1_000 * (subject.checked.length + 10 * coveredAtEvents.length))
  const worker = new Worker(subject, search)
  await worker.begin(await subject.trace())
  await worker.run()
  return {coveredAtEvents, isReached: coverageOf(search).events?.[0].isReached}
}

it.each([true, false])('with early events: %s, runs one before the sites are covered', async hasEarlyEvents => {
  expect((await timedSearch({forMs: 100_000, hasEarlyEvents})).coveredAtEvents[0]).toBe(!hasEarlyEvents)
})

it('repeats a missed event while it has time, but at most three times', async () => {
  expect((await timedSearch({forMs: 250_000}, 2)).isReached).toBe(true)
  expect((await timedSearch({forMs: 250_000}, Infinity)).coveredAtEvents).toHaveLength(3)
})
