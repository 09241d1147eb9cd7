// Converts the report.json of any release to today's `Report`. No other code knows what earlier releases wrote.
// A step recognizes old data by its shape, and adds only what the report implies: it never makes a run look better.

import {parseArgs} from 'node:util'
import {split} from 'shlex'
import type {Need} from '../base/contracts/capabilities.ts'
import type {CrashCoverage, CrashFinding} from '../base/contracts/crash-search.ts'
import {DEFAULT_FILE_SYSTEM} from '../base/contracts/power-loss.ts'
import type {WorkItem} from '../base/contracts/work.ts'
import {formatDuration} from '../base/units.ts'
import {nameOfStoredCheck} from '../checks/short-ids.ts'
import {siteName} from '../disk/tracer/sites.ts'
import {type RunRequest, rerunCommand} from '../lab/request.ts'
import type {BeforeAfter, NumberedVerdict, StepReport} from '../lab/results.ts'
import {isCovered} from '../search/crash/check/coverage.ts'
import {findingOfStored, withAnomalies, withMissingFindings} from './migration-of-failures.ts'
import {type Report, verdictsOf} from './report.ts'
import {concludeRun} from './run-work.ts'
import type {StoredReport, StoredVerdict} from './stored-form.ts'

/** `stored` may lack fields that the type requires. Today's reports come out unchanged. */
export function migrateReport(stored: StoredReport): Report {
  const again = migrateCommand(stored.again)
  const request = stored.request ? migrateRequest(stored.request, stored.again) : requestOf(again)
  return withConclusion({
    ...stored,
    again,
    request,
    steps: withMissingFindings(stored.steps.map(migrateStep), stored),
    table: stored.table.map(migrateRow),
    ...(stored.basis && {basis: {...stored.basis, lacks: stored.basis.lacks?.map(need => migrateNeed(need))}}),
    coverage: stored.coverage && migrateCoverage(stored.coverage, request),
  })
}

/** Up to 0.6.0, the times in a step's note left out its waits for a CPU, which were stored in `withheldMs`. */
function migrateStep({withheldMs = 0, ...step}: StoredReport['steps'][number] & {withheldMs?: number}): StepReport {
  const leftOut = withheldMs > step.tookMs / 10 ? ` (without ${formatDuration(withheldMs)} of waits for a CPU)` : ''
  return {...step, note: step.note + leftOut, checks: step.checks.map(migrateVerdict)}
}

/** Up to 0.6.0, `conformance` was also called `answers`, and `scenarios/votes` was also `trials/votes`. */
function migrateSuite(suite: string): string {
  return suite === 'answers' ? 'conformance' : suite.replace(/^trials(?=\/[a-z-]+$)/, 'scenarios')
}

