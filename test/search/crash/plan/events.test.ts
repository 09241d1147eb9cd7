import {expect, it} from 'vitest'
import {selectorOf} from '../../../../src/search/crash/finding/selector.ts'
import {crashesDuring} from '../../../../src/search/crash/plan/events.ts'
import {type Failed, SearchTimeOver, Untraceable} from '../../../../src/search/crash/subject.ts'
import {coverageOf, judgeCoverage} from '../../../../src/search/crash/summary/summary.ts'
import type {TracedEvent} from '../../../../src/search/crash/trace/event.ts'
import {snapshotWrite} from '../../../../src/search/crash/trace/snapshot.ts'
import {
  FakeRun,
  FakeSubject,
  failedWith,
  openOf,
  plainLog,
  resultOf,
  searchOn,
  store,
  type TestOptions,
} from '../fake-program.ts'

const PLAN = {powerLoss: 'all-nodes', replicas: 1, fileSystem: 'ext4'} as const
const REACHED = {isReached: true, detail: 'seen', moments: []}

/** Only the script of the event has the bugs. Without `event`, it cannot be traced. */
async function searchWith(event?: Partial<TracedEvent>, bugs: string[] = [], only?: TestOptions['only']) {
  const program = bugs.length > 0 ? store : plainLog
  const subject = Object.assign(new FakeSubject(program(), 3), {
    async trace(script?: string) {
      if (script === undefined) return new FakeSubject(program(), 3).trace()
      if (!event) throw new Untraceable('inexact')
      return Object.assign(await new FakeSubject(program(...bugs), 3).trace(), {script, event: {...REACHED, ...event}})
    },
  })
  const events = only ? [] : [{name: 'snapshot'}, {name: 'vote', whyUnreachable: 'no state', isUntested: true}]
  return searchOn([subject], {events, only, failFast: true}, () => 1_000 * subject.checked.length)
}

it('crashes during an event, and diagnoses a bug that only it reaches', async () => {
  const search = await searchWith({operations: {node: 1, fromMs: 0, toMs: Infinity, nearMs: 0}}, ['manifest in place'])
  expect(search.findings.all.map(one => selectorOf(one))).toMatchObject([{script: 'snapshot', file: 'manifest'}])
})

it.each([undefined, {isReached: false, detail: 'inexact'}])('is unknown if an event is missed: %j', async event => {
  const search = await searchWith(event)
  expect([resultOf(search), openOf(search)]).toEqual(['unknown', ['event not reached']])
  expect(coverageOf(search).events).toMatchObject([
    {name: 'snapshot', isReached: false, reason: 'not reached', detail: 'inexact'},
    {name: 'vote', isReached: false, reason: 'not applicable', detail: 'no state'},
  ])
})

it('passes once each event that applies has been reached and crashed', async () => {
  const search = await searchWith({})
  expect([resultOf(search), coverageOf(search).events?.[0]]).toMatchObject(['pass', {isReached: true, states: 1}])
  expect(coverageOf(search).limits).toMatchObject([{id: 'raft-events'}])
})

it('reports harm in the traced run, with a regression test that needs the event', async () => {
  const failed = failedWith({harm: 'wrong-data'}) as Failed
  const [only] = (await searchWith({failed})).findings.all.map(one => selectorOf(one))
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
async function timedSearch(options: TestOptions, reachedFrom = 1) {
  const checksAtEvents: number[] = []
  const subject: FakeSubject = Object.assign(new FakeSubject(plainLog(), 3), {
    async trace(script?: string) {
      const run = await new FakeSubject(plainLog(), 3).trace()
      if (script !== 'vote') return run
      const isReached = checksAtEvents.push(subject.checked.length) >= reachedFrom
      return Object.assign(run, {script, event: {...REACHED, isReached}})
    },
  })
  const now = () => 1_000 * (subject.checked.length + 10 * checksAtEvents.length)
  const search = await searchOn([subject], {events: [{name: 'vote'}], ...options}, now)
  return {checksAtEvents, result: resultOf(search)}
}

it('runs an event before the states of the sites', async () => {
  expect((await timedSearch({})).checksAtEvents[0]).toBeLessThan(4)
})

it('gives a missed event three attempts', async () => {
  expect((await timedSearch({}, 3)).result).toBe('pass')
  expect(await timedSearch({}, 4)).toMatchObject({result: 'unknown', checksAtEvents: {length: 3}})
  expect((await timedSearch({forMs: 200_000}, Infinity)).result).toBe('partial')
})

it('passes without an optional event, and tries it after the required work if it has a time limit', async () => {
  const events = [{name: 'vote', isOptional: true}]
  expect(await timedSearch({events}, Infinity)).toEqual({result: 'pass', checksAtEvents: []})
  const {result, checksAtEvents} = await timedSearch({events, forMs: 200_000}, Infinity)
  expect([result, checksAtEvents.length, checksAtEvents[0] > 4]).toEqual(['pass', 3, true])
})

it.each([
  ['no run can reach it', {isReached: false, isUnreachable: true}, 'event not reached'],
  ['the time ends during it', undefined, 'event out of time'],
])('does not try an event again if %s', async (_, event, open) => {
  let runs = 0
  const subject = Object.assign(new FakeSubject(plainLog(), 3), {
    async trace(script?: string) {
      const run = await new FakeSubject(plainLog(), 3).trace()
      if (script === undefined) return run
      runs++
      if (!event) throw new SearchTimeOver()
      return Object.assign(run, {script, event: {...REACHED, ...event}})
    },
  })
  const search = await searchOn([subject], {events: [{name: 'snapshot'}]}, () => 10_000 * subject.checked.length)
  expect([runs, openOf(search)]).toEqual([1, [open]])
})
