import {describeRemoved} from '../base/contracts/power-loss.ts'
import {beforeTry} from '../base/errors.ts'
import {groupedBy} from '../base/lists.ts'
import {oneLine} from '../base/one-line.ts'
import {count} from '../base/plural.ts'
import {hanging, visibleLength, withCommand, wrapText, wrapWords} from '../base/wrap.ts'
import {
  crashOf,
  isViolation,
  labelled,
  labelledGroups,
  linesWith,
  type Outcome,
  outcomeOf,
  type VerdictLine,
} from '../checks/verdict.ts'
import {hardStateWords} from '../checks/words.ts'
import {runName} from '../lab/request.ts'
import type {BeforeAfter, ClusterReport, NumberedVerdict, StepReport} from '../lab/results.ts'
import {progressAtEnd} from '../search/crash/summary/progress.ts'
import {claimTable, type WithClaims} from './claim-table.ts'
import {clockWords} from './clock-words.ts'
import {adviceInstructions, INCIDENT_COLUMNS, incidentRows} from './durability-table.ts'
import {causeOf, findingsIn, unknownsIn, type VerdictGroup} from './findings.ts'
import {detailsOf, headlineOf} from './headline.ts'
import {briefKillLines} from './kill-traces.ts'
import {lastLines} from './last-line.ts'
import {nextCommands} from './next-commands.ts'
import {recordsLine} from './records-line.ts'
import {countsOf, type Report, verdictsOf} from './report.ts'
import type {Concluded} from './run-work.ts'
import {topicsOfService} from './service-name.ts'
import {
  atRun,
  clusterWords,
  groupOfRow,
  groupOfTable,
  matchWords,
  openWorkList,
  resultParts,
  seconds,
  toneOf,
  WORD,
} from './text.ts'

/** The characters of detail that are shown for each failure after the first. */
const SHORT = 100

const INDENT = '      '
const TRACE_STEP = 'trace'
const SITE = 'A site is one call on one kind of file.'

export type Tone = 'good' | 'bad' | 'warn' | 'dim' | 'strong'

/** Options for rendering a run on a terminal. Rendering is pure, so `report show` prints the same lines as the run. */
export interface Look {
  paint(text: string, tone: Tone): string
  /** The run folder as it is typed. */
  runPath: string
  /** The argument that selects the run in a later command: its id, or else its folder. */
  run?: string
  /** The numbers of the verdicts that were printed in full while the run went on. */
  shown?: ReadonlySet<string>
  /** How wide the terminal is. Undefined for a file or a pipe, where each finding stays on one line. */
  columns?: number
  /** Spells a command so that it runs in this terminal. */
  spell?(command: string): string
}

/** The word of a result, at least as wide as PASS. */
function wordOf(outcome: Outcome): string {
  return WORD[outcome].padEnd(WORD.pass.length)
}

function paintedWord(outcome: Outcome, look: Look): string {
  return look.paint(wordOf(outcome), toneOf(outcome))
}

/** `recovery on a temporary cluster: 3 nodes, embedded, seed 7f3a91 (default is not touched)` */
export function headLine(o: {
  suite: string
  cluster: ClusterReport
  seed: string
  plant?: string
  powerLoss?: boolean
  brief?: boolean
  leaderChanges?: number
}): string {
  const {cluster} = o
  const [where, ...what] = clusterWords(cluster)
  const isSearch = cluster.command && o.suite === 'crash-points'
  const head = `${isSearch ? 'Crash search of' : `${runName({suite: o.suite, request: o})} on`} ${where}: ${what.join(', ')}`
  if (cluster.directories || cluster.command) return oneLine(head)
  const planted = o.plant ? `, planted ${o.plant}` : ''
  const {program} = cluster
  const programs = program
    ? `, ${program.instances} ${program.instances === 1 ? 'instance' : 'instances'} of \`${program.command}\`${topicsOfService(program)}`
    : ''
  const untouched = cluster.scratch ? ' (default is not touched)' : ''
  return oneLine(`${head}${o.powerLoss ? ', power losses' : ''}${programs}${planted}, seed ${o.seed}${untouched}`)
}

