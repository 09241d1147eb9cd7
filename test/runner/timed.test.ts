import {describe, expect, it} from 'vitest'
import type {CrashCoverage} from '../../src/contracts/crash-search.ts'
import {reachLines} from '../../src/report/reach.ts'
import {reachOf, type TimedRuns} from '../../src/runner/batch/reach.ts'
import {runTimed} from '../../src/runner/batch/timed.ts'

const SUITES = ['wal', 'crash-points', 'network', 'recovery', 'chaos'].map(name => ({
  lab: {name, typicalMs: name === 'chaos' ? 40 : 10},
}))

/** A suite takes `slower` times its typical time, and the search lasts until no suite is left that fits. */
async function timed(forMs: number, {width = 2, slower = 1, stopsAfter = ''} = {}) {
  const started: string[] = []
  let nowMs = 0
  const late = await runTimed(SUITES, {
    forMs,
    width,
    slowness: 1,
    now: () => nowMs,
    isStopped: () => started.includes(stopsAfter),
    async run({lab}) {
      started.push(lab.name)
      if (lab.name !== 'crash-points') nowMs += slower * lab.typicalMs
      else {
        await new Promise(setImmediate)
        nowMs = Math.max(nowMs, forMs)
      }
    },
  })
  return {started, late: late.map(({lab}) => lab.name)}
}

describe('the time of verify all', () => {
  it('goes to the search at once, and to the most useful suites beside it', async () => {
    expect(await timed(100)).toEqual({started: ['crash-points', 'recovery', 'network', 'chaos', 'wal'], late: []})
  })

  it('leaves out a suite that would not end in time, at the speed of those before it', async () => {
    expect((await timed(100, {slower: 3})).late).toEqual(['chaos'])
  })

  it('gives the suites a third with one job', async () => {
    expect((await timed(60, {width: 1})).started).toEqual(['recovery', 'network', 'crash-points'])
  })

  it('starts nothing after a stop', async () => {
    expect((await timed(600, {width: 1, stopsAfter: 'recovery'})).late).toEqual([
      'crash-points',
      'network',
      'chaos',
      'wal',
    ])
  })
})

describe('what was reached', () => {
  const coverage: CrashCoverage = {
    states: 9,
    covered: 2,
    absent: ['a snapshot'],
    sites: [
      {call: 'write', file: 'log', faults: {kill: 'passed', error: 'not tried'}},
      {call: 'fsync', file: 'log', faults: {kill: 'screened'}},
      {call: 'rename', file: 'log', faults: {kill: 'not tried'}},
    ],
    events: [
      {name: 'vote', isReached: true, detail: '', states: 3},
      {name: 'snapshot', isReached: false, detail: 'not compacted', states: 0},
    ],
  }
  const checks = [{result: 'pass'}, {result: 'not applicable', lacks: 'disk-reader', because: 'no disk reader'}]
  const runs = {
    reports: [
      {suite: 'crash-points', steps: [], coverage},
      {
        suite: 'recovery',
        faults: ['kill'],
        steps: [{title: 'an election', result: 'pass', missed: 'n2 had won', checks}],
      },
    ],
    late: ['scenarios/a', 'scenarios/b'],
    ruledOut: [{suite: 'raft', unmet: {need: 'raft-state', reason: 'no state'}}],
    lacks: {damage: 'no files'},
    isStopped: false,
    hasEngineFile: true,
  } as unknown as TimedRuns
  const listed = (of: string, isReached: boolean, all = runs) =>
    reachOf(all).flatMap(row => (row.of === of && row.isReached === isReached ? row.what : []))

  it('separates the events, faults, sites, steps and suites that were from those that were not', () => {
    expect([listed('events', true), listed('events', false)]).toEqual([['vote (3 states)'], ['snapshot']])
    expect(listed('faults', true)).toEqual(['kill under load', 'kill at 2 of 3 sites'])
    expect(listed('faults', false)).toEqual(expect.arrayContaining(['partition', 'I/O error at 1 site']))
    expect(listed('sites', false)).toEqual(['1 site', 'a snapshot'])
    expect(listed('steps', false)).toEqual(['recovery: an election'])
    expect(listed('suites', false)).toEqual(['scenarios', 'raft', 'part of recovery'])
  })

  it('names the fields that an engine file needs, and none for a built-in engine', () => {
    const fields = (all: TimedRuns) => reachOf(all).flatMap(row => /`(\w+)`/.exec(row.why ?? '')?.[1] ?? [])
    expect([fields(runs), fields({...runs, hasEngineFile: false})]).toEqual([['damage', 'state', 'disk'], []])
  })

  it('fits 80 columns', () => {
    expect(Math.max(...reachLines(reachOf(runs), 80).map(line => line.length))).toBeLessThanOrEqual(80)
  })
})
