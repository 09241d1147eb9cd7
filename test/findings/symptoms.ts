// What a run must have found, as the table of findings gives it. It applies to real runs and to stored ones.

import {expect} from 'vitest'
import {EXIT} from '../../src/base/errors.ts'
import {patternOf} from '../../src/checks/accepted-findings.ts'
import {crashOf, outcomeOf, restartOf} from '../../src/checks/verdict.ts'
import type {Finding, Symptom} from '../../src/engines/findings/finding.ts'
import type {NumberedVerdict} from '../../src/lab/results.ts'
import type {Report} from '../../src/report/report.ts'

export interface JudgedRun {
  exitCode: number | null
  report: Report
  verdicts: NumberedVerdict[]
}

export function verdictsWith(symptom: Symptom, verdicts: readonly NumberedVerdict[]): NumberedVerdict[] {
  const {outcome = 'fail', check, step, losesData, crash, difference, quotes} = symptom
  const wanted = Object.entries({outcome, check, step, losesData, difference, ...crash})
  return verdicts.filter(verdict => {
    const facts: Record<string, unknown> = factsOf(verdict)
    const words = [verdict.seen, verdict.because, ...verdict.lines.map(({text}) => text)].join('\n')
    return (
      wanted.every(([name, value]) => value === undefined || facts[name] === value) && (quotes?.test(words) ?? true)
    )
  })
}

function factsOf(verdict: NumberedVerdict) {
  const {check, number, loss, signature} = verdict
  const [crash, restart] = [crashOf(verdict), restartOf(verdict)]
  return {
    outcome: outcomeOf(verdict),
    check,
    step: Number.parseInt(number, 10),
    losesData: loss !== undefined,
    difference: restart?.kind,
    fault: crash && 'fault' in crash.selector ? crash.selector.fault : undefined,
    harm: crash?.harm,
    cause: signature && 'fault' in signature ? patternOf(signature) : undefined,
    call: crash?.call,
    file: crash?.file,
  }
}

export function expectFound({id, reproduction, control, recognition}: Finding, run: JudgedRun, context = id): void {
  if (!reproduction) expect.fail(`${id} has no reproduction.`)
  const {exitCode, report, verdicts} = run
  expect(exitCode, context).toBe(reproduction.exitCode ?? EXIT.failed)
  expect(verdictsWith(reproduction.finds, verdicts), context).not.toEqual([])
  const labels = new Set(verdicts.flatMap(verdict => crashOf(verdict)?.known ?? []))
  expect([...labels], context).toEqual(recognition ? [id] : [])
  if (control?.step) expect(outcomeOf(report.steps[control.step - 1]), context).toBe('pass')
  if (control?.advice) {
    const proven = report.steps.flatMap(({advice}) => (advice?.result === 'prevented' ? advice.changes : []))
    expect(proven, context).toContainEqual(expect.stringContaining(control.advice))
  }
}

/** A hazard and a permitted loss also exit 0, so the exit code is not enough. */
export function expectNotFound({id, reproduction}: Finding, {exitCode, verdicts}: JudgedRun, context = id): void {
  if (!reproduction) expect.fail(`${id} has no reproduction.`)
  expect(exitCode, context).toBe(EXIT.ok)
  expect(verdictsWith(reproduction.finds, verdicts), context).toEqual([])
  expect(
    verdicts.filter(({loss}) => loss),
    context,
  ).toEqual([])
}