/** What the user should know about the cluster's settings before the first step. */
export function settingLines({notes = [], warnings = []}: ClusterReport, look: Look): string[] {
  const lines = (word: string, texts: string[]): string[] =>
    texts.flatMap(text => hanging(`${word}  `, oneLine(text), look.columns))
  return [...lines(look.paint('NOTE', 'dim'), notes), ...lines(paintedWord('warning', look), warnings)]
}

/** The line with which a step of a command's run begins. Its trace has a line only when it has ended. */
export function commandStepLines(step: Pick<StepReport, 'number' | 'id' | 'title'>, look: Look): string[] {
  return step.id === TRACE_STEP ? [] : hanging(stepHead(step, look), oneLine(step.title), look.columns)
}

/** The result of such a step, unless its findings say that. */
export function commandResultLines(step: StepReport, look: Look): string[] {
  const outcome = outcomeOf(step)
  if (step.id === TRACE_STEP && outcome === 'pass')
    return hanging(stepHead(step, look), `traced ${oneLine(step.note)}. ${SITE}`, look.columns)
  if (outcome === 'fail' || outcome === 'unknown') return []
  const why = step.checks.find(v => v.result === 'not applicable' && !v.warning)?.because
  const text = oneLine((outcome === 'not applicable' && why) || step.note || step.title)
  return hanging(`${paintedWord(outcome, look)}  ${step.number}  `, text, look.columns)
}

function stepHead({number}: Pick<StepReport, 'number'>, look: Look): string {
  return `${look.paint('STEP', 'dim')}  ${number}  `
}

/** A verdict that is printed while its run goes on. */
export function shownLines(v: NumberedVerdict, look: Look, isAgain = false): string[] {
  if (v.result === 'pass') return headed(v, `${oneLine(v.title)}: ${oneLine(v.seen)}; the wider search follows`, look)
  if (v.finding?.of === 'faults') return evidenceLines(v, look)
  const again = {label: 'note', text: `this replaces the earlier example of ${v.number}, and needs less to happen`}
  return verdictLines(isAgain ? {...v, lines: [again, ...v.lines]} : v, look)
}

/** The verdict that says why a whole step does not apply. */
function whyNotApplicable(step: StepReport): NumberedVerdict | undefined {
  return outcomeOf(step) === 'not applicable' ? step.checks.find(v => v.result === 'not applicable') : undefined
}

/** What the cluster lacks is said by the first step that needs it. */
function notApplicableWords(step: StepReport, earlier: readonly StepReport[]): string {
  const {because = step.note, lacks} = whyNotApplicable(step) ?? {}
  const first = lacks && earlier.find(other => whyNotApplicable(other)?.because === because)
  return first ? `see step ${first.number}` : because
}

/** One line for a step, when it ends. What its checks found follows the last step, each finding once. */
export function stepLines(step: StepReport, look: Look, earlier: readonly StepReport[] = []): string[] {
  const outcome = outcomeOf(step)
  const head = `${paintedWord(outcome, look)}  ${String(step.number).padEnd(2)} ${oneLine(step.title).padEnd(32 - wordOf(outcome).length)}  `
  if (outcome === 'not applicable') return besideOrBelow(head, oneLine(notApplicableWords(step, earlier)), look)
  const {failed, unknown, warnings, accepted} = countsOf(step.checks.filter(v => !v.partial))
  const notPassed = [failed && `${failed} failed`, unknown && `${unknown} unknown`].filter(Boolean).join(', ')
  const note = [
    notPassed || oneLine(step.note),
    accepted && `${accepted} accepted`,
    warnings && count(warnings, 'warning'),
  ]
    .filter(Boolean)
    .join(', ')
  const totals = `${count(step.checks.filter(v => !v.lacks).length, 'check').padEnd(12)}${seconds(step.tookMs).padEnd(7)} `
  const loss = outcome === 'lost' && step.loss ? hanging(INDENT, oneLine(step.loss.summary), look.columns) : []
  const rest = loss.length > 0 ? '' : note
  const lines = fits(head + totals, look)
    ? besideOrBelow(head + totals, rest, look)
    : besideOrBelow(head, totals + rest, look)
  const removed = describeRemoved(step.powerLosses)
  return [...lines, ...loss, ...(removed ? hanging(INDENT, oneLine(removed), look.columns) : [])]
}

