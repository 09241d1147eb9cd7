import {describeSize} from '../base/contracts/layout.ts'
import type {WorkKind} from '../base/contracts/work.ts'
import {oneLine} from '../base/one-line.ts'
import {count} from '../base/plural.ts'
import {openLines, openWords} from '../checks/open-work.ts'
import {type Outcome, outcomeOf} from '../checks/verdict.ts'
import type {BeforeAfter, ClusterReport, NumberedVerdict, StepReport} from '../lab/results.ts'
import {coverageParts} from '../search/crash/summary/coverage-words.ts'
import {limitWords, settingWarningWords} from './limit-words.ts'
import type {Report} from './report.ts'
import {type Concluded, STRICT_WORDS} from './run-work.ts'

/** The word for each result, wherever it is shown. docs/verdicts.md defines them. */
export const WORD = {
  pass: 'PASS',
  fail: 'FAIL',
  lost: 'LOST',
  warning: 'WARNING',
  accepted: 'ACCEPTED',
  partial: 'PARTIAL',
  missed: 'MISS',
  unknown: 'UNKNOWN',
  'not applicable': 'n/a',
  interrupted: 'INTERRUPTED',
} as const

export function toneOf(outcome: Outcome): 'good' | 'bad' | 'dim' | 'warn' {
  return outcome === 'pass' ? 'good' : outcome === 'fail' ? 'bad' : outcome === 'not applicable' ? 'dim' : 'warn'
}

export function runWord(report: Report): string {
  return WORD[report.interrupted ? 'interrupted' : outcomeOf(report)]
}

/** The step that was interrupted has no unknown check, so it does not get that word. */
export function isCutShort(step: StepReport, {interruptedIn}: Pick<Report, 'interruptedIn'>): boolean {
  return step.number === interruptedIn && step.result === 'unknown' && !step.checks.some(v => v.result === 'unknown')
}

/** Replaces `RUN/` in a command with the run folder. */
export function atRun(text: string, runPath: string): string {
  return text.replaceAll('RUN/', `${runPath}/`)
}

/** For a page in the run folder, where paths are relative to that folder. */
export function seeCommandOf(text: string): string {
  return atRun(text, '.')
}

/** Failures first, then permitted losses, unknown results, accepted findings and warnings; each in run order. */
export function notPassed(verdicts: readonly NumberedVerdict[]): NumberedVerdict[] {
  return ['fail', 'lost', 'unknown', 'partial', 'accepted', 'warning'].flatMap(outcome =>
    verdicts.filter(v => outcomeOf(v) === outcome),
  )
}

/** The labels of a report's timings. */
export const TIME_WORDS: Readonly<Record<string, string>> = {
  upMs: 'cluster up',
  electionMs: 'election',
  writesStoodMs: 'writes blocked',
  rejoinMs: 'rejoin',
  restartMs: 'full restart until a leader is elected',
  recoveryMs: 'fastest recovery from a crash state',
  crashStateMs: 'time per crash state',
  screenedStateMs: 'time per screened state',
  fullCheckMs: 'average check of a crash state',
  allSitesMs: 'required work of the crash search',
  totalMs: 'total run time',
}

