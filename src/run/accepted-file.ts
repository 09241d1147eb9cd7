// Reads and extends the file of accepted findings, which people edit too.

import {accessSync, constants, existsSync, readFileSync, realpathSync, renameSync, rmSync, writeFileSync} from 'node:fs'
import {dirname, resolve} from 'node:path'
import * as z from 'zod'
import type {AcceptedFinding, AcceptedList, AcceptedScope} from '../base/contracts/accepted-findings.ts'
import {DEFAULT_FILE_SYSTEM, FILE_SYSTEM_MODELS} from '../base/contracts/power-loss.ts'
import {RESTARTS} from '../base/contracts/restart-case.ts'
import {ChronikError, EXIT, messageOf, systemCode, UsageError} from '../base/errors.ts'
import {oneLine} from '../base/one-line.ts'
import {count} from '../base/plural.ts'
import {savedText} from '../base/saved-text.ts'
import {covers} from '../checks/accepted-findings.ts'
import type {Verdict} from '../checks/verdict.ts'
import {restartOf} from '../checks/verdict.ts'
import {DEFAULT_ENGINE} from '../engines/index.ts'
import {idOfEntry} from '../report/accepted-findings.ts'
import {headlineOf} from '../report/headline.ts'
import {type Report, verdictsOf} from '../report/report.ts'
import {crashSignatureSchema} from '../search/crash/finding/signature-schema.ts'
import {programToStore} from './accepted-program.ts'

const SCHEMA = 1

const text = z.string().min(1)
const common = {
  reason: z.string().trim().default(''),
  title: z.string().optional(),
  program: z.string().optional(),
  intermittent: z.literal(true).optional(),
  engine: text.optional(),
  fileSystem: z.enum(FILE_SYSTEM_MODELS).optional(),
}
const ofCrash = z.strictObject({...common, ...crashSignatureSchema.shape})
const ofRestart = z.strictObject({
  ...common,
  differences: z.array(text).min(1),
  case: z.strictObject({
    nodes: z.int().min(1),
    settings: z.record(z.string(), z.string()),
    restarts: z.array(z.enum(RESTARTS)).min(1),
    steps: z.array(z.strictObject({call: text, args: z.json(), round: z.int().min(0)})),
    ownsServer: z.boolean().optional(),
  }),
})
const ofCheck = z.strictObject({
  ...common,
  check: text,
  anomalies: z.array(text).optional(),
  callPaths: z.array(text).optional(),
  suite: text.optional(),
  step: text.optional(),
  seed: text.optional(),
  consequences: z.array(text).optional(),
})
const whole = z.strictObject({schema: z.literal(SCHEMA), findings: z.array(z.looseObject({}))})

/** The entries for a run with this engine and file system. With `isWritten`, the file need not exist yet. */
export function acceptedList(file: string, run: AcceptedScope, isWritten: boolean): AcceptedList {
  if (file === '') throw new UsageError('The name of the file of accepted findings is empty.')
  const scope = withoutDefaults(run)
  if (isWritten) attempt(file, 'write', () => accessSync(dirname(resolve(file)), constants.W_OK))
  const all = isWritten && !existsSync(file) ? [] : readEntries(file)
  return {file, scope, entries: all.filter(entry => isIn(scope, entry)), isWritten}
}

/** Adds the failures of these runs, and changes no other entry. Returns a sentence that says what is left to do. */
export function addAccepted(file: string, reports: readonly Report[]): string {
  const entries = existsSync(file) ? readEntries(file) : []
  const known = entries.length
  for (const report of reports)
    for (const verdict of verdictsOf(report)) {
      const scope = report.acceptedFindings?.scope
      if (scope && verdict.result === 'fail') addEntries(entries, verdict, scope, {reason: '', program: report.program})
    }
  if (entries.length > known || !existsSync(file)) attempt(file, 'write', () => writeEntries(file, entries))
  const blank = entries.filter(({reason}) => reason === '').length
  const next = blank > 0 ? ` Fill in ${count(blank, 'reason')} there, and run again with --accepted.` : ''
  return `Added ${count(entries.length - known, 'finding')} to ${file}.${next}`
}

type Given = Pick<AcceptedFinding, 'reason' | 'program'>

/** Lists one finding of a stored run with its reason. Returns the number of entries that were added or completed. */
export function acceptFinding(file: string, verdict: Verdict, run: AcceptedScope, given: Given): number {
  const entries = existsSync(file) ? readEntries(file) : []
  const changed = addEntries(entries, verdict, withoutDefaults(run), given)
  // A report may come from a bundle that was modified.
  if (!entries.every(entry => [ofCrash, ofRestart, ofCheck].some(schema => schema.safeParse(entry).success)))
    throw invalid('The report describes this finding in a way that no list can hold.')
  if (changed > 0) attempt(file, 'write', () => writeEntries(file, entries))
  return changed
}

