import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
} from 'node:fs'
import {basename, dirname, join, resolve, sep} from 'node:path'
import {CRASH_STATES_DIR, PROGRESS_FILE} from '../base/contracts/crash-search.ts'
import {FINDINGS_DIR} from '../base/contracts/finding.ts'
import {ChronikError, EXIT, UsageError} from '../base/errors.ts'
import {makeFolder} from '../base/io/node/make-folder.ts'
import {oneLine} from '../base/one-line.ts'
import {savedText} from '../base/saved-text.ts'
import {runsRoot} from '../cluster/supervisor/registry.ts'
import {LOG_CAPTURES_FILE} from '../lab/evidence/log-captures/file.ts'
import type {NumberedVerdict, StepReport} from '../lab/results.ts'
import {migrateReport} from '../report/migration.ts'
import type {Report, SummaryReport} from '../report/report.ts'

const KEPT_PASSED = 20

export const SHARD_FILE = 'shard.json'
/** What a run of `explore` did, as data and as a lab. */
export const SCHEDULE_FILE = 'schedule.json'
export const SCHEDULE_LAB = 'schedule.ts'
/** Every run folder has one of these, even if its run was killed. */
const MARKERS = ['report.json', 'plan.json', SHARD_FILE]

/** Everything that a run may leave in its folder. */
const RUN_FILES = new Set([
  'report.json',
  'report.xml',
  'report.md',
  'report.html',
  'history.jsonl',
  'events.jsonl',
  LOG_CAPTURES_FILE,
  'evidence.jsonl.gz',
  'plan.json',
  'app.json',
  'service',
  'service-state',
  SHARD_FILE,
  SCHEDULE_FILE,
  SCHEDULE_LAB,
  CRASH_STATES_DIR,
  FINDINGS_DIR,
  PROGRESS_FILE,
  `${PROGRESS_FILE}.tmp`,
  'suite-host.log',
  'nodes',
  'runs',
])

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

/** Makes the folder of a run: RUNS/{time}-{suite}, or the one that was asked for. */
export function makeRunDir(suite: string, o: {out?: string; atWallMs: number; root?: string}): string {
  if (o.out !== undefined) return emptyOut(resolve(o.out))
  const root = o.root ?? runsRoot()
  makeFolder(root)
  const stamp = stampOf(o.atWallMs)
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

/** `--out DIR` may be new, empty, or hold an earlier chronik report, which is deleted. Nothing else is touched. */
function emptyOut(dir: string): string {
  const names = existsSync(dir) ? readdirSync(dir) : []
  const foreign = names.filter(name => !RUN_FILES.has(name))
  if (foreign.length > 0 || (names.length > 0 && !MARKERS.some(name => names.includes(name))))
    throw new UsageError(
      `${dir} is not empty and is not a chronik report folder (it contains ${foreign[0] ?? names[0]}). Pass a new folder to --out`,
    )
  for (const name of names) rmSync(join(dir, name), {recursive: true, force: true})
  makeFolder(dir)
  return dir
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
  for (const name of ['nodes', 'service-state']) rmSync(join(dir, name), {recursive: true, force: true})
  rmSync(join(dir, 'suite-host.log'), {force: true})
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

/** Deletes one run. A folder that holds any other file is left unchanged. */
export function removeRun(dir: string, root = runsRoot()): void {
  const foreign = readdirSync(dir).find(name => !RUN_FILES.has(name))
  if (foreign !== undefined)
    throw new UsageError(`${dir} was not changed: it contains ${foreign}, which is not part of a run.`)
  rmSync(dir, {recursive: true, force: true})
  if (latestName(root) !== basename(dir)) return
  const [newest] = listRuns(root)
  if (newest) pointLatest(newest.dir, root)
  else rmSync(join(root, 'latest'), {force: true})
}

/** Of the runs that have found nothing and have no warning, the newest 20 stay. A summary goes with its last run. */
export function prune(root = runsRoot()): void {
  const runs = listRuns(root)
  // With parallel jobs, the run that finished last may have started first.
  const latest = latestName(root)
  for (const run of runs
    .filter(r => r.report && hasFoundNothing(r.report) && !r.report.counts?.warnings)
    .slice(KEPT_PASSED))
    if (run.id !== latest) rmSync(run.dir, {recursive: true, force: true})
  for (const {dir, report} of runs) {
    const summed = report ? undefined : readSummary(dir)
    if (summed?.runs.every(r => !existsSync(resolve(dir, r.dir)))) rmSync(dir, {recursive: true, force: true})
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
function isStep(step: Partial<StepReport> | null): boolean {
  const isVerdict = (v: Partial<NumberedVerdict> | null): boolean =>
    [v?.number, v?.check, v?.title, v?.result, v?.seen, v?.because].every(word => typeof word === 'string') &&
    [v?.nodes, v?.lines, v?.cites, v?.work ?? []].every(Array.isArray)
  return typeof step?.title === 'string' && Array.isArray(step.checks) && step.checks.every(isVerdict)
}

export function readReport(dir: string): Report | undefined {
  try {
    const value = JSON.parse(savedText(readFileSync(join(dir, 'report.json')), dir)) as Report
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
