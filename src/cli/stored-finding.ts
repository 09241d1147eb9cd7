// Selects a finding of a stored run by the arguments `[RUN] NUMBER`.
import {UsageError} from '../base/errors.ts'
import {oneLine} from '../base/one-line.ts'
import {isViolation} from '../checks/verdict.ts'
import type {NumberedVerdict} from '../lab/results.ts'
import {type Report, verdictsOf} from '../report/report.ts'
import {reportedRun} from './reported-run.ts'

export interface StoredFinding {
  /** The run folder. */
  dir: string
  report: Report
  verdict: NumberedVerdict
}

const NUMBER = /^\d+\.\d+$/

/** `help`: the command that is suggested if the arguments are wrong. */
export function storedFinding(words: readonly string[], help: string): StoredFinding {
  const number = words.at(-1) ?? ''
  if (!NUMBER.test(number)) throw new UsageError('Specify the number of a finding, such as 2.1, after its run.', help)
  const {id, dir, report} = reportedRun(words.slice(0, -1), help)
  const findings = verdictsOf(report).filter(one => isViolation(one) && one.finding)
  // A consequence stands for the finding to which it belongs.
  const verdict = findings.find(one => one.number === number || one.finding?.consequences.includes(number))
  if (verdict) return {dir, report, verdict}
  const others = findings.length > 0 ? `It has: ${findings.map(one => one.number).join(', ')}.` : 'It has none.'
  throw new UsageError(oneLine(`The run ${id} has no finding ${number}. ${others}`), 'chronik report ls')
}
