// The required work of `verify all --for`, whatever the time: the crash search, the brief form of each suite that
// has one, and a share for `explore`. Every other run is optional.

import type {OpenItem, WorkItem} from '../../base/contracts/work.ts'
import {count} from '../../base/plural.ts'
import {type Circumstances, isAcceptedWithTimeLimit} from '../../checks/conclusion.ts'
import type {Verdict} from '../../checks/verdict.ts'
import {runName} from '../../lab/request.ts'
import {type Report, type SummaryReport, verdictsOf} from '../../report/report.ts'
import {concluded, workOfRun} from '../../report/run-work.ts'
import {type FinishedRun, summaryOf, workOfFinished} from './summary.ts'

interface Command {
  allowsPartial?: boolean
  isStrict?: boolean
  /** By the user. */
  isInterrupted(): boolean
  /** `--fail-fast` has ended it. */
  isEndedByFailure(): boolean
}

interface Planned {
  lab: {typed: string}
  options?: {brief?: boolean}
}

export class RequiredSuites<Suite extends Planned> {
  /** The runs that have ended or were stopped. */
  readonly runs: FinishedRun[] = []
  readonly #work: Map<Suite, WorkItem[]>
  /** What optional runs have failed, or have left without a verdict. */
  readonly #ofOptional: WorkItem[] = []
  readonly #command: Command

  constructor(required: readonly Suite[], command: Command) {
    this.#work = new Map(required.map(suite => [suite, [openItem(suite)]]))
    this.#command = command
  }

  /** A required suite that was stopped stays open. What any suite has failed or left unknown counts. */
  ended(suite: Suite, {dir, report}: FinishedRun): void {
    const isOptional = !this.#work.has(suite)
    const work = workOf(suite, report)
    if (!isOptional) this.#work.set(suite, work)
    else this.#ofOptional.push(...work.filter(counts))
    const circumstances = {...this.#circumstances, ...(isOptional && {allowsPartial: true})}
    const stored = report.interrupted ? {...report, ...concluded(work, circumstances)} : report
    this.runs.push({dir, report: stored, isOptional})
  }

  /**
   * Another run has shown that a required suite does not apply to the program. If the suite has run meanwhile, that
   * holds only where it has found nothing but the same reason.
   */
  ruleOut(suite: Suite, why: string): void {
    const name = nameOf(suite)
    const run = this.runs.find(({report}) => runName(report) === name)
    const verdicts = run ? verdictsOf(run.report) : []
    const isSameReason = ({result, seen}: Verdict): boolean => result === 'unknown' && seen.includes(why)
    if (!this.#work.has(suite) || run?.report.error || !verdicts.every(isSameReason)) return
    this.#work.set(suite, [{kind: 'suite', name, result: 'not applicable', detail: why}])
    if (run) run.report = {...run.report, result: 'not applicable', open: []}
  }

  /** Has all the work of this required suite a verdict? */
  isDone(suite: Suite): boolean {
    return this.#work.get(suite)?.every(item => item.result !== 'open') ?? false
  }

  /** `explored`: the work of `explore`, whose runs are not among these. */
  summary(top: string, explored: readonly WorkItem[] = []): SummaryReport {
    const isEndedByFailure = this.#command.isEndedByFailure()
    const explained = [...this.#work.values(), explored]
      .flat()
      .map(
        (item): WorkItem =>
          isEndedByFailure && (item.kind === 'suite' || item.kind === 'fault') && item.result === 'open'
            ? {...item, reason: 'after a failure'}
            : item,
      )
    return summaryOf(top, this.runs, [...explained, ...this.#ofOptional], this.#circumstances)
  }

  get #circumstances(): Circumstances {
    const {allowsPartial, isStrict} = this.#command
    return {hasTimeLimit: true, allowsPartial, isStrict, interrupted: this.#command.isInterrupted()}
  }
}

function workOf(suite: Planned, report: Report): WorkItem[] {
  const own = (): WorkItem[] => workOfRun(verdictsOf(report), report)
  if (report.interrupted) return [...own(), {...openItem(suite), detail: progressOf(report)}]
  // Without a passed check it is not partial by itself, but the other runs may have some.
  return report.leftOpen && !report.error ? own() : workOfFinished(report)
}

function counts(item: WorkItem): boolean {
  return item.result === 'fail' || (item.result === 'open' && !isAcceptedWithTimeLimit(item))
}

function nameOf({lab, options}: Planned): string {
  return runName({suite: lab.typed, request: options})
}

function openItem(suite: Planned): OpenItem {
  return {kind: 'suite', name: nameOf(suite), result: 'open', reason: 'out of time'}
}

/** Its time has ended, or it was stopped, before its last step. */
export function isCutShort({interrupted, leftOpen = []}: Report): boolean {
  return interrupted || leftOpen.some(({reason}) => reason === 'out of time')
}

/** `stopped in step 3 (leader killed), after 52 checks` */
export function progressOf({steps, interrupted, interruptedIn, counts, leftOpen = [], load}: Report): string {
  const checks = count(counts.passed + counts.failed + counts.unknown, 'check')
  if (!interrupted) {
    const read = load && load.readBack > 0 ? `, and ${count(load.readBack, 'write')} read back` : ''
    return `${leftOpen.findLast(({reason}) => reason === 'out of time')?.detail}; ${checks}${read}`
  }
  const step = steps.find(({number}) => number === interruptedIn)
  return step ? `stopped in step ${step.number} (${step.title}), after ${checks}` : 'stopped before its first step'
}
