import {cpSync, existsSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {isDeepStrictEqual} from 'node:util'
import * as z from 'zod'
import {EXIT, UsageError} from '../../base/errors.ts'
import {addShards, isComplete} from '../../crash/check/site-results.ts'
import {worst} from '../../judge/verdict.ts'
import {writeSummary} from '../../report/json.ts'
import {countsOf, exitCodeOf, type Report, type SummaryReport, verdictsOf, worstExit} from '../../report/report.ts'
import {longFlag} from '../../report/request.ts'
import {makeRunDir, overlaps, readReport, SHARD_FILE} from '../runs.ts'
import type {ShardManifest} from './manifest.ts'
import {engineTables, type FinishedRun, summaryOf} from './summary.ts'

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

/** Copies the runs of these shards to `out` and writes one summary. It passes only if every planned run passed. */
export function mergeShards(dirs: readonly string[], out: string): SummaryReport {
  const shards = dirs.map(readShard)
  checkSamePlan(shards)
  checkSeparate(dirs, out)
  const [plan] = shards
  const top = makeRunDir('merged', {out, atWallMs: Date.now()})
  const runs: FinishedRun[] = []
  const missing: string[] = []
  for (const {id, shard} of plan.runs) {
    const folder = shards.find(({index}) => index === shard)
    const source = folder && join(folder.dir, 'runs', id)
    const report = source && readReport(source)
    if (report && isConsistent(report)) {
      const dir = join(top, 'runs', id)
      cpSync(source, dir, {recursive: true})
      runs.push({dir, report})
    } else missing.push(`${id} (shard ${shard}/${plan.count})`)
  }
  const summary = summaryOf(top, runs, missing)
  if (new Set(summary.runs.flatMap(run => run.engine ?? [])).size > 1) summary.engines = engineTables(runs)
  addCoverage(summary, plan)
  writeSummary(top, summary)
  return summary
}

/** As for a search without shards, only `--for` lets a part of the sites pass. */
function addCoverage(summary: SummaryReport, {count, flags}: ShardManifest): void {
  const shards = summary.runs.flatMap(({coverage}) => (coverage?.shard ? coverage : []))
  if (shards.length === 0) return
  summary.coverage = addShards(shards, count)
  if (isComplete(summary.coverage) || (flags.for !== undefined && !summary.coverage.missingShards)) return
  summary.result = worst([summary.result, 'unknown'])
  summary.exitCode = worstExit([summary.exitCode, EXIT.unknown])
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

/** An earlier report in `out` is deleted, which must not take an input with it. */
function checkSeparate(dirs: readonly string[], out: string): void {
  const overlapping = dirs.find(dir => overlaps(dir, out))
  if (overlapping !== undefined)
    throw new UsageError(`--out ${out} overlaps the shard ${overlapping}: use a separate folder.`)
}

/** Whether the totals of a report follow from its checks. */
function isConsistent(report: Report): boolean {
  const verdicts = verdictsOf(report)
  return (
    isDeepStrictEqual(report.counts, countsOf(verdicts)) &&
    report.exitCode === exitCodeOf({...report, verdicts}) &&
    (report.result === 'pass') === (report.exitCode === EXIT.ok)
  )
}