export function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`
}

export function countsLine(counts: Report['counts']): string {
  const applicable = counts.notApplicable > 0 ? `, ${counts.notApplicable} n/a` : ''
  return `${counts.passed} passed, ${counts.failed} failed, ${counts.unknown} unknown${toleratedWords(counts)}${applicable}`
}

/** The findings that do not fail a run: `, 2 accepted, 1 warning`. */
function toleratedWords({accepted, warnings}: Pick<Report['counts'], 'accepted' | 'warnings'>): string {
  return `${accepted ? `, ${accepted} accepted` : ''}${warnings ? `, ${count(warnings, 'warning')}` : ''}`
}

/** Whether work is open that no count of unknown checks or runs shows. A failure is reported instead. */
export function hasOpenWork({result, open = []}: Partial<Concluded>): boolean {
  return result === 'unknown' && open.some(({kind, reason}) => reason !== 'no verdict' || !COUNTED.includes(kind))
}

const COUNTED: readonly WorkKind[] = ['check', 'run']

/** `open: 212 crashes (out of time)` */
export function openWorkWords({open = []}: Partial<Concluded>): string {
  return `open: ${openWords(open)}`
}

/** For a failure that a search has seen, and has yet to confirm. */
export function suspectLine(text: string): string {
  return `NOTE  checking a failure that was seen once: ${cut(text)}`
}

/** What is open, by name. A run's own table has its claims. */
export function openWorkList(of: Partial<Concluded> & Pick<Report, 'claims'>): string[] {
  const open = of.open?.filter(({kind}) => kind !== 'claim' || !of.claims)
  return hasOpenWork({...of, open}) ? openLines(open ?? []).map(line => oneLine(line)) : []
}

type Totals = Pick<Report, 'counts' | 'coverage' | 'loss' | 'cluster' | 'limits'> & Partial<Concluded>

/** A run's counts, what it lost, its open work, its limits, and what its crash search covered. */
export function resultLine(run: Totals): string {
  return oneLine(resultParts(run).join('; '))
}

/** The parts of `resultLine`. */
export function resultParts(run: Totals): string[] {
  const {counts, loss, cluster, coverage, limits, result} = run
  const isSearchOfCommand = cluster?.command && (coverage || counts.unknown > 0)
  return [
    isSearchOfCommand ? findingCounts(run) : checkCounts(run),
    !isSearchOfCommand && loss?.summary,
    hasOpenWork(run) && openWorkWords(run),
    settingWarningWords(cluster?.warnings),
    result === 'fail' && counts.failed === 0 && STRICT_WORDS,
    // A failure stands whatever the run has left untested.
    result !== 'fail' && limitWords(limits ?? coverage?.limits),
    ...(coverage ? coverageParts(coverage) : []),
  ].flatMap(part => part || [])
}

/** While work is open, they name no pass. */
function checkCounts(run: Totals): string {
  return hasOpenWork(run) ? `${run.counts.failed} failed${toleratedWords(run.counts)}` : countsLine(run.counts)
}

/** The search of a command counts findings. Its two steps are no tests that have passed. */
function findingCounts(run: Totals): string {
  const {counts, result} = run
  const findings = `${counts.failed > 0 ? count(counts.failed, 'finding') : 'no findings'}${toleratedWords(counts)}`
  const isUndecided = counts.unknown > 0 && result !== 'fail' && !hasOpenWork(run)
  return isUndecided ? `${findings}, ${count(counts.unknown, 'check')} without a verdict` : findings
}

const TEXT_MAX = 300

/** Puts external text on one line, and truncates it. */
export function cut(text: string, most = TEXT_MAX): string {
  const line = oneLine(text.length > most ? text.slice(0, most) : text)
  return text.length > most ? `${line}… (${text.length.toLocaleString('en')} characters)` : line
}

/** `Node.js 20.1.0, linux x64, 2 CPUs`, and how long the run had to wait for them where that was long. */
export function machineWords({machine, tookMs}: Pick<Report, 'machine' | 'tookMs'>): string {
  const {withheldMs = 0} = machine
  const busy = withheldMs > tookMs / 5 ? `, busy: waited for CPU for ${seconds(withheldMs)} of ${seconds(tookMs)}` : ''
  return `Node.js ${machine.node}, ${machine.platform} ${machine.arch}, ${machine.cpus} CPUs${busy}`
}

/** The share of a run that it waited for a CPU, such as `70 %`. Undefined: too little to matter. */
function waitedShare(tookMs: number, withheldMs = 0): string | undefined {
  return withheldMs > tookMs / 10 ? `${Math.min(100, Math.round((100 * withheldMs) / tookMs))} %` : undefined
}

/** The row that follows the times of several runs in a table. Undefined: no run has waited much. */
export function waitedRow(reports: ReadonlyArray<Pick<Report, 'machine' | 'tookMs'>>): string[] | undefined {
  const shares = reports.map(({machine, tookMs}) => waitedShare(tookMs, machine.withheldMs))
  return shares.some(Boolean) ? ['waited for a CPU', ...shares.map(share => share ?? '-')] : undefined
}

/** What a run has tested: `a temporary cluster`, `3 nodes`, `embedded`. */
export function clusterWords(cluster: ClusterReport): string[] {
  if (cluster.command?.adapter) return ['an adapter', cluster.command.adapter]
  if (cluster.command?.run) return ['a command', cluster.command.run]
  const named = cluster.scratch ? 'a temporary cluster' : `cluster ${cluster.name}`
  const where = cluster.directories ? 'copied data directories' : named
  return [where, describeSize(cluster.nodes, cluster.controllers), engineWords(cluster)]
}

/** What a reader of "Settings in force" should know. */
export function settingsNotes({notes = [], searchOnly = []}: ClusterReport): string[] {
  return searchOnly.length > 0
    ? [...notes, `Set for the clusters of the crash search: ${searchOnly.join(', ')}.`]
    : notes
}

const MATCH_WORDS = {same: 'same', 'not exact': 'not exact', differs: 'DIFFERS'} as const

/** The result of a row of the BEFORE/AFTER table, and the text that follows it. */
export function matchWords({after, match}: BeforeAfter): {word: string; why: string} {
  if (!match) return {word: after ? 'not checked' : 'not seen', why: ''}
  const why = match.why === undefined ? '' : `${match.result === 'same' ? ',' : ':'} ${oneLine(match.why)}`
  return {word: MATCH_WORDS[match.result], why}
}

/** The group of all rows of that table; undefined if they have different ones. */
export function groupOfTable(table: readonly BeforeAfter[]): string | undefined {
  const [group, ...others] = new Set(table.map(groupOfRow))
  return others.length === 0 ? group : undefined
}

export function groupOfRow({group = 'metadata log'}: BeforeAfter): string {
  return oneLine(group)
}

/** `kafka 4.3.1` */
function engineWords({engine, release}: {engine: string; release?: string}): string {
  return release ? `${engine} ${release}` : engine
}