/** Removes the entries with these ids, and returns them. It changes nothing unless the file has them all. */
export function removeEntries(file: string, ids: readonly string[]): AcceptedFinding[] {
  const entries = readEntries(file)
  const absent = ids.find(id => !entries.some(entry => idOfEntry(entry) === id))
  if (absent !== undefined) throw invalid(`${file} has no entry ${absent}. It may have been changed or removed.`)
  const isRemoved = (entry: AcceptedFinding): boolean => ids.includes(idOfEntry(entry))
  attempt(file, 'write', () =>
    writeEntries(
      file,
      entries.filter(entry => !isRemoved(entry)),
    ),
  )
  return entries.filter(isRemoved)
}

/** An entry that covers a failure already gets the reason if it has none. */
function addEntries(
  entries: AcceptedFinding[],
  verdict: Verdict,
  scope: AcceptedScope,
  {reason, ...given}: Given,
): number {
  const program = programToStore(given.program)
  const applies = (entry: AcceptedFinding): boolean => isIn(scope, entry) && (entry.program ?? program) === program
  const {signature, acceptedBy} = verdict
  const restart = restartOf(verdict)
  const intermittent = (restart && restart.repeats.failed < restart.repeats.tried) || undefined
  let changed = 0
  for (const one of acceptedBy ?? (signature ? [signature] : [])) {
    const covering = entries.filter(entry => applies(entry) && covers(entry, one))
    if (covering.some(entry => entry.reason !== '' || reason === '')) continue
    if (covering.length > 0) covering[0].reason = reason
    else entries.push({reason, title: headlineOf(verdict), program, intermittent, ...scope, ...one})
    changed++
  }
  return changed
}

function withoutDefaults({engine, fileSystem}: AcceptedScope): AcceptedScope {
  return {
    engine: engine === DEFAULT_ENGINE ? undefined : engine,
    fileSystem: fileSystem === DEFAULT_FILE_SYSTEM ? undefined : fileSystem,
  }
}

function isIn(scope: AcceptedScope, entry: AcceptedScope): boolean {
  const {engine, fileSystem} = withoutDefaults(entry)
  // By default, the states of XFS count too.
  return engine === scope.engine && (fileSystem === scope.fileSystem || (fileSystem === 'xfs' && !scope.fileSystem))
}

function readEntries(file: string): AcceptedFinding[] {
  const bytes = attempt(file, 'read', () => readFileSync(file))
  const source = savedText(bytes, file)
  if (source.trim() === '') return []
  if (/^<{7} /m.test(source)) throw invalid(`${file} has the markers of a merge conflict.`)
  const parsed = <T>(schema: z.ZodType<T>, value: unknown, where: string): T => {
    const result = schema.safeParse(value)
    if (result.success) return result.data
    const problems = result.error.issues.map(({path, message}) => [path.join('.'), message].filter(Boolean).join(': '))
    throw invalid(`${where}: ${problems.join('; ')}.`)
  }
  return parsed(whole, jsonOf(file, source), file).findings.map((entry, at) => {
    const where = `${file}, finding ${at + 1}`
    if ('differences' in entry || 'case' in entry) return parsed(ofRestart, entry, where)
    if ('check' in entry) return parsed(ofCheck, entry, where)
    const found = parsed(ofCrash, entry, where)
    if ((found.cause ?? found.resembles ?? found.call ?? found.file) !== undefined && !(found.call && found.file))
      throw invalid(`${where}: it needs both call and file.`)
    return found
  })
}

function jsonOf(file: string, source: string): unknown {
  try {
    return JSON.parse(source)
  } catch (error) {
    const withLine = (_: string, at: string): string => `in line ${source.slice(0, Number(at)).split('\n').length}`
    throw invalid(`${file} is not valid JSON: ${messageOf(error).replace(/at position (\d+).*/, withLine)}.`)
  }
}

function writeEntries(file: string, findings: readonly AcceptedFinding[]): void {
  const path = existsSync(file) ? realpathSync(file) : file
  const temporary = `${path}.${process.pid}.tmp`
  try {
    writeFileSync(temporary, `${JSON.stringify({schema: SCHEMA, findings}, null, 2)}\n`, {flush: true})
    renameSync(temporary, path)
  } finally {
    rmSync(temporary, {force: true})
  }
}

function attempt<T>(file: string, verb: 'read' | 'write', work: () => T): T {
  try {
    return work()
  } catch (error) {
    const code = systemCode(error)
    if (code === undefined) throw error
    if (code === 'ENOENT' && verb === 'read') throw invalid(`No file ${file}. chronik finding accept creates it.`)
    throw invalid(`Cannot ${verb} ${file}: ${messageOf(error)}.`)
  }
}

function invalid(message: string): ChronikError {
  return new ChronikError('CHRONIK_ACCEPTED_FILE', EXIT.usage, oneLine(message))
}
