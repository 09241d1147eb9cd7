import {Flags, type Interfaces} from '@oclif/core'
import type {CrashCoverage} from '../../../base/contracts/crash-search.ts'
import type {Limit} from '../../../base/contracts/limits.ts'
import {ChronikError, EXIT, type ExitCode, messageOf, UsageError} from '../../../base/errors.ts'
import {oneLine} from '../../../base/one-line.ts'
import {hanging, wrapText} from '../../../base/wrap.ts'
import type {DataLoss} from '../../../checks/verdict.ts'
import {isViolation, outcomeOf, worstLoss} from '../../../checks/verdict.ts'
import {readEvidence, type StoredEvidence} from '../../../lab/evidence/stored-evidence.ts'
import {loadWorkload} from '../../../lab/own-workload.ts'
import {lastLines} from '../../../report/last-line.ts'
import {distinctLimits} from '../../../report/limits.ts'
import {countsOf, type Report, verdictsOf} from '../../../report/report.ts'
import {type Concluded, circumstancesOf, concluded, workOfRun} from '../../../report/run-work.ts'
import {resultParts, toneOf, WORD} from '../../../report/text.ts'
import {detailLines} from '../../../report/tty.ts'
import {type Rechecked, recheck} from '../../../run/recheck.ts'
import {findRun, type RunEntry} from '../../../run/runs.ts'
import type {AnyWorkload} from '../../../workloads/calls/definition.ts'
import {checkNameOf} from '../../../workloads/calls/workload-check.ts'
import {BaseCommand} from '../../base.ts'
import {withInvocation} from '../../invocation.ts'
import {tildePath} from '../../status-table.ts'
import {exitFlags} from '../../strict.ts'
import {painted, terminalColumns} from '../../terminal.ts'

export interface RecheckedRun extends Concluded {
  id: string
  dir: string
  checks: Rechecked[]
  loss?: DataLoss
  coverage?: CrashCoverage
  cluster?: Report['cluster']
  limits?: Limit[]
  /** The run did not reach all of its checks. */
  endedEarly: boolean
}

export default class ReportCheck extends BaseCommand {
  static override summary = 'Recheck a stored run from its history and evidence.'
  static override usage = '[RUN]'
  static override examples = ['chronik report check', 'chronik report check 2026-01-31T12']
  static override strict = false
  static override flags = {
    workload: Flags.string({
      summary: 'A file that default-exports a workload of the run. Its check is run too.',
      helpValue: 'FILE',
      multiple: true,
      multipleNonGreedy: true,
    }),
    ...exitFlags,
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof ReportCheck.flags>): Promise<ExitCode> {
    if (this.words.length > 1)
      throw new UsageError(`Unexpected argument "${this.words[1]}".`, 'chronik report check -h')
    const run = findRun(this.words[0])
    const judged = judgeAgain(run, await Promise.all((flags.workload ?? []).map(loadWorkload)), {
      allowsPartial: flags['allow-partial'],
      isStrict: flags.strict,
    })
    if (this.asJson) this.json(recheckedJson(judged))
    else for (const line of recheckedLines(judged, this.colour)) this.verbatim(line)
    return judged.exitCode
  }
}

/** Evaluates a stored run again. Throws if the run has no evidence. */
export function judgeAgain(
  run: RunEntry,
  own: readonly AnyWorkload[] = [],
  {allowsPartial = false, isStrict = false} = {},
): RecheckedRun {
  const stored = evidenceOf(run.dir)
  if (!run.report || !(stored || needsNoEvidence(run.report)))
    throw new ChronikError(
      'CHRONIK_NO_EVIDENCE',
      EXIT.unknown,
      `${tildePath(run.dir)} has no ${run.report ? 'evidence' : 'report'}: the run was aborted and cannot be rechecked.`,
    )
  const checks = recheck(run.report, stored, own)
  const absent = own.find(({name}) => !checks.some(({was}) => was.check === checkNameOf(name)))
  if (absent) throw new UsageError(`${run.id} has not checked a workload named ${absent.name}.`, 'chronik report ls')
  const verdicts = checks.map(r => r.now ?? r.was)
  const endedEarly = run.report.interrupted || run.report.error !== undefined
  return {
    id: run.id,
    dir: run.dir,
    checks,
    ...concluded(workOfRun(verdicts, run.report), {
      ...circumstancesOf(verdicts, run.report),
      allowsPartial,
      ...(isStrict && {isStrict}),
      interrupted: false,
      error: endedEarly ? {exitCode: EXIT.unknown} : undefined,
    }),
    loss: worstLoss(verdicts),
    coverage: run.report.coverage,
    cluster: run.report.cluster,
    // Today's checks may have limits that the run has not stored.
    limits: distinctLimits([...(run.report.limits ?? []), ...verdicts.flatMap(({limit}) => limit ?? [])]),
    endedEarly,
  }
}

