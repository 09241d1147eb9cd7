import {cpSync, existsSync, readFileSync, realpathSync} from 'node:fs'
import {join} from 'node:path'
import {isDeepStrictEqual} from 'node:util'
import * as z from 'zod'
import {PROGRESS_FILE} from '../../base/contracts/crash-search.ts'
import type {WorkItem} from '../../base/contracts/work.ts'
import {UsageError} from '../../base/errors.ts'
import {some} from '../../base/lists.ts'
import {oneLine} from '../../base/one-line.ts'
import {longFlag} from '../../lab/request.ts'
import {GONE_TITLE, mergeAccepted} from '../../report/accepted-findings.ts'
import {countsOf, type Report, type SummaryReport, verdictsOf} from '../../report/report.ts'
import {circumstancesOf, concluded, concludeRun, workOfRun} from '../../report/run-work.ts'
import {differencesOf} from '../../search/crash/continuation/earlier-runs.ts'
import {readProgress} from '../../search/crash/continuation/progress-file.ts'
import {addShards} from '../../search/crash/summary/site-results.ts'
import {inventoryCopy} from '../folder/inventory.ts'
import {SHARD_FILE} from '../folder/layout.ts'
import {makeRunDir, readReport, requireOutside} from '../runs.ts'
import {storeSummary} from '../storing.ts'
import type {ShardManifest} from './manifest.ts'
import {engineTables, type FinishedRun, summaryOf, workOfFinished} from './summary.ts'

interface ShardFolder extends ShardManifest {
  dir: string
}

const manifestSchema: z.ZodType<ShardManifest> = z.object({
  schema: z.literal(1),
  chronik: z.string(),
  index: z.int().min(1),
  count: z.int().min(1),
  flags: z.record(z.string(), z.unknown()),
  runs: z.array(z.object({id: z.string().regex(/^\d+-[a-z0-9-]+$/), shard: z.int().min(1)})).min(1),
})

interface MergeOptions {
  allowsPartial?: boolean
  isStrict?: boolean
  needsAccepted?: boolean
  /** Is called if the result is a failure, and `out` could not be written. */
  notStored?(why: string): void
}

/** Copies the runs of these shards to `out` and writes one summary. It requires every run of their plan. */
export function mergeShards(
  dirs: readonly string[],
  out: string,
  {allowsPartial = false, isStrict = false, needsAccepted = false, notStored}: MergeOptions = {},
): SummaryReport {
  const shards = dirs.map(readShard)
  checkSamePlan(shards)
  requireOutside(out, dirs)
  const [plan] = shards
  const planned = plan.runs.map(({id, shard}) => {
    const folder = shards.find(({index}) => index === shard)
    const source = folder && join(folder.dir, 'runs', id)
    return {id, shard, source, report: source === undefined ? undefined : readReport(source)}
  })
  checkSameProgram(planned.flatMap(({source, report}) => (source && report?.coverage?.shard ? source : [])))
  if (needsAccepted && !planned.some(({report}) => report?.acceptedFindings))
    throw new UsageError('--write-accepted needs shards that ran with --accepted.')
  const top = makeRunDir('merged', {out, atWallMs: Date.now()})
  const runs: FinishedRun[] = []
  const missing: string[] = []
  const sources = new Map<string, string>()
  for (const {id, shard, source, report} of planned) {
    if (source && report && isConsistent(report)) {
      const dir = join(top, 'runs', id)
      sources.set(dir, realpathSync(source))
      runs.push({dir, report: asMerged(report)})
    } else missing.push(`${id} (shard ${shard}/${plan.count})`)
  }
  const searches = runs.flatMap(({report: {coverage}}) => (coverage?.shard ? coverage : []))
  const coverage = searches.length > 0 ? addShards(searches, plan.count) : undefined
  const searched = coverage?.work ?? []
  const work: WorkItem[] = [
    // What a partial shard of a search has left open is in the merged list.
    ...runs.flatMap(({report}) => (report.partial && report.coverage?.shard ? [] : workOfFinished(report))),
    // The search lists a missing shard too.
    ...searched.filter(({kind}) => kind !== 'run' || missing.length === 0),
    ...missing.map((name): WorkItem => ({kind: 'run', name, result: 'open', reason: 'no report'})),
  ]
  const isComplete = work.every(({result}) => result !== 'open' && result !== 'fail')
  const acceptedFindings = mergeAccepted(
    runs.flatMap(({report}) => report.acceptedFindings ?? []),
    isComplete ? {coverage} : undefined,
  )
  for (const _entry of acceptedFindings?.gone ?? []) work.push({kind: 'check', name: GONE_TITLE, result: 'fail'})
  const summary: SummaryReport = {
    ...summaryOf(top, runs, work, {
      hasTimeLimit: plan.flags.for !== undefined,
      allowsPartial,
      isStrict: isStrict || plan.flags.strict === true,
    }),
    coverage,
    acceptedFindings,
    missing: missing.length > 0 ? missing : undefined,
  }
  if (new Set(summary.runs.flatMap(run => run.engine ?? [])).size > 1) summary.engines = engineTables(runs)
  const whyNotStored = storeSummary(top, summary, () => {
    for (const [dir, source] of sources) {
      cpSync(source, dir, {recursive: true})
      inventoryCopy(dir)
    }
  })
  if (whyNotStored) notStored?.(whyNotStored)
  return summary
}

