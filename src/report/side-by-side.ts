import {isViolation, outcomeOf, type WithResult, worstLoss, worstOfStep} from '../checks/verdict.ts'
import {hardStateWords} from '../checks/words.ts'
import {DEFAULT_ENGINE, withRelease} from '../engines/index.ts'
import type {NumberedVerdict} from '../lab/results.ts'
import {sitesWords} from '../search/crash/summary/coverage-words.ts'
import type {Report, SideBySide} from './report.ts'
import {seconds, TIME_WORDS, waitedRow} from './text.ts'

const NOT_MEASURED = '-'

/** One suite on several engines: verdicts, timings and disk states, with a column for each engine. */
export function sideBySide(reports: readonly Report[]): SideBySide {
  const rows: SideBySide['rows'] = []
  const row = (name: string, of: (r: Report) => string): void => {
    rows.push([name, ...reports.map(of)])
  }
  row('result', outcomeOf)
  row('checks passed', r => String(r.counts.passed))
  if (reports.some(r => r.counts.failed + r.counts.unknown > 0)) {
    row('checks failed', r => String(r.counts.failed))
    row('checks unknown', r => String(r.counts.unknown))
  }
  if (reports.some(r => r.counts.accepted)) row('accepted', r => String(r.counts.accepted ?? 0))
  if (reports.some(r => r.counts.warnings)) row('warnings', r => String(r.counts.warnings ?? 0))
  if (reports.some(r => r.coverage)) row('covered', r => (r.coverage ? sitesWords([r.coverage]) : NOT_MEASURED))
  for (const title of new Set(reports.flatMap(r => r.steps.map(s => s.title))))
    row(title, r => merged(r.steps.filter(s => s.title === title)))
  for (const name of Object.keys(TIME_WORDS))
    if (reports.some(r => r.times[name] !== undefined))
      row(TIME_WORDS[name], r => (r.times[name] === undefined ? NOT_MEASURED : timeWords(r.times[name])))
  const waited = waitedRow(reports)
  if (waited) rows.push(waited)
  row('writes acknowledged', r => (r.load ? String(r.load.acknowledged) : NOT_MEASURED))
  if (reports.some(r => r.loss)) row('records lost', r => (r.records ? String(r.records.lost) : NOT_MEASURED))
  const nodes = [...new Set(reports.flatMap(r => r.table.map(t => t.node)))].sort((a, b) => a - b)
  for (const node of nodes) {
    const of = (r: Report) => r.table.find(t => t.node === node)
    row(`n${node} before (disk)`, r => stateWords(of(r)?.before))
    row(`n${node} after (node)`, r => stateWords(of(r)?.after))
  }
  for (const [key, name] of notPassed(reports)) row(name, r => merged(checksOf(r).filter(c => c.key === key)))
  return {columns: reports.map(engineOf), rows}
}

/** A run whose cluster never came up names its engine only in its request. */
function engineOf({cluster, request}: Report): string {
  const typed = request?.engine
  if (cluster?.release && typed?.includes('@')) return withRelease(cluster.engine, cluster.release)
  return cluster?.engine ?? typed ?? DEFAULT_ENGINE
}

function timeWords(ms: number): string {
  return ms < 1_000 ? `${Math.round(ms)} ms` : seconds(ms)
}

function stateWords(state: Parameters<typeof hardStateWords>[0] | undefined): string {
  return state ? hardStateWords(state) : NOT_MEASURED
}

/** A check is known by its step and its title: its number depends on the checks that apply to the engine. */
function checksOf(report: Report): Array<NumberedVerdict & {key: string}> {
  return report.steps.flatMap(step => step.checks.map(check => ({...check, key: `${step.title} ${check.title}`})))
}

/** Checks that did not pass somewhere, as `3.2 title`. */
function notPassed(reports: readonly Report[]): Map<string, string> {
  const found = reports.flatMap(checksOf).filter(c => isViolation(c) || c.result === 'unknown')
  return new Map(found.map(c => [c.key, `${c.number} ${c.title}`]))
}

/** Several steps or checks may have the same title. */
function merged(checks: readonly WithResult[]): string {
  if (checks.length === 0) return NOT_MEASURED
  return outcomeOf(checks.length === 1 ? checks[0] : {result: worstOfStep(checks), loss: worstLoss(checks), checks})
}