/** Each finding once, with its evidence, and then the verdicts that are unknown. */
function findingLines(report: Report, look: Look): {failures: string[]; undecided: string[]} {
  const verdicts = verdictsOf(report)
  const hasFailed = verdicts.some(v => v.result === 'fail')
  const shown = new Set<string>()
  const withNewSymptoms = (v: NumberedVerdict): NumberedVerdict => {
    const isNew = ({text}: VerdictLine): boolean => !shown.has(symptomKey(text)) && Boolean(shown.add(symptomKey(text)))
    return {...v, lines: v.lines.filter(line => !isSymptom(line) || isNew(line))}
  }
  const failures = findingsIn(verdicts).flatMap(([v, ...others]) => groupLines([withNewSymptoms(v), ...others], look))
  // A service's set-up error is also recorded as an unknown verdict. `errorLine` prints it.
  const setUpError = report.error?.code === 'CHRONIK_APP_NOT_READY' ? report.error.code : undefined
  const unknowns = unknownsIn(
    verdicts.filter(v => !v.partial && (setUpError === undefined || v.errorCode !== setUpError)),
  )
  const undecided = unknowns.flatMap(finding => [
    ...unknownLines(finding, look, hasFailed),
    ...withNewSymptoms(finding[0])
      .lines.filter(isSymptom)
      .flatMap(line => detailLines(line, look)),
  ])
  return {failures, undecided}
}

/**
 * Its consequences get one line each. A finding that has been printed is only named, with what has become known since:
 * similar failures, its consequences, and for rapid faults its files.
 */
function groupLines([v, ...others]: VerdictGroup, look: Look): string[] {
  const filesAt = v.finding?.dir ? v.lines.findLastIndex(({label}) => label === 'files') : -1
  const [own, files] = filesAt < 0 ? [v.lines, []] : [v.lines.slice(0, filesAt), v.lines.slice(filesAt)]
  const also = labelled('also', consequenceLines(others))
  if (!look.shown?.has(v.number)) return verdictLines({...v, lines: own}, look, [...also, ...files])
  const isRapid = v.finding?.of === 'faults'
  const similar = labelled('also', crashOf(v) ? linesWith('also', v.lines).flat() : [])
  // A consequence may be the reason why a list does not accept it.
  const later = labelledGroups(own).filter(([{label}]) => label === 'later' || (label === 'note' && others.length > 0))
  const rest = isRapid ? [...also, ...later.flat(), ...files] : similar
  return [
    ...headed(v, `${oneLine(isRapid ? shortened(headlineOf(v)) : v.title)} (see above)`, look),
    ...rest.flatMap(line => detailLines(line, look)),
    ...(isRapid ? nextCommandLines(v, look) : []),
  ]
}

/** Checks that have failed several times are named once. */
function consequenceLines(verdicts: readonly NumberedVerdict[]): string[] {
  return [...groupedBy(verdicts, ({check, title}) => `${check} ${title}`).values()].map(([first, ...again]) => {
    const times = again.length > 0 ? ` (${again.length + 1} times)` : ''
    return `${first.number} ${first.title}${times}: ${shortened(first.loss?.summary ?? first.seen)}`
  })
}

/** What the nodes printed or the clients got. Many verdicts have the same, and the terminal shows each once. */
function isSymptom({context, label}: VerdictLine): boolean {
  return context === true && ['panic', 'node', 'error', 'terms'].includes(label)
}

function symptomKey(text: string): string {
  return text.replace(', before this step', '').replace(/(?<!^n)\d[\d,.]*/g, '#')
}

