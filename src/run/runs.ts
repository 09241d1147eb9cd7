import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  symlinkSync,
} from 'node:fs'
import {basename, dirname, join, resolve, sep} from 'node:path'
import {CRASH_STATES_DIR} from '../base/contracts/crash-search.ts'
import {ChronikError, EXIT, systemCode, UsageError} from '../base/errors.ts'
import {makeFolder} from '../base/io/node/make-folder.ts'
import {oneLine} from '../base/one-line.ts'
import {savedText} from '../base/saved-text.ts'
import {runsRoot} from '../cluster/supervisor/registry.ts'
import {migrateReport} from '../report/migration.ts'
import type {Report, SummaryReport} from '../report/report.ts'
import type {StoredReport, StoredVerdict} from '../report/stored-form.ts'
import {removeEntries} from './folder/entries.ts'
import {openInventory, ownEntries} from './folder/inventory.ts'
import {entriesOfRun, placeOf} from './folder/layout.ts'

const KEPT_PASSED = 20

/** What a path of a run folder is to a finding of the crash search: part of a node's disk, or a text about it. */
export function partOfFinding(path: string): 'disk' | 'text' | undefined {
  const [top, , name = ''] = path.split('/')
  if (top !== CRASH_STATES_DIR) return undefined
  return /^n\d+$/.test(name) ? 'disk' : 'text'
}

/** The name of a folder below RUNS. */
export const RUN_ID = /^\d{4}-\d\d-\d\dT\d\d-\d\d-\d\dZ-[\w.-]{1,100}$/

/** `2026-01-31T12-40-58Z`: a time as it stands in front of a run's name. */
export function stampOf(when: string | number): string {
  const at = new Date(when)
  return (Number.isNaN(at.getTime()) ? new Date(0) : at)
    .toISOString()
    .replace(/:/g, '-')
    .replace(/\.\d+Z$/, 'Z')
}

/**
 * Makes the folder of a run: RUNS/{time}-{suite}, or the one that was asked for. The caller closes its inventory after
 * it has written the last file.
 */
export function makeRunDir(suite: string, o: {out?: string; atWallMs: number; root?: string}): string {
  const dir = o.out === undefined ? newRunDir(suite, o.atWallMs, o.root) : emptyOut(resolve(o.out))
  openInventory(dir)
  return dir
}

function newRunDir(suite: string, atWallMs: number, root = runsRoot()): string {
  makeFolder(root)
  const stamp = stampOf(atWallMs)
  for (let n = 1; ; n++) {
    const dir = join(root, n === 1 ? `${stamp}-${suite}` : `${stamp}-${suite}-${n}`)
    try {
      mkdirSync(dir, {mode: 0o700})
      return dir
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    }
  }
}

/** `--out DIR` may be new, empty, or hold only what an earlier run has written, which is deleted. */
function emptyOut(dir: string): string {
  if (existsSync(dir) && !statSync(dir).isDirectory())
    throw new UsageError(oneLine(`Nothing was changed: ${dir} is a file. Pass a folder to --out.`))
  makeFolder(dir)
  removeEntries(ownEntries(dir, 'Pass a new or empty folder to --out.'))
  return dir
}

/** Throws if `--out` holds one of a command's inputs, which would be deleted with the earlier run. */
export function requireOutside(out: string | undefined, inputs: readonly string[]): void {
  const input = out === undefined ? undefined : inputs.find(path => overlaps(path, out))
  if (input !== undefined)
    throw new UsageError(
      oneLine(`Nothing was changed: --out ${out} overlaps the input ${input}. Use a separate folder.`),
    )
}

/** Is one of these folders the other, or within it? */
export function overlaps(one: string, other: string): boolean {
  const [a, b] = [one, other].map(path => realPath(path) + sep)
  return a.startsWith(b) || b.startsWith(a)
}

/** Resolves links, also in a path whose end does not exist yet. */
function realPath(path: string): string {
  const full = resolve(path)
  return existsSync(full) ? realpathSync(full) : join(realPath(dirname(full)), basename(full))
}

/** Points `latest` at the newest run. The link is replaced by a rename, so that it always exists. */
export function pointLatest(dir: string, root = runsRoot()): void {
  if (resolve(dir, '..') !== resolve(root)) return
  const temporary = join(root, `.latest-${process.pid}`)
  rmSync(temporary, {force: true})
  symlinkSync(basename(dir), temporary)
  renameSync(temporary, join(root, 'latest'))
}

/** It has passed or is partial, and has lost no data. */
export function hasFoundNothing({result, partial, loss}: Report): boolean {
  return (result === 'pass' || partial === true) && !loss
}

/** A run that has found nothing keeps all but the nodes' data and logs. */
export function trim(dir: string): void {
  const isTrimmed = /^(nodes|service-state|suite-host\.log)(\/|$)/
  removeEntries(entriesOfRun(dir).filter(entry => isTrimmed.test(entry.path) && placeOf(entry)))
}

export interface RunEntry {
  id: string
  dir: string
  report?: Report
}

/** Runs by age, newest first. Other folders are skipped. */
export function listRuns(root = runsRoot()): RunEntry[] {
  if (!existsSync(root)) return []
  return readdirSync(root)
    .filter(name => /^\d{4}-\d\d-\d\dT/.test(name) && lstatSync(join(root, name)).isDirectory())
    .sort()
    .reverse()
    .map(id => ({id, dir: join(root, id), report: readReport(join(root, id))}))
}

