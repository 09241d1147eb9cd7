import fc from 'fast-check'
import {describe, expect, it} from 'vitest'
import type {Limit} from '../../../src/base/contracts/limits.ts'
import type {OpenItem} from '../../../src/base/contracts/work.ts'
import {type Judgement, unknown} from '../../../src/checks/verdict.ts'
import type {Report} from '../../../src/report/report.ts'
import {reachOf} from '../../../src/run/batch/reach.ts'
import {RequiredSuites} from '../../../src/run/batch/required-suites.ts'
import {totalsLine} from '../../../src/run/batch/summary.ts'
import {runTimed} from '../../../src/run/batch/timed.ts'
import {HIDDEN_DAMAGE} from '../../../src/search/crash/summary/coverage-words.ts'
import {FINDING, RECOVERED, searchReport} from '../../report/sample-search.ts'

const UNKNOWN = unknown({reason: 'no evidence', expected: 'a read', seen: 'none'})
const NAMES = ['wal', 'crash-points', 'network', 'recovery', 'chaos']
const SUITES = NAMES.map(name => ({lab: {name, typed: name, typicalMs: 10}}))
const COMMAND = {isInterrupted: () => false, isEndedByFailure: () => false}

function reportOf(suite: string, verdicts: Judgement[], interrupted = false): Report {
  return {...searchReport(verdicts, {interrupted}), suite, coverage: undefined}
}

describe('a suite that is stopped at the deadline', () => {
  function stopped(verdicts: Judgement[], allowsPartial = true) {
    const required = new RequiredSuites(SUITES.slice(2), {...COMMAND, allowsPartial})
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
    expect(stopped(verdicts, false).summary.exitCode).toBe(exitCode || 3)
  })

  it('is in the last line, and the table shows how far it got', () => {
    const {summary, reports} = stopped([RECOVERED, RECOVERED])
    expect(totalsLine(summary)).toMatch(/^PARTIAL/)
    expect(totalsLine(summary)).toMatchInlineSnapshot(`"PARTIAL: 2 runs, 0 failed; open: 2 suites (out of time)"`)
    const rows = reachOf({reports, late: [], ruledOut: [], isStopped: false, hasEngineFile: false, lacks: {}})
    const row = rows.find(({of, isReached}) => of === 'suites' && !isReached)
    expect(row?.why).toMatchInlineSnapshot(`"stopped in step 1 (crash states), after 2 checks"`)
  })
})

describe('the closing table', () => {
  const faultsOf = (report: Report, isReached: boolean): string[] =>
    reachOf({reports: [report], late: [], ruledOut: [], isStopped: false, hasEngineFile: false, lacks: {}})
      .filter(row => row.of === 'faults' && row.isReached === isReached)
      .flatMap(({what}) => what)

  it('lists a pause as reached if the crash search has paused a leader', () => {
    const events = [{name: 'paused leader', isReached: true, states: 3, detail: ''}] as const
    const report = searchReport([RECOVERED], {
      coverage: {states: 3, covered: 0, work: [], sites: [], events: [...events]},
    })
    expect(faultsOf(report, true)).toContain('pause')
    expect(faultsOf(reportOf('wal', [RECOVERED]), false)).toContain('pause')
  })

  it('lists clock changes and leadership transfers', () => {
    const report = reportOf('chaos', [RECOVERED])
    const reached = faultsOf({...report, faults: ['clock', 'transfer']}, true)
    expect(reached).toHaveLength(2)
    expect(reached).toMatchInlineSnapshot(`
      [
        "clock change",
        "leadership transfer",
      ]
    `)
    expect(faultsOf(report, false)).toEqual(expect.arrayContaining(reached))
  })
})

describe('the last line of several runs', () => {
  function lineOf(required: Partial<Report>, optional: Partial<Report>): string {
    const suites = new RequiredSuites([SUITES[2]], COMMAND)
    suites.ended(SUITES[2], {dir: 'a', report: {...reportOf('network', [RECOVERED]), ...required}})
    suites.ended(SUITES[4], {dir: 'b', report: {...reportOf('chaos', [RECOVERED]), ...optional}})
    expect(suites.summary('.').exitCode).toBe(0)
    return totalsLine(suites.summary('.'))
  }

  it('names each limit once, and the warnings about settings', () => {
    const [votes, reads] = ['votes', 'reads'].map((what): Limit => ({id: 'votes', what, why: ''}))
    const cluster = {scratch: true, name: 'a', nodes: 3, engine: 'kafka', warnings: ['Persistence is off.']}
    const line = lineOf({limits: [votes]}, {limits: [votes, reads], cluster})
    expect(line.match(/votes|reads/g)).toEqual(['votes', 'reads'])
    expect(line).toMatchInlineSnapshot(
      `"PASS: 2 runs: 2 passed, 0 failed, 0 unknown; 1 warning about the settings; not tested: votes, reads"`,
    )
  })

  it('names the permitted loss of a run that was cut short', () => {
    expect(lineOf({}, {interrupted: true, loss: {permitted: true, summary: 'LOST 5 of 9'}})).toContain('1 LOST')
  })

  it('names the damage that replication hides in one of several searches', () => {
    const coverage = {states: 1, covered: 0, work: [], sites: []}
    expect(lineOf({coverage}, {coverage: {...coverage, hiddenDamage: 1}})).toContain(HIDDEN_DAMAGE)
  })
})

