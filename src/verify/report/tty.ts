import {oneLine} from '../../base/one-line.ts'
import {CHECK_IDS} from '../../judge/check-ids.ts'
import type {Result} from '../../judge/verdict.ts'
import {hardStateWords} from '../../judge/words.ts'
import type {BeforeAfter, ClusterReport, NumberedVerdict, StepReport} from '../host-protocol.ts'
import type {Report} from './report.ts'
import {atRun, countsLine, notPassed, sameState, seconds, whereWords} from './text.ts'

/** Letters of what was found, in the line of a check after the first that failed. */
const SHORT = 100

export type Tone = 'good' | 'bad' | 'warn' | 'dim' | 'strong'

/** How a run looks on a terminal. Pure: the same lines come live and from `report show`. */
export interface Look {
  paint(text: string, tone: Tone): string
  /** The run folder as it is typed. */
  runPath: string
  /** How wide the terminal is. Undefined for a file or a pipe, where each finding stays on one line. */
  columns?: number
}

const WORD: Record<Result, [string, Tone]> = {
  pass: ['PASS', 'good'],
  fail: ['FAIL', 'bad'],
  unknown: ['????', 'warn'],
  'not applicable': ['n/a ', 'dim'],
}

/** `recovery on a scratch cluster: 3 nodes, embedded, seed 7f3a91 (default is not touched)` */
export function headLine(o: {
  suite: string
  cluster: ClusterReport
  seed: string
  plant?: string
  powerLoss?: boolean
}): string {
  const {cluster} = o
  if (cluster.directories)
    return oneLine(`${o.suite} on ${whereWords(cluster)}: ${cluster.nodes} nodes, ${cluster.engine}`)
  const planted = o.plant ? `, planted ${o.plant}` : ''
  const {program} = cluster
  const programs = program
    ? `, ${program.instances} ${program.instances === 1 ? 'instance' : 'instances'} of \`${program.command}\``
    : ''
  const untouched = cluster.scratch ? ' (default is not touched)' : ''
  return oneLine(
    `${o.suite} on ${whereWords(cluster)}: ${cluster.nodes} nodes, ${cluster.engine}${o.powerLoss ? ', power losses' : ''}${programs}${planted}, seed ${o.seed}${untouched}`,
  )
}

/** The failure that others may follow from. */
export function firstFailure(steps: readonly StepReport[]): NumberedVerdict | undefined {
  for (const {checks} of steps) {
    const first = checks.find(v => v.result === 'fail')
    if (first) return first
  }
  return undefined
}

/**
 * One line for a step that passed, and one for each check that did not. The first failure of a run is told with all
 * that shows it. A crash does not say why it happened, so the other failures of its step are told in that way, too.
 */
export function stepLines(step: StepReport, look: Look, first: NumberedVerdict | undefined): string[] {
  const bad = notPassed(step.checks)
  if (bad.length === 0) {
    const [word, tone] = WORD[step.result]
    if (step.result === 'not applicable')
      return [
        `${look.paint(word, tone)}  ${String(step.number).padEnd(2)} ${oneLine(step.title).padEnd(28)}  ${oneLine(step.checks[0].because)}`,
      ]
    const checks = `${step.checks.length} ${step.checks.length === 1 ? 'check' : 'checks'}`
    const line = `${String(step.number).padEnd(2)} ${oneLine(step.title).padEnd(28)}  ${checks.padEnd(12)}${seconds(step.tookMs).padEnd(8)}${oneLine(step.note)}`
    return [`${look.paint(word, tone)}  ${line.trimEnd()}`]
  }
  const beginsWithCrash = first?.check === CHECK_IDS['nobody-died-alone'] && bad.includes(first)
  const isInFull = (v: NumberedVerdict): boolean => v === first || (beginsWithCrash && v.result === 'fail')
  return bad.flatMap(v => (isInFull(v) ? verdictLines(v, look) : verdictLine(v, look, first !== undefined)))
}

/** `text` behind `head`, which is `indent` columns wide. What does not fit goes on below, in whole words. */
function fitted(head: string, indent: number, text: string, {columns}: Look): string[] {
  if (columns === undefined || indent + text.length <= columns) return [`${head}${text}`]
  const rows: string[] = []
  for (const word of text.split(/ +/)) {
    const last = rows.at(-1)
    if (last !== undefined && indent + last.length + 1 + word.length <= columns) rows[rows.length - 1] += ` ${word}`
    else rows.push(word)
  }
  return rows.map((row, i) => `${i === 0 ? head : ' '.repeat(indent)}${row}`)
}

function foundWords({because, check, expected, result, seen}: NumberedVerdict): string {
  if (result === 'unknown') return `${seen}: ${because}`
  // What a lab compares itself is described nowhere else.
  return check === 'E' && result === 'fail' && expected !== '' ? `${seen}, expected ${expected}` : seen || because
}

function verdictLines(v: NumberedVerdict, look: Look): string[] {
  if (v.lines.length === 0) return verdictLine(v, look, false)
  return [...headed(v, titleAndNodes(v), look), ...v.lines.flatMap(l => shownLine(l, look))]
}

/** `isShort`: something failed before, so that this one is only named. */
function verdictLine(v: NumberedVerdict, look: Look, isShort: boolean): string[] {
  if (v.result === 'fail' && v.lines.length > 0) return headed(v, titleAndNodes(v), look)
  const found = isShort ? shortened(foundWords(v)) : oneLine(foundWords(v))
  const title = oneLine(v.title)
  const beside = `${title.padEnd(44)} ${found}`
  const indent = indentOf(v)
  if (indent + beside.length <= (look.columns ?? Infinity)) return headed(v, beside, look)
  return [...headed(v, title, look), ...fitted(' '.repeat(indent), indent, found, look)]
}

