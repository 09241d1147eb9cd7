import fc from 'fast-check'
import {describe, expect, it} from 'vitest'
import {type Judgement, unknown} from '../../src/judge/verdict.ts'
import type {Report} from '../../src/report/report.ts'
import {reachOf} from '../../src/runner/batch/reach.ts'
import {RequiredSuites} from '../../src/runner/batch/required-suites.ts'
import {totalsLine} from '../../src/runner/batch/summary.ts'
import {runTimed} from '../../src/runner/batch/timed.ts'
import {FINDING, RECOVERED, searchReport} from '../report/sample-search.ts'

const UNKNOWN = unknown({expected: 'a read', seen: 'none'})
const NAMES = ['wal', 'crash-points', 'network', 'recovery', 'chaos']
const SUITES = NAMES.map(name => ({lab: {name, typed: name, typicalMs: 10}}))
const COMMAND = {isInterrupted: () => false, isEndedByFailure: () => false}

function reportOf(suite: string, verdicts: Judgement[], interrupted = false): Report {
  return {...searchReport(verdicts, {interrupted}), suite, coverage: undefined}
}

describe('a suite that is stopped at the deadline', () => {
  function stopped(verdicts: Judgement[], isStrict = false) {
    const required = new RequiredSuites(SUITES.slice(2), {...COMMAND, isStrict})
    required.ended(SUITES[2], {dir: 'a', report: reportOf('network', [RECOVERED])})
    required.ended(SUITES[3], {dir: 'b', report: reportOf('recovery', verdicts, true)})
    return {summary: required.summary('.'), reports: required.runs.map(run => run.report)}
  }

  it.each([
    ['no check', [], 0],
    ['a passed check', [RECOVERED], 0],
    ['an unknown check', [RECOVERED, UNKNOWN], 3],
    ['a failed check', [FINDING], 1],
  ])('after %s stays open, like one that was not started', (_, verdicts, exitCode) => {
    const {summary} = stopped(verdicts)
    expect(summary).toMatchObject({exitCode, runs: [{suite: 'network'}, {suite: 'recovery'}]})
    expect(summary.open?.filter(item => item.kind === 'suite').map(item => item.name)).toEqual(['recovery', 'chaos'])
    expect(stopped(verdicts, true).summary.exitCode).toBe(exitCode || 3)
  })

  it('is in the last line, and the table shows how far it got', () => {
    const {summary, reports} = stopped([RECOVERED, RECOVERED])
    expect(totalsLine(summary)).toBe('PARTIAL: 2 runs, 0 failed; open: 2 suites (out of time)')
    const rows = reachOf({reports, late: [], ruledOut: [], isStopped: false, hasEngineFile: false, lacks: {}})
    expect(rows).toContainEqual(
      expect.objectContaining({of: 'suites', why: expect.stringMatching(/step 1.* 2 checks/)}),
    )
  })
})

describe('at any speed, with any number of jobs, and whichever suites are stopped', () => {
  const machines = fc.record({
    forMs: fc.integer({min: 1, max: 200}),
    width: fc.integer({min: 1, max: 2}),
    slowness: fc.constantFrom(1, 6),
    tookMs: fc.array(fc.integer({min: 0, max: 60}), {minLength: NAMES.length, maxLength: NAMES.length}),
    stopped: fc.subarray(NAMES, {maxLength: 2}),
    interruptedAtMs: fc.option(fc.integer({min: 0, max: 200}), {freq: 2}),
    isStrict: fc.boolean(),
  })
  type Machine = typeof machines extends fc.Arbitrary<infer T> ? T : never

  /** A suite that is stopped has not got to its last check, which fails in `faulty`. */
  async function verifyAll(machine: Machine, faulty?: string) {
    let nowMs = 0
    const isInterrupted = (): boolean => nowMs > (machine.interruptedAtMs ?? Infinity)
    const required = new RequiredSuites(SUITES, {...COMMAND, isInterrupted, isStrict: machine.isStrict})
    await runTimed(SUITES, {
      ...machine,
      now: () => nowMs,
      isStopped: isInterrupted,
      async run(suite) {
        const {name} = suite.lab
        await Promise.resolve()
        nowMs += machine.tookMs[NAMES.indexOf(name)]
        const isStopped = machine.stopped.includes(name) || isInterrupted()
        const last = isStopped ? [] : [name === faulty ? FINDING : RECOVERED]
        required.ended(suite, {dir: name, report: reportOf(name, [RECOVERED, ...last], isStopped)})
      },
    })
    return required.summary('.')
  }

  it('a failing suite never gives a pass, nor exit code 0 with --strict', async () => {
    const property = fc.asyncProperty(machines, fc.constantFrom(...NAMES), async (machine, faulty) => {
      const {result, exitCode, open = []} = await verifyAll(machine, faulty)
      expect(result === 'fail' || (result === 'unknown' && open.some(item => item.name === faulty))).toBe(true)
      if (machine.isStrict) expect(exitCode).not.toBe(0)
    })
    await fc.assert(property, {seed: 1, numRuns: 300})
  })

  it('each suite has either passed or is open', async () => {
    const results = new Set<string>()
    const property = fc.asyncProperty(machines, async machine => {
      const {result, runs, open = []} = await verifyAll(machine)
      const passed = runs.filter(run => run.result === 'pass').map(run => run.suite)
      expect([...passed, ...open.map(item => item.name)].sort()).toEqual(NAMES.toSorted())
      expect(result === 'pass').toBe(open.length === 0)
      results.add(result)
    })
    await fc.assert(property, {seed: 1, numRuns: 300})
    expect(results).toEqual(new Set(['pass', 'unknown']))
  })
})