/** The result of a run without the work that it has left to other shards. */
function asMerged(report: Report): Report {
  const verdicts = verdictsOf(report)
  const own = workOfRun(verdicts, report).filter(item => item.result !== 'open' || item.reason !== 'other shard')
  const merged = concluded(own, circumstancesOf(verdicts, report))
  const counts = countsOf(verdicts.map(v => (v.partial && merged.result === 'pass' ? merged : v)))
  return {...report, ...merged, counts}
}

function readShard(dir: string): ShardFolder {
  const file = join(dir, SHARD_FILE)
  if (!existsSync(file))
    throw new UsageError(
      existsSync(dir) ? `${dir} is not the output of a shard: it has no ${SHARD_FILE}.` : `No folder ${dir}.`,
      'chronik report merge -h',
    )
  const text = readFileSync(file, 'utf8')
  try {
    return {...manifestSchema.parse(JSON.parse(text)), dir}
  } catch {
    throw new UsageError(`${file} is corrupt, or was written by a newer version.`)
  }
}

function checkSamePlan(shards: readonly ShardFolder[]): void {
  for (const shard of shards) {
    const what = difference(shards[0], shard)
    if (what) throw new UsageError(`Cannot merge ${shards[0].dir} and ${shard.dir}: they differ in ${what}.`)
    const twin = shards.find(other => other !== shard && other.index === shard.index)
    if (twin) throw new UsageError(`${shard.dir} and ${twin.dir} are both shard ${shard.index}.`)
  }
}

function difference(a: ShardManifest, b: ShardManifest): string | undefined {
  if (a.chronik !== b.chronik) return 'the version that wrote them'
  if (a.count !== b.count) return 'the number of shards'
  const flag = Object.keys({...a.flags, ...b.flags}).find(name => !isDeepStrictEqual(a.flags[name], b.flags[name]))
  if (flag !== undefined) return longFlag(flag)
  return isDeepStrictEqual(a.runs, b.runs) ? undefined : 'their suites'
}

/** The shards of a crash search add up only if all have tested the same program. */
function checkSameProgram(runDirs: readonly string[]): void {
  const [first, ...others] = runDirs.flatMap(dir => {
    const file = join(dir, PROGRESS_FILE)
    const identity = existsSync(file) ? readProgress(file)?.identity : undefined
    return identity ? {dir, identity} : []
  })
  for (const {dir, identity} of others) {
    const differences = differencesOf(first.identity, identity)
    if (differences.length > 0)
      throw new UsageError(oneLine(`Cannot merge ${first.dir} and ${dir}: the second differs in ${some(differences)}.`))
  }
}

/** Whether the totals of a report follow from its checks. */
function isConsistent(report: Report): boolean {
  const verdicts = verdictsOf(report)
  // The merge decides again whether a warning fails the run, and which exit code a partial result has.
  const request = report.request && {...report.request, strict: report.request.strict && report.result === 'fail'}
  const {result, partial, exitCode} = concludeRun(verdicts, {...report, request})
  const isSameEnd = report.result === result && (partial === true || report.exitCode === exitCode)
  return isSameEnd && isDeepStrictEqual(report.counts, countsOf(verdicts))
}