/** One line for each lack of the cluster, with the number of checks that need it. */
function notOfferedLines(report: Report, look: Look): string[] {
  const reasons = verdictsOf(report).flatMap(v => (v.lacks && v.check !== 'lab-assertion' ? v.because : []))
  return [...new Set(reasons)].flatMap(reason => {
    const step = report.steps.find(one => whyNotApplicable(one)?.because === reason)
    const checks = count(reasons.filter(other => other === reason).length, 'check')
    const text = `${checks}: ${step ? `see step ${step.number}` : oneLine(reason)}`
    return hanging(`${paintedWord('not applicable', look)}  `, text, look.columns)
  })
}

function unknownLines([v, ...others]: VerdictGroup, look: Look, isShort: boolean): string[] {
  if (others.length === 0) return verdictLine(v, look, isShort)
  const isSame = others.every(other => other.seen === v.seen && other.because === v.because)
  return headed(v, `and ${others.length} more: ${oneLine(isSame ? foundWords(v) : causeOf(v))}`, look)
}

/** What became of the records, unless a step's line has said just that. */
function recordLines({records, steps}: Report, look: Look): string[] {
  if (!records) return []
  const line = recordsLine(records, {steps})
  if (steps.some(s => outcomeOf(s) === 'pass' && s.note === line)) return []
  return [line, ...records.examples].flatMap((text, n) =>
    hanging(n === 0 ? 'DATA  ' : '      ', oneLine(text), look.columns),
  )
}

function fits(line: string, {columns = Infinity}: Look): boolean {
  return visibleLength(line.trimEnd()) <= columns
}

function besideOrBelow(head: string, text: string, look: Look): string[] {
  if (fits(head + text, look)) return [(head + text).trimEnd()]
  return [...wrapWords(head.trimEnd(), look.columns), ...hanging(INDENT, text.trimEnd(), look.columns)]
}

function spelled(command: string, {spell}: Pick<Look, 'spell'>): string {
  return spell?.(command) ?? command
}

function foundWords({because, seen}: NumberedVerdict): string {
  return `${seen}: ${because}`
}

function verdictLines(v: NumberedVerdict, look: Look, more: readonly VerdictLine[] = []): string[] {
  return [...evidenceLines(v, look), ...more.flatMap(line => detailLines(line, look)), ...nextCommandLines(v, look)]
}

function evidenceLines(v: NumberedVerdict, look: Look): string[] {
  const head = isViolation(v) ? headed(v, oneLine(headlineOf(v)), look) : verdictLine(v, look, false)
  const trace = labelled('trace', briefKillLines(v.kills))
  return [...head, ...[...detailsOf(v), ...trace].flatMap(l => detailLines(l, look))]
}

/** The commands that act on a stored finding. They stay whole, so that they can be copied. */
function nextCommandLines(v: NumberedVerdict, look: Look): string[] {
  if (look.run === undefined) return []
  const commands = nextCommands(v, look.run).map(({command}) => spelled(command, look))
  return commands.map((command, at) => `${INDENT}${(at === 0 ? 'next' : '').padEnd(5)} ${command}`)
}

/** `isShort`: something failed before, so that this one is only named. */
function verdictLine(v: NumberedVerdict, look: Look, isShort: boolean): string[] {
  const found = isShort ? shortened(foundWords(v)) : oneLine(foundWords(v))
  const title = oneLine(v.title)
  const beside = `${title.padEnd(44)} ${found}`
  const indent = indentOf(v)
  if (indent + beside.length <= (look.columns ?? Infinity)) return headed(v, beside, look)
  return [...headed(v, title, look), ...hanging(' '.repeat(indent), found, look.columns)]
}

/** Cuts at a word boundary. The report has the full text. */
function shortened(text: string): string {
  if (text.length <= SHORT) return oneLine(text)
  return `${oneLine(text.slice(0, text.lastIndexOf(' ', SHORT)).slice(0, SHORT))} …`
}

function headed(v: NumberedVerdict, text: string, look: Look): string[] {
  return hanging(`${paintedWord(outcomeOf(v), look)}  ${v.number}  `, text, look.columns)
}

function indentOf(v: NumberedVerdict): number {
  return `${wordOf(outcomeOf(v))}  ${v.number}  `.length
}

