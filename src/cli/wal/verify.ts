// `wal ls` and `wal verify`.
import {basename} from 'node:path'
import {EXIT, type ExitCode} from '../../base/errors.ts'
import {distinct, groupedBy} from '../../base/lists.ts'
import {countWithCommas} from '../../base/plural.ts'
import {formatCount} from '../../base/units.ts'
import {hanging, wrapWords} from '../../base/wrap.ts'
import {absentDirectory, unfinishedRemedies} from '../../engines/disk/left-out.ts'
import {bySeverity, type CheckedFile, type FileFinding, VERDICTS, type Verdict} from '../../engines/disk/results.ts'
import {span} from '../../engines/disk/text.ts'
import {sanitise} from '../render/sanitise.ts'
import {columns, terminalColumns, wrap} from '../terminal.ts'
import {checkItems} from './check-items.ts'
import {type Diagnosis, diagnose, stepLines} from './diagnosis.ts'
import {type Inspection, replicasOf} from './inspection.ts'
import {exitOfDiagnoses, hasUncheckedData} from './verdicts.ts'

const HEADING = ['NODE', 'LOG', 'FILE', 'BYTES', 'CONTENT', 'RANGE', 'VERDICT']
const FINDINGS_SHOWN = 10
const FILES_SHOWN = 10
const SOUND: readonly Verdict[] = ['OK', 'IGNORED', 'LEFT OVER', 'NOT CHECKED']
const NAMES_SHOWN = 3
const INDENT = ' '.repeat(11)

export async function ls(inspection: Inspection): Promise<ExitCode> {
  const files = await filesOf(inspection)
  if (inspection.asJson) printJson(files, inspection)
  else inspection.out(columns([HEADING, ...files.map(cellsOf)], new Set([HEADING.indexOf('BYTES')])))
  return EXIT.ok
}

export interface VerifyOptions {
  strict?: boolean
  /** Also list the files without a finding. */
  all?: boolean
  /** Print only this one of the next steps, with its commands. */
  step?: number
  /** Undefined for a pipe or a file. */
  width?: number
}

export async function verify(
  inspection: Inspection,
  {strict = false, all = false, step, width = terminalColumns()}: VerifyOptions = {},
): Promise<ExitCode> {
  const files = await filesOf(inspection)
  const nodes = [...diagnose(files).values()]
  if (inspection.asJson) printJson(files, inspection)
  else {
    const lines = [
      ...distinct(nodes.flatMap(({steps}) => steps.flatMap(({inUse}) => inUse ?? []))).flatMap(text =>
        wrapWords(sanitise(text), width),
      ),
      ...nodes.flatMap(node => answerOf(node, width)),
      ...fileLines(files, all, width),
      ...stepLines(nodes, {step, isTerminal: width !== undefined}),
      ...uncheckedLines(files, width),
    ]
    for (const line of lines) inspection.out(sanitise(line))
  }
  return exitOfDiagnoses(nodes, strict)
}

/** The worst files come first. A single file is listed with what it holds. */
function fileLines(files: readonly CheckedFile[], all: boolean, width?: number): string[] {
  const isListed = ({verdict, findings, isAuxiliary}: CheckedFile): boolean =>
    files.length === 1 || (all ? verdict !== 'OK' || !isAuxiliary : findings.length > 0 || !SOUND.includes(verdict))
  const listed = withoutRepeats(files.filter(isListed)).sort((a, b) => bySeverity(b.verdict, a.verdict))
  const shown = all ? listed : listed.slice(0, FILES_SHOWN)
  const rest = listed.length - shown.length
  const lines = shown.flatMap(file => linesOf(file, width))
  if (rest > 0) lines.push(`… and ${countWithCommas(rest, 'more file')} (see --all)`)
  return lines.length > 0 ? ['', ...lines] : []
}

export async function filesOf(inspection: Inspection): Promise<CheckedFile[]> {
  const absent = (inspection.absent ?? []).map(absentDirectory)
  const {reader, hint = (command: string): string => command} = inspection
  const files = await (reader.checkFiles?.(replicasOf(inspection, 'all'), hint) ?? checkItems(inspection))
  return [...files, ...unfinishedRemedies(files), ...absent]
}

