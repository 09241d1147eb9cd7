// Says what a failure has seen, in words that are the same in every run that meets its bug.
import {distinct} from '../base/lists.ts'
import {loggedMessage} from '../base/log-line.ts'
import {isOfCheck} from './accepted-findings.ts'
import {meaningOf} from './definitions/index.ts'
import {linesWith, type Verdict} from './verdict.ts'

/** A failure of this check explains the other failures of its run. */
export const RULES_CHECK = 'raft-rules'

/** Long lines of a node's output are cut, at a place that depends on their numbers. This is well before it. */
const ERROR_CHARACTERS = 150

/** The broken rule, the errors of the nodes that have exited, or a workload's kinds of anomaly. It may be empty. */
export function kindsOf(verdict: Verdict): string[] {
  const {signature, anomalies = []} = verdict
  if (signature && isOfCheck(signature)) return signature.anomalies ?? []
  return distinct([...errorsOf(verdict), ...panicLocationsOf(verdict), ...anomalies.map(({kind}) => kind)]).sort()
}

/** What each node has printed as it exited, without times, paths and numbers. */
export function errorsOf(verdict: Verdict): string[] {
  const lines = verdict.lines.filter(line => !line.context)
  const label = labelOfErrors(verdict)
  return label ? linesWith(label, lines).map(errorKind) : []
}

/** Undefined: the failure is no exit. */
function labelOfErrors(verdict: Verdict): string | undefined {
  if (verdict.crash) return verdict.crash.harm === 'exit' ? 'log' : undefined
  if (verdict.restart) return verdict.restart.differences.length === 0 ? 'also' : undefined
  return meaningOf(verdict) === 'crash' ? 'error' : undefined
}

/** Many bugs have the same message, such as that of an index out of range. */
function panicLocationsOf(verdict: Verdict): string[] {
  if (meaningOf(verdict) !== 'crash') return []
  return linesWith('panic', verdict.lines).flatMap(([text]) => /([^\s/(]+:\d+)\)$/.exec(text)?.[1] ?? [])
}

function errorKind(lines: readonly string[]): string {
  // A structured line may be cut within the field that has the error, which then lacks its closing quote.
  return lines
    .map(line => loggedMessage(line.replace(/…$/, '"')))
    .join(' ')
    .replace(/(?<![\w.])\/[^\s"':,]+/g, '*')
    .replace(/\b(0x)?[\da-f]*\d[\da-f]*\b|\d+/g, '*')
    .slice(0, ERROR_CHARACTERS)
}