/** One labelled line of a verdict's evidence. */
export function detailLines({label, text}: NumberedVerdict['lines'][number], look: Omit<Look, 'paint'>): string[] {
  const head = `      ${oneLine(label).padEnd(5)} `
  const shown = oneLine(atRun(text, look.runPath))
  // A command stays whole, so that it can be copied.
  if (label === 'see') return [`${head}${spelled(shown, look)}`]
  const [time] = /^[\d.]+ s {2}/.exec(shown) ?? ['']
  return hanging(head + time, shown.slice(time.length), look.columns)
}

/** In a file or a pipe, too, the reason of a row goes below it if it does not fit into this width. */
const TABLE_COLUMNS = 80

/** Before (disk) and after (node): a HardState of every node. */
function tableLines(table: readonly BeforeAfter[], look: Look): string[] {
  if (table.length === 0) return []
  const group = groupOfTable(table)
  const cells = table.map(({before, after}) => [
    before ? oneLine(hardStateWords(before)) : 'none',
    after ? hardStateWords(after) : 'not queried',
  ])
  const width = Math.max(26, ...cells.flat().map(cell => cell.length + 2))
  return [
    ...hanging(`      ${'BEFORE (disk)'.padEnd(width)}`, `AFTER (node)${group ? `, ${group}` : ''}`, look.columns),
    ...table.flatMap((row, at) => {
      const {word, why} = matchWords(row)
      const painted = word === 'same' ? word : look.paint(word, word === 'DIFFERS' ? 'bad' : 'warn')
      const line = `${`n${row.node}`.padEnd(6)}${cells[at].map(cell => cell.padEnd(width)).join('')}${painted}`
      const rest = `${group ? '' : ` in ${groupOfRow(row)}`}${why}`
      const columns = look.columns ?? TABLE_COLUMNS
      return fits(line + rest, {...look, columns})
        ? line + rest
        : [line, ...hanging('      ', rest.replace(/^[,:]? /, ''), columns)]
    }),
  ]
}

/** Advice that does not fit into its column goes below the row. */
function incidentLines({steps}: Report, look: Look): string[] {
  const rows = [
    INCIDENT_COLUMNS.map(name => name.toUpperCase()),
    ...incidentRows(steps).map(row => row.map(cell => oneLine(cell))),
  ]
  if (rows.length === 1) return []
  const widths = INCIDENT_COLUMNS.slice(0, -1).map((_, at) => Math.max(...rows.map(row => row[at].length)) + 2)
  const parts = rows.map(row => [widths.map((width, at) => row[at].padEnd(width)).join(''), row[widths.length]])
  if (parts.every(part => fits(part.join(''), look))) return ['', ...parts.map(part => part.join('').trimEnd()), '']
  const below = (advice: string): string[] => (advice ? hanging('  prevented by ', advice, look.columns) : [])
  return ['', ...parts.flatMap(([cells, advice], at) => [cells.trimEnd(), ...(at > 0 ? below(advice) : [])]), '']
}

/** What follows the last step. */
export function afterSteps(report: Report, look: Look): string[] {
  const note = (text: string): string[] => hanging(`${look.paint('NOTE', 'warn')}  `, oneLine(text), look.columns)
  const {failures, undecided} = findingLines(report, look)
  return [
    ...failures,
    ...tableLines(report.table, look),
    ...notOfferedLines(report, look),
    ...recordLines(report, look),
    ...(report.findings ?? []).flatMap(note),
    ...undecided,
    ...incidentLines(report, look),
    ...adviceInstructions(report.steps).flatMap(note),
    ...openWorkLines(report, look),
    ...clockWords(report).flatMap(text => hanging('time  ', oneLine(text), look.columns)),
    ...claimLines(report, look),
  ]
}

/** The evidence of each claim. A failure stands without it. */
export function claimLines(
  run: WithClaims & Pick<Report, 'interrupted' | 'result'>,
  {columns}: Pick<Look, 'columns'>,
): string[] {
  const rows = run.result === 'fail' || run.interrupted ? [] : claimTable(run)
  const width = Math.max(...rows.map(([title]) => title.length)) + 2
  return rows.flatMap(([title, text]) => hanging(`${INDENT}${title.padEnd(width)}`, oneLine(text), columns))
}

