import {describe, expect, it} from 'vitest'
import type {CrashCoverage} from '../../../src/base/contracts/crash-search.ts'
import {Deadline} from '../../../src/lab/deadline.ts'
import {reachLines} from '../../../src/report/reach.ts'
import {reachOf, type TimedRuns} from '../../../src/run/batch/reach.ts'
import {runTimed} from '../../../src/run/batch/timed.ts'

const task = (name: string, label = name) => ({lab: {name}, label})
const TASKS = {
  search: task('crash-points'),
  brief: ['power-loss', 'recovery', 'network'].map(name => task(name, `${name} --brief`)),
  whole: ['wal', 'network', 'recovery'].map(name => task(name)),
}

/** A brief form takes 10 ms. The search lasts until no suite runs any more. */
async function timed(
  endsAtMs: number,
  {
    width = 2,
    isSearched = true,
    needsMs = {},
    stopsAfter = '',
    ruledOut = '',
    showsExplore = false,
    reservedMs = 0,
  } = {},
) {
  const [started, shares]: [string[], number[]] = [[], []]
  let nowMs = 0
  const explore = {
    runRequired: async () => void (showsExplore && started.push('required explore')),
    runOptional: async () => void (showsExplore && started.push('more explore')),
  }
  await runTimed(
    {...TASKS, explore},
    {
      endsAtMs,
      optionalEndsAtMs: endsAtMs - reservedMs,
      width,
      now: () => nowMs,
      isStopped: () => started.includes(stopsAfter),
      applies: ({lab}) => lab.name !== ruledOut,
      searched: () => new Promise(resolve => isSearched && resolve()),
      async run({label}, untilMs) {
        started.push(label)
        if (label === 'crash-points') {
          await new Promise(setImmediate)
          nowMs = Math.max(nowMs, endsAtMs)
          return {isCutShort: false}
        }
        const [wantedMs, shareMs] = [(needsMs as Record<string, number>)[label] ?? 10, untilMs - nowMs]
        if (!label.endsWith('--brief')) shares.push(shareMs)
        nowMs += Math.min(wantedMs, shareMs)
        return {isCutShort: wantedMs > shareMs}
      },
    },
  )
  return {started, shares}
}

describe('the time of verify all', () => {
  const BRIEF = ['network --brief', 'recovery --brief', 'power-loss --brief']

  it('goes to the search and the brief forms, the partition first, and then to the whole suites', async () => {
    expect((await timed(330)).started).toEqual(['crash-points', ...BRIEF, 'recovery', 'network', 'wal'])
  })

  it('goes to explore after the brief forms, and again after all required work', async () => {
    const {started} = await timed(330, {showsExplore: true})
    expect(started.slice(0, 6)).toEqual(['crash-points', ...BRIEF, 'required explore', 'recovery'])
    expect(started.slice(6)).toContain('more explore')
  })

  it('goes to no whole suite while the search has required work left', async () => {
    expect((await timed(330, {isSearched: false})).started).toEqual(['crash-points', ...BRIEF])
  })

  it('is shared equally among slow suites', async () => {
    expect((await timed(330, {needsMs: {recovery: 999, network: 999, wal: 999}})).shares).toEqual([100, 100, 100])
  })

  it('goes to no whole suite in the part that is reserved for explore', async () => {
    const needsMs = {recovery: 999, network: 999, wal: 999}
    expect((await timed(330, {needsMs, reservedMs: 90})).shares).toEqual([70, 70, 70])
  })

  it('goes to a suite that was cut short again, if the others have left enough', async () => {
    const {started, shares} = await timed(330, {needsMs: {recovery: 150}})
    expect([started.at(-1), shares.at(0), shares.at(-1)]).toEqual(['recovery', 100, 180])
  })

  it('goes to the brief forms first with one job', async () => {
    expect((await timed(330, {width: 1})).started).toEqual([...BRIEF, 'crash-points'])
  })

  it('goes to explore before the search with one job', async () => {
    const {started} = await timed(330, {width: 1, showsExplore: true})
    expect(started.slice(3)).toEqual(['required explore', 'crash-points', 'more explore'])
  })

  it('goes to nothing that is ruled out, or after a stop', async () => {
    expect((await timed(330, {ruledOut: 'network'})).started.join()).not.toContain('network')
    expect((await timed(330, {width: 1, stopsAfter: BRIEF[0]})).started).toEqual([BRIEF[0]])
  })
})

describe('the deadline of a suite', () => {
  it('allows a step only if an average one leaves time for the final read', () => {
    let nowMs = 0
    const deadline = new Deadline(62_000, () => nowMs)
    expect([deadline.leftMs, deadline.allowsStep([])]).toEqual([50_000, true])
    nowMs = 35_000
    expect([deadline.allowsStep([5_000, 20_000]), deadline.allowsStep([15_000, 20_000])]).toEqual([true, false])
  })
})

describe('what was reached', () => {
  const coverage: CrashCoverage = {
    states: 9,
    work: [],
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
    late: [{suite: 'scenarios/a'}, {suite: 'scenarios/b'}],
    ruledOut: [{suite: 'raft', unmet: {need: 'raft-state', reason: 'no state'}}],
    lacks: {damage: 'no files'},
    isStopped: false,
    hasEngineFile: true,
  } as unknown as TimedRuns
  const listed = (of: string, isReached: boolean, all = runs) =>
    reachOf(all).flatMap(row => (row.of === of && row.isReached === isReached ? row.what : []))

  it('separates the events, faults, sites, steps and suites that were from those that were not', () => {
    expect([listed('events', true), listed('events', false)]).toEqual([[expect.stringMatching(/^vote/)], ['snapshot']])
    expect([listed('faults', true).length, listed('sites', false).length]).toEqual([2, 2])
    expect(listed('faults', false)).toContain('partition')
    expect(listed('steps', false)).toEqual(['recovery: an election'])
    expect(listed('suites', false)).toEqual(['scenarios', 'raft', expect.stringContaining('recovery')])
    expect(reachLines(reachOf(runs), 80).join('\n')).toMatchSnapshot()
  })

  it('names the fields that an engine file needs, and none for a built-in engine', () => {
    const fields = (all: TimedRuns) => reachOf(all).flatMap(row => /`(\w+)`/.exec(row.why ?? '')?.[1] ?? [])
    expect([fields(runs), fields({...runs, hasEngineFile: false})]).toEqual([['damage', 'state', 'disk'], []])
  })

  it('gives the reason of a search that has tried no state, and of a power loss that does not apply', () => {
    const trace = {title: 'trace', result: 'unknown', checks: [{result: 'unknown', seen: 'io_uring'}]}
    const untracked = {
      ...runs,
      reports: [{suite: 'crash-points', steps: [trace]}],
      ruledOut: [{suite: 'power-loss', unmet: {need: 'power-loss', reason: 'io_uring'}}],
      lacks: {'power-loss': 'io_uring'},
    } as unknown as TimedRuns
    const explained = reachOf(untracked).flatMap(row => (row.why === 'io_uring' && !row.isReached ? row.what : []))
    expect(explained.slice(-2)).toEqual(['crash-points', 'power-loss'])
    expect(explained).toMatchInlineSnapshot(`
      [
        "power loss under load",
        "all",
        "crash-points",
        "power-loss",
      ]
    `)
    expect(listed('suites', true, untracked)).toEqual([])
  })

  it('fits 80 columns', () => {
    expect(Math.max(...reachLines(reachOf(runs), 80).map(line => line.length))).toBeLessThanOrEqual(80)
  })
})
