import type {NumberedVerdict} from '../../../src/lab/results.ts'
import type {Report} from '../../../src/report/report.ts'
import {failuresOfRun} from '../../../src/run/explore/failures.ts'
import type {RunControl, Runner, RunResult} from '../../../src/run/explore/runner.ts'
import type {TestCase} from '../../../src/run/explore/test-case.ts'
import {anomalyOf} from '../../helpers/anomalies.ts'

export const WHO = {name: 'test', pid: 1}
export const LOST: Partial<NumberedVerdict> = {check: 'no-lost-write', loss: {permitted: false, summary: 'LOST 3 of 9'}}

/** A report with these checks, which fail unless they say otherwise. */
export function reportWith(checks: ReadonlyArray<Partial<NumberedVerdict>>, withheldMs = 0): Report {
  const verdicts = checks.map((check, at) => ({
    number: `1.${at + 1}`,
    anomalies: [anomalyOf(check.check ?? '')],
    result: 'fail',
    title: 'title',
    expected: 'a',
    seen: 'b',
    lines: [],
    ...check,
  }))
  return {
    seed: '1',
    tookMs: 1_000,
    interrupted: false,
    result: verdicts[0]?.result ?? 'pass',
    machine: {withheldMs},
    steps: [{number: 1, title: 'incident 1', checks: verdicts}],
  } as Report
}

/** Judges test cases with a function instead of a cluster. */
export class FakeRunner implements Runner {
  isInterrupted = false
  kept = 0
  readonly ran: TestCase[] = []
  readonly #judge: (testCase: TestCase, run: number) => Report

  constructor(judge: (testCase: TestCase, run: number) => Report) {
    this.#judge = judge
  }

  async run(testCase: TestCase, _seed: string, {keep}: RunControl = {}): Promise<RunResult> {
    const report = this.#judge(testCase, this.ran.push(testCase))
    const steps = testCase.incidents.flatMap((all, incident) => all.map((_, step) => ({incident, step, nodes: [1]})))
    const result = {report, failures: failuresOfRun(report), steps: report.error ? [] : steps, states: []}
    return keep?.(result) ? {...result, dir: `run-${++this.kept}`} : result
  }

  command(file: string): string {
    return `chronik verify ${file}`
  }
}