/** Ends behind a whole word; the report has the rest. */
function shortened(text: string): string {
  if (text.length <= SHORT) return oneLine(text)
  return `${oneLine(text.slice(0, text.lastIndexOf(' ', SHORT)).slice(0, SHORT))} …`
}

function headed(v: NumberedVerdict, text: string, look: Look): string[] {
  const [word, tone] = WORD[v.result]
  return fitted(`${look.paint(word, tone)}  ${v.number}  `, indentOf(v), text, look)
}

function indentOf(v: NumberedVerdict): number {
  return `FAIL  ${v.number}  `.length
}

function titleAndNodes(v: NumberedVerdict): string {
  // What has no node to name says how much there was of it.
  if (v.check === 'E' && v.lines.length > 0) return `${oneLine(v.title).padEnd(44)} ${oneLine(v.seen)}`
  return `${oneLine(v.title)}${v.nodes.length > 0 ? `   ${v.nodes.map(n => `n${n}`).join(' ')}` : ''}`
}

function shownLine({label, text}: NumberedVerdict['lines'][number], look: Look): string[] {
  const head = `      ${oneLine(label).padEnd(5)} `
  const shown = oneLine(atRun(text, look.runPath))
  // A command stays whole, so that it can be copied.
  return label === 'see' ? [`${head}${shown}`] : fitted(head, head.length, shown, look)
}

/** Where to begin, after a run in which more than one check did not pass. */
function beginHere(report: Report, look: Look): string[] {
  const first = firstFailure(report.steps)
  if (!first || report.counts.failed + report.counts.unknown === 1) return []
  const shows = first.lines.filter(l => l.label === 'cause' || l.label === 'see')
  const found = shows.length > 0 ? shows : firstWithItsText(first.lines)
  const {failed} = report.counts
  const which = `${failed > 1 ? `of ${failed} failures` : 'failure'}: ${first.number}  ${titleAndNodes(first)}`
  const what = first.lines.length > 0 ? '' : `   ${oneLine(foundWords(first))}`
  return [...fitted('First ', 6, `${which}${what}`, look), ...found.flatMap(l => shownLine(l, look))]
}

/** The first line, and those below it that belong to it: they have no label. */
function firstWithItsText(lines: NumberedVerdict['lines']): NumberedVerdict['lines'] {
  const next = lines.findIndex((l, i) => i > 0 && l.label !== '')
  return next < 0 ? lines : lines.slice(0, next)
}

/** Before (disk) and after (node): every node's HardState of the metadata group. */
function tableLines(table: readonly BeforeAfter[], look: Look): string[] {
  if (table.length === 0) return []
  const cell = (h: {term: number; vote?: number; commit?: number} | undefined, none: string): string =>
    (h ? hardStateWords(h) : none).padEnd(26)
  return [
    `      ${'BEFORE (disk)'.padEnd(26)}AFTER (node)`,
    ...table.map(({node, before, after}) => {
      const same = sameState(before, after)
      const word = same === undefined ? look.paint('not seen', 'warn') : same ? 'same' : look.paint('DIFFERS', 'bad')
      return `${`n${node}`.padEnd(6)}${cell(before, 'none')}${cell(after, 'not asked')}${word}`
    }),
  ]
}

/** What follows the last step. */
export function afterSteps(report: Report, look: Look): string[] {
  const findings = (report.findings ?? []).flatMap(text =>
    fitted(`${look.paint('NOTE', 'warn')}  `, 6, oneLine(text), look),
  )
  return [...tableLines(report.table, look), ...findings, ...beginHere(report, look)]
}

/** The page that a person reads, and how to open it. */
export function reportWords({runPath}: Look): string {
  return `report ${runPath}/report.html${runPath.endsWith('/latest') ? ' (chronik report open)' : ''}`
}

/** The sum of it all, and where to read or how to repeat it. */
export function lastLine(report: Report, look: Look): string {
  const counts = countsLine(report.counts)
  if (report.result === 'pass')
    return `${look.paint(counts, 'good')}    ${seconds(report.tookMs)}    ${reportWords(look)}`
  return `${look.paint(counts, report.result === 'fail' ? 'bad' : 'warn')}    again: ${oneLine(report.again)}`
}

/** `Interrupted in step 3. Scratch cluster stopped, 3 processes gone, nothing left. Report (interrupted): …` */
export function interruptedLine(report: Report, look: Look): string {
  const step = report.interruptedIn === undefined ? '' : ` in step ${report.interruptedIn}`
  const scratch =
    report.stopped === undefined
      ? ' The suite host was killed; its scratch cluster stops by itself (chronik doctor shows what is left).'
      : ` Scratch cluster stopped, ${report.stopped} processes gone, nothing left.`
  const early = report.stopped === undefined ? scratch : ' What was being started is stopped, nothing left.'
  const left = report.error ? ` ${oneLine(report.error.message)}.` : ' The cluster goes on; every fault is healed.'
  const cluster = report.cluster?.scratch ? scratch : left
  return `Interrupted${step}.${report.cluster ? cluster : early} Report (interrupted): ${look.runPath}/report.html`
}

/** The whole report, as it looked when it ran. */
export function reportLines(report: Report, look: Look): string[] {
  const lines: string[] = []
  if (report.cluster) lines.push(headLine({...report, cluster: report.cluster}))
  let first: NumberedVerdict | undefined
  for (const step of report.steps) {
    first ??= firstFailure([step])
    lines.push(...stepLines(step, look, first))
  }
  lines.push(...afterSteps(report, look))
  if (report.error) lines.push(oneLine(report.error.message))
  if (report.result !== 'pass') lines.push(reportWords(look))
  if (report.interrupted) lines.push(interruptedLine(report, look))
  lines.push(lastLine(report, look))
  return lines
}