/** Deletes runs. If one of the folders holds anything that chronik has not written, it deletes none. */
export function removeRuns(dirs: readonly string[], root = runsRoot()): void {
  const link = dirs.find(dir => lstatSync(dir).isSymbolicLink())
  if (link !== undefined)
    throw new UsageError(oneLine(`Nothing was changed: ${link} is a symbolic link. Name the run itself.`))
  removeEntries(dirs.flatMap(dir => ownEntries(dir, 'Move it elsewhere, or delete the folder yourself.')))
  for (const dir of dirs) if (existsSync(dir)) rmdirSync(dir)
  if (!dirs.some(dir => basename(dir) === latestName(root))) return
  const [newest] = listRuns(root)
  if (newest) pointLatest(newest.dir, root)
  else rmSync(join(root, 'latest'), {force: true})
}

/** Of the runs that have found nothing and have no warning, the newest 20 stay. A summary goes with its last run. */
export function prune(root = runsRoot()): void {
  const runs = listRuns(root)
  // With parallel jobs, the run that finished last may have started first.
  const latest = latestName(root)
  const remove = (dir: string): void => {
    try {
      removeRuns([dir], root)
    } catch (error) {
      // The user has added to this run, or another command is removing it.
      if (!(error instanceof UsageError) && systemCode(error) === undefined) throw error
    }
  }
  for (const run of runs
    .filter(r => r.report && hasFoundNothing(r.report) && !r.report.counts?.warnings)
    .slice(KEPT_PASSED))
    if (run.id !== latest) remove(run.dir)
  for (const {dir, report} of runs) {
    const summed = report ? undefined : readSummary(dir)
    if (summed?.runs.every(r => !existsSync(resolve(dir, r.dir)))) remove(dir)
  }
}

/** Resolves `latest`, an id prefix, or a folder. */
export function findRun(word: string | undefined, root = runsRoot()): RunEntry {
  const runs = listRuns(root)
  if (word === undefined || word === 'latest') {
    const named = latestName(root)
    const found = runs.find(r => r.id === named) ?? runs[0]
    if (!found)
      throw new ChronikError('CHRONIK_NO_RUN', EXIT.labState, 'No runs yet.', {next: 'chronik verify recovery'})
    return found
  }
  const isFolder = existsSync(word) && statSync(word).isDirectory()
  if (isFolder && readReport(resolve(word)))
    return {id: basename(resolve(word)), dir: resolve(word), report: readReport(resolve(word))}
  const matching = runs.filter(r => r.id === word || r.id.startsWith(word))
  if (matching.length > 0) return matching[0]
  if (isFolder) throw new UsageError(whyNoRun(word))
  throw new UsageError(`Run "${word}" does not exist.`, 'chronik report ls')
}

/** Explains why an existing folder is not the folder of one run. */
function whyNoRun(folder: string): string {
  const summary = readSummary(folder)
  if (!summary) return `${oneLine(folder)} is not the folder of a run: it has no valid report.json.`
  const {runs} = summary
  const worst = runs.find(run => run.result === 'fail') ?? runs.find(run => run.result === 'unknown') ?? runs[0]
  const example = join(folder, String(worst.dir))
  return oneLine(`${folder} holds a summary, and each of its runs has its own folder. Name one, such as ${example}`)
}

function latestName(root: string): string | undefined {
  try {
    return readlinkSync(join(root, 'latest'))
  } catch {
    return undefined
  }
}

/** A report may come from a bundle that was modified. */
function isStep(step: Partial<StoredReport['steps'][number]> | null): boolean {
  const isVerdict = (v: Partial<StoredVerdict> | null): boolean =>
    [v?.number, v?.check, v?.title, v?.result, v?.seen, v?.because].every(word => typeof word === 'string') &&
    [v?.nodes, v?.lines, v?.cites, v?.work ?? [], v?.anomalies ?? [], v?.finding?.consequences ?? []].every(
      Array.isArray,
    )
  return typeof step?.title === 'string' && Array.isArray(step.checks) && step.checks.every(isVerdict)
}

export function readReport(dir: string): Report | undefined {
  try {
    const value = JSON.parse(savedText(readFileSync(join(dir, 'report.json')), dir)) as StoredReport
    // The summary of several runs has a report too, but no steps.
    if (value?.schema !== 1 || !Array.isArray(value.steps) || !value.steps.every(isStep)) return undefined
    return migrateReport(value)
  } catch {
    return undefined
  }
}

/** The part of a stored summary that is read again. Its format has never changed, so it needs no migration. */
type StoredSummary = Pick<SummaryReport, 'result' | 'partial' | 'loss'> & {
  runs: Array<Pick<SummaryReport['runs'][number], 'dir' | 'result'>>
}

/** The summary of several runs, if the folder holds one. */
export function readSummary(dir: string): StoredSummary | undefined {
  try {
    const value = JSON.parse(readFileSync(join(dir, 'report.json'), 'utf8')) as SummaryReport
    return value?.schema === 1 && Array.isArray(value.runs) && value.runs.length > 0 ? value : undefined
  } catch {
    return undefined
  }
}