describe('an optional suite', () => {
  const CUT: OpenItem[] = [{kind: 'suite', name: 'chaos', result: 'open', reason: 'out of time', detail: 'step 2'}]

  function summaryWith(report: Report) {
    const required = new RequiredSuites([SUITES[2]], COMMAND)
    required.ended(SUITES[2], {dir: 'a', report: reportOf('network', [RECOVERED])})
    required.ended(SUITES[4], {dir: 'b', report})
    return required.summary('.')
  }

  it.each([
    ['no check', [], 'pass', 0],
    ['a passed check', [RECOVERED], 'pass', 0],
    ['an unknown check', [RECOVERED, UNKNOWN], 'unknown', 3],
    ['a failed check', [FINDING], 'fail', 1],
  ])('that is cut short or stopped after %s gives %s', (_, verdicts, result, exitCode) => {
    for (const report of [{...reportOf('chaos', verdicts), leftOpen: CUT}, reportOf('chaos', verdicts, true)])
      expect(summaryWith(report)).toMatchObject({result, exitCode, runs: [{optional: undefined}, {optional: true}]})
  })

  it('that ends with an error is no pass', () => {
    const error = {code: 'CHRONIK_HOST_KILLED', message: '', exitCode: 3}
    const report: Report = {...reportOf('chaos', [RECOVERED]), result: 'unknown', leftOpen: CUT, error}
    expect(summaryWith(report).exitCode).toBe(3)
  })
})

describe('a required suite that turns out not to apply', () => {
  it.each([
    ['has not run', undefined, 'pass'],
    [
      'has found the same reason',
      [unknown({reason: 'no evidence', expected: 'a trace', seen: 'n1: io_uring'})],
      'pass',
    ],
    ['is unknown for another reason', [UNKNOWN], 'unknown'],
    ['has failed', [FINDING], 'fail'],
  ])('and %s', (_, verdicts, result) => {
    const required = new RequiredSuites(SUITES.slice(1, 3), COMMAND)
    required.ended(SUITES[2], {dir: 'a', report: reportOf('network', [RECOVERED])})
    if (verdicts) required.ended(SUITES[1], {dir: 'b', report: reportOf('crash-points', verdicts)})
    required.ruleOut(SUITES[1], 'io_uring')
    expect(required.summary('.').result).toBe(result)
  })
})

describe('at any speed, with any number of jobs, and whichever suites are stopped', () => {
  const [, search, ...brief] = SUITES.slice(0, 4)
  const whole = [SUITES[0], SUITES[4]]
  const REQUIRED = [search, ...brief].map(({lab}) => lab.name)
  const machines = fc.record({
    endsAtMs: fc.integer({min: 1, max: 200}),
    width: fc.integer({min: 1, max: 2}),
    tookMs: fc.array(fc.integer({min: 0, max: 60}), {minLength: NAMES.length, maxLength: NAMES.length}),
    stopped: fc.subarray(NAMES, {maxLength: 2}),
    interruptedAtMs: fc.option(fc.integer({min: 0, max: 200}), {freq: 2}),
    allowsPartial: fc.boolean(),
  })
  type Machine = typeof machines extends fc.Arbitrary<infer T> ? T : never

  /** A suite that is stopped has not got to its last check, which fails in `faulty`. */
  async function verifyAll(machine: Machine, faulty?: string) {
    let nowMs = 0
    const isInterrupted = (): boolean => nowMs > (machine.interruptedAtMs ?? Infinity)
    const required = new RequiredSuites([search, ...brief], {
      ...COMMAND,
      isInterrupted,
      allowsPartial: machine.allowsPartial,
    })
    await runTimed(
      {search, brief, whole, explore: {async runRequired() {}, async runOptional() {}}},
      {
        ...machine,
        optionalEndsAtMs: machine.endsAtMs,
        now: () => nowMs,
        isStopped: isInterrupted,
        applies: () => true,
        searched: async () => {},
        async run(suite) {
          const {name} = suite.lab
          await Promise.resolve()
          nowMs += machine.tookMs[NAMES.indexOf(name)]
          const isStopped = machine.stopped.includes(name) || isInterrupted()
          const last = isStopped ? [] : [name === faulty ? FINDING : RECOVERED]
          required.ended(suite, {dir: name, report: reportOf(name, [RECOVERED, ...last], isStopped)})
          return {isCutShort: isStopped}
        },
      },
    )
    return {...required.summary('.'), isInterrupted: isInterrupted()}
  }

  it('a failing required suite never gives a pass, nor exit code 0 without --allow-partial', async () => {
    const property = fc.asyncProperty(machines, fc.constantFrom(...REQUIRED), async (machine, faulty) => {
      const {result, exitCode, open = []} = await verifyAll(machine, faulty)
      expect(result === 'fail' || (result === 'unknown' && open.some(item => item.name === faulty))).toBe(true)
      if (!machine.allowsPartial) expect(exitCode).not.toBe(0)
    })
    await fc.assert(property, {seed: 1, numRuns: 150})
  })

  it('the command fails exactly if any run has, required or not', async () => {
    const property = fc.asyncProperty(machines, fc.constantFrom(...NAMES), async (machine, faulty) => {
      const {result, runs} = await verifyAll(machine, faulty)
      expect(result === 'fail').toBe(runs.some(run => run.result === 'fail'))
    })
    await fc.assert(property, {seed: 1, numRuns: 150})
  })

  it('each required suite has either passed or is open, and no optional one is', async () => {
    const results = new Set<string>()
    const property = fc.asyncProperty(machines, async machine => {
      const {result, runs, open = [], isInterrupted} = await verifyAll(machine)
      const passed = runs.filter(run => run.result === 'pass' && !run.optional).map(run => run.suite)
      expect([...passed, ...open.map(item => item.name)].sort()).toEqual(REQUIRED.toSorted())
      expect(result === 'pass').toBe(open.length === 0 && !isInterrupted)
      results.add(result)
    })
    await fc.assert(property, {seed: 1, numRuns: 150})
    expect(results).toEqual(new Set(['pass', 'unknown']))
  })
})