/** Up to 0.6.0, the command that repeats a run could have a suite or a flag that no longer exists. */
function migrateCommand(command: string): string {
  const importedRun = 'chronik verify recovery --from '
  if (command.startsWith(importedRun))
    return `chronik verify from ${command.slice(importedRun.length).replaceAll(' --log ', ' --node-log ')}`
  return command
    .replace(/(?<=^chronik verify )\S+/, migrateSuite)
    .replace(/(?<=^chronik verify app(?: (?!-- )\S+)* )--config(?= \S+\.([cm]?[jt]sx?|json)'?( |$))/, '--options')
}

function migrateRequest(stored: RunRequest, command: string): RunRequest {
  const request = withoutImpliedStrict(stored, command)
  // A report may come from a bundle, and its request is validated only when it is repeated.
  return typeof request.suite === 'string' ? {...request, suite: migrateSuite(request.suite)} : request
}

const TEXT = {type: 'string'} as const
/** The flags that a command of 0.2.0 or earlier can have, except those of `verify from` and `verify app`. */
const EARLY_FLAGS = {
  cluster: {...TEXT, short: 'c'},
  dir: TEXT,
  nodes: {...TEXT, short: 'n'},
  controllers: TEXT,
  engine: TEXT,
  binary: TEXT,
  'kafka-home': TEXT,
  config: TEXT,
  set: {...TEXT, multiple: true},
  to: TEXT,
  acks: TEXT,
  incidents: TEXT,
  plant: TEXT,
  'power-loss': {type: 'boolean'},
  promise: TEXT,
  rate: TEXT,
  seed: TEXT,
} as const

/** Up to 0.2.0, a report has only the command that repeats it, such as `chronik verify raft -n 5 --seed 7f3a91`. */
function requestOf(command: string): RunRequest | undefined {
  const numberOf = (text?: string): number | undefined => (text === undefined ? undefined : Number.parseFloat(text))
  try {
    const [suite, ...args] = split(command).slice(2)
    const {values} = parseArgs({args, options: EARLY_FLAGS})
    const {nodes, controllers, rate, 'kafka-home': kafkaHome, 'power-loss': powerLoss, ...texts} = values
    if (texts.seed === undefined) return undefined
    const perSecond = rate?.endsWith('/m') ? Number.parseFloat(rate) / 60 : numberOf(rate)
    const numbers = {nodes: numberOf(nodes), controllers: numberOf(controllers), rate: perSecond}
    return {suite, ...texts, ...numbers, kafkaHome, powerLoss} as RunRequest
  } catch {
    return undefined
  }
}

/** Up to 0.6.0, `crash` stored `strict` although the user had not given it, and its command left it out. */
function withoutImpliedStrict(request: RunRequest, command: string): RunRequest {
  const {strict, ...typed} = request
  return strict && command === rerunCommand(typed) ? typed : request
}

/** Up to 0.6.0, a row has neither its group nor its result. A later term without a commit index was a polled one. */
function migrateRow(row: BeforeAfter): BeforeAfter {
  const {group, before, after} = row
  if (group !== undefined || row.match || !before || !after) return row
  if (after.commit === undefined && after.term > before.term)
    return {...row, match: {result: 'not exact', why: 'a later term had begun'}}
  const isSame = (['term', 'vote', 'commit'] as const).every(
    field => before[field] === undefined || after[field] === undefined || before[field] === after[field],
  )
  return {...row, match: {result: isSame ? 'same' : 'differs'}}
}

function migrateVerdict({crash, restart, faults, finding, ...stored}: StoredVerdict): NumberedVerdict {
  const again = stored.again && migrateCommand(stored.again)
  const check = nameOfStoredCheck(stored.check)
  const verdict = {...stored, check, again, ...(stored.lacks && {lacks: migrateNeed(stored.lacks, check)})}
  const found = findingOfStored({crash: crash && migrateFinding(crash, verdict), restart, faults, finding})
  return withAnomalies(found ? {...verdict, finding: found} : verdict)
}

/** `internals` stood for all capabilities that only the embedded broker had. */
function migrateNeed(stored: Need | 'internals', check = ''): Need {
  if (stored !== 'internals') return stored
  if (check === 'same-members') return 'raft-members'
  return check === 'same-state' || check === 'snapshots-valid' ? 'state-hash' : 'wal-format'
}

/** A finding of 0.3.0 has its details only in the lines of its verdict. Up to 0.5.0, it lists no cells. */
function migrateFinding<Stored extends CrashFinding>(stored: Stored, {lines, loss}: NumberedVerdict): Stored {
  const [, failed = 1, tried = 1] =
    lines.find(({label}) => label === 'state')?.text.match(/^fails (\d+) of (\d+)/) ?? []
  return {
    ...stored,
    harm: stored.harm ?? (loss && 'loss'),
    fileSystems: stored.fileSystems ?? (stored.isPossibleOnExt4 ? ['posix', 'ext4'] : ['posix']),
    repeats: stored.repeats ?? {tried: Number(tried), failed: Number(failed)},
    operations: stored.operations ?? [],
    cells: stored.cells ?? [],
  }
}

function migrateCoverage(stored: CrashCoverage, request: RunRequest | undefined): CrashCoverage {
  const hasPowerLosses = stored.sites.some(({faults}) => faults['power-loss'])
  return {
    ...stored,
    work: stored.work ?? workOfSites(stored, request?.for !== undefined || stored.shard !== undefined),
    // Up to 0.6.0, the states of only one file system counted.
    fileSystems: stored.fileSystems ?? (hasPowerLosses ? [request?.fileSystem ?? DEFAULT_FILE_SYSTEM] : undefined),
    // 0.4.0 gives the reason only in words.
    events: stored.events?.map(event => (event.isReached ? event : {reason: 'not reached', ...event})),
  }
}

/**
 * A search of 0.4.0 has no list of work, so each site counts as one crash state. Under `--for` or `--shard` it
 * passed with any part of its sites. Without them, its own verdict says whether something is missing.
 */
function workOfSites(coverage: CrashCoverage, mayPassWithPart: boolean): WorkItem[] {
  const {sites, untraced = [], hasUntriedOperations, shard, leftToOthers = []} = coverage
  const covered = sites
    .filter(isCovered)
    .map((site): WorkItem => ({kind: 'state', name: siteName(site), result: 'pass'}))
  if (!mayPassWithPart) return covered
  const late = {result: 'open', reason: 'out of time'} as const
  const elsewhere = {result: 'open', reason: 'other shard'} as const
  const shards = Array.from({length: shard?.count ?? 0}, (_, at): WorkItem => {
    return {kind: 'run', name: `shard ${at + 1}`, ...(at + 1 === shard?.index ? {result: 'pass'} : elsewhere)}
  })
  return [
    ...covered,
    ...sites.filter(site => !isCovered(site)).map((site): WorkItem => ({kind: 'state', name: siteName(site), ...late})),
    ...(hasUntriedOperations ? [{kind: 'state', name: 'further operations', ...late} as const] : []),
    ...untraced.map((name): WorkItem => ({kind: 'trace', name, ...late})),
    ...leftToOthers.map((site): WorkItem => ({kind: 'state', name: siteName(site), ...elsewhere})),
    ...shards,
  ]
}

/** Up to 0.4.0, a report does not count its required work. A pass that has left some of it open becomes partial. */
function withConclusion(report: Report): Report {
  if (report.open) return report
  const {result, partial, required, closed, open} = concludeRun(verdictsOf(report), report)
  return {...report, ...(report.result === 'pass' && partial && {result, partial}), required, closed, open}
}