/** Files of one node that are not checked for the same reason share a line. */
function withoutRepeats(files: readonly CheckedFile[]): CheckedFile[] {
  const alike = groupedBy(files, file =>
    file.verdict === 'NOT CHECKED' ? `${file.label}/${basename(file.name)}/${file.content}` : file,
  )
  return [...alike.values()].map(([first, ...others]) => {
    const name = `${basename(first.name)}  ${countWithCommas(others.length + 1, 'file')}`
    return others.length === 0 ? first : {...first, log: undefined, name, bytes: undefined}
  })
}

function printJson(files: readonly CheckedFile[], inspection: Inspection): void {
  const nodes = diagnose(files)
  for (const {label, json} of files) {
    const {prediction, steps} = nodes.get(label) as Diagnosis
    inspection.json({...json, willStart: prediction?.willStart, nextSteps: steps.length > 0 ? steps : undefined})
  }
}

function cellsOf({label, log = '-', name, bytes = 0, content, range, verdict}: CheckedFile): string[] {
  const cells = [label, log, name, formatCount(bytes), content.join(', ') || '-', span(range?.first, range?.last)]
  return [...cells.map(cell => sanitise(cell)), verdict]
}

function linesOf({verdict, label, log, name, bytes, content, findings}: CheckedFile, width?: number): string[] {
  const isUnchecked = verdict === 'NOT CHECKED'
  const size = bytes !== undefined && [countWithCommas(bytes, 'byte'), ...(isUnchecked ? [] : content)].join(', ')
  const details = findings.slice(0, FINDINGS_SHOWN).flatMap(one => [findingLine(name, one), ...(one.notes ?? [])])
  if (findings.length > FINDINGS_SHOWN) details.push(`… and ${findings.length - FINDINGS_SHOWN} more (see --json)`)
  const heading = [label, log, name !== '.' && name, size].filter(Boolean).join('  ')
  const reason = isUnchecked && content.length > 0 ? wrap(sanitise(content.join(', ')), INDENT.length).split('\n') : []
  const after = (head: string, text: string): string[] => hanging(head, sanitise(text), width)
  return [...after(`${verdict.padEnd(9)}  `, heading), ...reason, ...details.flatMap(line => after(INDENT, line))]
}

function findingLine(name: string, {at, bytes = 0, torn, why}: FileFinding): string {
  if (at === undefined) return why
  return `${basename(name)}@${at}  ${countWithCommas(bytes, 'byte')}${torn && !why.startsWith('torn') ? ', torn' : ''}: ${why}`
}

/** `Not checked: 3 files, 1 with data (db).` */
function uncheckedLines(files: readonly CheckedFile[], width?: number): string[] {
  const unchecked = files.filter(file => file.verdict === 'NOT CHECKED')
  if (unchecked.length === 0) return []
  const withData = unchecked.filter(hasUncheckedData)
  const names = [...new Set((withData.length > 0 ? withData : unchecked).map(file => basename(file.name)))]
  const named = [...names.slice(0, NAMES_SHOWN), ...(names.length > NAMES_SHOWN ? ['…'] : [])].join(', ')
  const data = withData.length > 0 ? `, ${formatCount(withData.length)} with data` : ' without data'
  return [
    '',
    ...wrapWords(sanitise(`Not checked: ${countWithCommas(unchecked.length, 'file')}${data} (${named}).`), width),
  ]
}

/** Whether the node will start, where its files are, and `3 files: 2 OK, 1 TORN`. */
function answerOf({label, files, prediction}: Diagnosis, width?: number): string[] {
  const counts = VERDICTS.flatMap(verdict => {
    const n = files.filter(file => file.verdict === verdict).length
    return n > 0 ? `${formatCount(n)} ${verdict}` : []
  })
  const why = files.find(file => file.whyUndecided)?.whyUndecided ?? "that takes a node's whole directory"
  const start = prediction?.text ?? `The files do not show whether the node will start: ${why}.`
  const roots = [...new Set(files.map(({root}) => root))]
  const places = roots.length > NAMES_SHOWN ? [...roots.slice(0, NAMES_SHOWN), '…'] : roots
  return [
    ...wrapWords(sanitise(`${label}  ${start}`), width),
    ...places.map(place => `  ${place}`),
    ...hanging('  ', `${countWithCommas(files.length, 'file')}: ${counts.join(', ')}`, width),
  ]
}
