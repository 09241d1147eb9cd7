// One bug fails every run that meets it, and often several checks in each. The closing summary lists it once.

import {distinct} from '../base/lists.ts'
import {oneLine} from '../base/one-line.ts'
import {count} from '../base/plural.ts'
import {hanging} from '../base/wrap.ts'
import {meaningOf} from '../checks/definitions/index.ts'
import {runName} from '../lab/request.ts'
import type {NumberedVerdict} from '../lab/results.ts'
import {failuresIn} from './findings.ts'
import {type DistinctFailure, type Report, verdictsOf} from './report.ts'

const SEEN_MAX = 200

export function distinctFailures(reports: readonly Report[]): DistinctFailure[] {
  const byKey = new Map<string, DistinctFailure>()
  for (const report of reports)
    for (const verdict of leadingFailures(report)) {
      const failure = byKey.get(keyOf(verdict)) ?? {
        title: verdict.title,
        seen: verdict.seen,
        runs: [],
        again: verdict.again || report.again,
      }
      byKey.set(keyOf(verdict), failure)
      failure.runs.push(runName(report))
    }
  return [...byKey.values()]
}

/** Each finding of a search is a bug of its own. In a suite, an exit or a loss stands for the other failures. */
function leadingFailures(report: Report): NumberedVerdict[] {
  const failed = failuresIn(verdictsOf(report)).flatMap(([first]) => (first.result === 'fail' ? first : []))
  const findings = failed.filter(isFinding)
  const others = failed.filter(verdict => !isFinding(verdict))
  const causes = [others.find(({loss}) => loss), others.find(one => meaningOf(one) === 'crash')].flatMap(
    one => one ?? [],
  )
  return [...findings, ...(causes.length > 0 ? causes : others)]
}

function isFinding({crash, restart}: NumberedVerdict): boolean {
  return (crash ?? restart) !== undefined
}

/** Exits differ by what the node printed. Numbers, such as those of nodes and terms, do not tell two failures apart. */
function keyOf(verdict: NumberedVerdict): string {
  const {check, lines, loss, seen, title} = verdict
  if (isFinding(verdict)) return title
  if (loss) return 'loss'
  const error = lines.find(({label}) => label === 'error')?.text
  const detail = meaningOf(verdict) === 'crash' ? (error ?? seen) : check === 'lab-assertion' ? seen : ''
  return `${check} ${title} ${detail.replace(/\d+/g, '#')}`
}

/** `in 3 runs: network --brief, recovery --brief, chaos` */
export function runsOfFailure({runs}: DistinctFailure): string {
  return `in ${count(runs.length, 'run')}: ${distinct(runs).join(', ')}`
}

/** Introduces the command that repeats a failure. */
export function repeatWords({repeats}: DistinctFailure): string {
  return repeats
    ? `This regression test failed in ${repeats.failed} of ${count(repeats.total, 'run')}:`
    : 'To repeat it:'
}

/** The terminal's lines for a failure, without its command. */
export function failureLines(failure: DistinctFailure, columns: number | undefined): string[] {
  const seen = failure.seen.length > SEEN_MAX ? `${failure.seen.slice(0, SEEN_MAX)} …` : failure.seen
  return [
    ...hanging('FAIL  ', oneLine(`${failure.title}: ${seen}`), columns),
    ...hanging('      ', runsOfFailure(failure), columns),
  ]
}
