// The required work of `verify all --for`: every suite that applies, whatever the time.
import type {OpenItem, WorkItem} from '../../contracts/work.ts'
import type {Circumstances} from '../../judge/conclusion.ts'
import {count} from '../../judge/words.ts'
import {type Report, type SummaryReport, verdictsOf} from '../../report/report.ts'
import {concluded, workOfRun} from '../../report/run-work.ts'
import {type FinishedRun, summaryOf, workOfFinished} from './summary.ts'

interface Command {
  isStrict?: boolean
  /** By the user. */
  isInterrupted(): boolean
  /** `--fail-fast` has ended it. */
  isEndedByFailure(): boolean
}

export class RequiredSuites<Suite extends {lab: {typed: string}}> {
  /** The runs that have ended or were stopped. */
  readonly runs: FinishedRun[] = []
  readonly #work: Map<Suite, WorkItem[]>
  readonly #command: Command

  constructor(suites: readonly Suite[], command: Command) {
    this.#work = new Map(suites.map(suite => [suite, [openItem(suite.lab.typed)]]))
    this.#command = command
  }

  /** A suite that was stopped stays open, and what it had failed or left unknown counts. */
  ended(suite: Suite, {dir, report}: FinishedRun): void {
    const work = report.interrupted
      ? [...workOfRun(verdictsOf(report), report), {...openItem(suite.lab.typed), detail: progressOf(report)}]
      : workOfFinished(report)
    this.#work.set(suite, work)
    this.runs.push({dir, report: report.interrupted ? {...report, ...concluded(work, this.#circumstances)} : report})
  }

  summary(top: string): SummaryReport {
    const reason = this.#command.isEndedByFailure() ? 'after a failure' : 'out of time'
    const work = [...this.#work.values()].flat()
    const explained = work.map(
      (item): WorkItem => (item.kind === 'suite' && item.result === 'open' ? {...item, reason} : item),
    )
    return summaryOf(top, this.runs, explained, this.#circumstances)
  }

  get #circumstances(): Circumstances {
    return {hasTimeLimit: true, isStrict: this.#command.isStrict, interrupted: this.#command.isInterrupted()}
  }
}

function openItem(name: string): OpenItem {
  return {kind: 'suite', name, result: 'open', reason: 'out of time'}
}

/** `recovery was stopped in step 3 (leader killed), after 52 checks` */
export function progressOf({suite, steps, interruptedIn, counts}: Report): string {
  const step = steps.find(({number}) => number === interruptedIn)
  if (!step) return `${suite} was stopped before its first step`
  const checks = count(counts.passed + counts.failed + counts.unknown, 'check')
  return `${suite} was stopped in step ${step.number} (${step.title}), after ${checks}`
}