/** The required work that has no verdict. */
export function openWorkLines(of: Concluded, look: Pick<Look, 'paint' | 'columns'>): string[] {
  return openWorkList(of).flatMap(text => hanging(`${look.paint('OPEN', 'warn')}  `, text, look.columns))
}

/** The page that a person reads, and how to open it. */
export function reportWords(look: Look): string {
  const open = look.runPath.endsWith('/latest') ? `(${spelled('chronik report open', look)})` : undefined
  return withCommand(`report ${look.runPath}/report.html`, open, look.columns)
}

/** Why a run ended early, and what to do about it. */
export function errorLine({message, next}: NonNullable<Report['error']>, look: Look): string {
  return withCommand(
    next ? beforeTry(oneLine(message)) : oneLine(message),
    next && spelled(oneLine(next), look),
    look.columns,
  )
}

/**
 * The verdict and the counts, and how to repeat a run that is neither passed nor partial. If that is too long for one
 * line, the verdict begins the last of them.
 */
export function lastLine(report: Report, look: Look): string {
  const {loss, result} = report
  const isClean = result === 'pass' || report.partial === true
  const tone = result === 'fail' ? 'bad' : result === 'pass' && !loss ? 'good' : 'warn'
  const took = isClean ? `    ${seconds(report.tookMs)}` : ''
  const parts = [...resultParts(report), report.interrupted && 'interrupted']
  const lines = lastLines(report, parts, look.columns && look.columns - took.length).map(line => look.paint(line, tone))
  const totals = lines.join('\n') + took
  if (isClean) return totals
  const again = spelled(oneLine(report.again), look)
  const line = `${totals}    rerun: ${again}`
  return lines.length === 1 && fits(line, look) ? line : `${withCommand('rerun:', again, look.columns)}\n${totals}`
}

/** `Interrupted in step 3. Temporary cluster removed, 3 processes stopped. Report (interrupted): …` */
export function interruptedLine(report: Report, look: Look): string {
  if (report.cluster?.command) {
    const when = report.coverage ? `after ${progressAtEnd(report.coverage)}` : 'before the first crash'
    return wrapText(`Interrupted ${when}. Report (interrupted): ${look.runPath}/report.html`, look.columns)
  }
  const step = report.interruptedIn === undefined ? '' : ` in step ${report.interruptedIn}`
  const scratch =
    report.stopped === undefined
      ? ' The test process was killed; its temporary cluster stops automatically (the doctor command lists leftovers).'
      : ` Temporary cluster removed, ${report.stopped} processes stopped.`
  const early = report.stopped === undefined ? scratch : ' Startup was cancelled; nothing was left running.'
  const faults = report.request?.suite === 'session' ? 'nothing was changed' : 'all faults are healed'
  const left = report.error ? ` ${oneLine(report.error.message)}` : ` The cluster is still running; ${faults}.`
  const cluster = report.cluster?.scratch ? scratch : left
  const text = `Interrupted${step}.${report.cluster ? cluster : early} Report (interrupted): ${look.runPath}/report.html`
  const next = report.error?.next
  return withCommand(next ? `${text}\nTry:` : text, next && spelled(oneLine(next), look), look.columns)
}

/** The whole report, as it looked when it ran. */
export function reportLines(report: Report, look: Look): string[] {
  const lines: string[] = []
  if (report.cluster)
    lines.push(...wrapWords(headLine({...report.request, ...report, cluster: report.cluster}), look.columns))
  if (report.cluster) lines.push(...settingLines(report.cluster, look))
  for (const [at, step] of report.steps.entries())
    if (report.cluster?.command) lines.push(...commandStepLines(step, look), ...commandResultLines(step, look))
    else lines.push(...stepLines(step, look, report.steps.slice(0, at)))
  lines.push(...afterSteps(report, look))
  if (report.error) lines.push(errorLine(report.error, look))
  lines.push(reportWords(look))
  if (report.interrupted) lines.push(interruptedLine(report, look))
  lines.push(lastLine(report, look))
  return lines.flatMap(line => line.split('\n'))
}