/** The search of a command and `verify restart` store no history, so their verdicts are carried over. */
function needsNoEvidence(report: Report): boolean {
  const verdicts = verdictsOf(report)
  const hasOnlyAssertions = verdicts.length > 0 && verdicts.every(({check}) => check === 'lab-assertion')
  return report.cluster?.command !== undefined || hasOnlyAssertions
}

export function recheckedJson(judged: RecheckedRun) {
  return {
    run: judged.id,
    result: judged.result,
    partial: judged.partial,
    required: judged.required,
    closed: judged.closed,
    open: judged.open,
    loss: judged.loss,
    coverage: judged.coverage,
    limits: judged.limits,
    exitCode: judged.exitCode,
    checks: judged.checks.map(r => ({
      number: r.was.number,
      check: r.was.check,
      was: r.was.result,
      now: r.now?.result ?? null,
      seen: r.now?.seen ?? r.was.seen,
      same: r.same,
      why: r.why ?? null,
    })),
  }
}

/** The checks that did not pass or whose result changed, and the totals. */
export function recheckedLines(run: RecheckedRun, colour: boolean): string[] {
  const {id, dir, checks, endedEarly} = run
  const counts = {...countsOf(checks.map(r => r.now ?? r.was)), notApplicable: 0}
  const differ = checks.filter(r => !r.same).length
  const kept = checks.filter(r => !r.now)
  const taken = kept.length > 0 ? `, ${kept.length} carried over (${oneLine(reasons(kept))})` : ''
  return [
    ...checks
      .filter(r => !r.same || (r.now?.result ?? r.was.result) !== 'pass')
      .flatMap(r => linesOf(r, tildePath(dir), colour)),
    wrapText(
      `${id}: ${checks.length - kept.length} checks re-evaluated${taken}; ${differ} differ${differ === 1 ? 's' : ''}`,
      terminalColumns(),
    ),
    ...lastLines(run, [...resultParts({...run, counts}), endedEarly && 'the run ended early'], terminalColumns()),
  ]
}

function linesOf(r: Rechecked, runPath: string, colour: boolean): string[] {
  const verdict = r.now ?? r.was
  const was = r.same ? '' : `   (it was ${WORD[outcomeOf(r.was)]}: ${oneLine(r.was.seen)})`
  const outcome = outcomeOf(verdict)
  const look = {runPath, columns: terminalColumns(), spell: withInvocation}
  return [
    ...hanging(
      `${painted(WORD[outcome], toneOf(outcome), colour)}  ${r.was.number}  `,
      `${oneLine(verdict.title)}   ${oneLine(verdict.seen || verdict.because)}${was}`,
      look.columns,
    ),
    ...(isViolation(verdict) ? verdict.lines.flatMap(line => detailLines(line, look)) : []),
  ]
}

function reasons(kept: readonly Rechecked[]): string {
  return [...new Set(kept.map(r => r.why ?? ''))].join('; ')
}

function evidenceOf(dir: string): StoredEvidence | undefined {
  try {
    return readEvidence(dir)
  } catch (error) {
    throw new ChronikError(
      'CHRONIK_BAD_EVIDENCE',
      EXIT.unknown,
      `The evidence of this run cannot be read: ${oneLine(messageOf(error))}`,
    )
  }
}
