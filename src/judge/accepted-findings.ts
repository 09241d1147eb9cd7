// Matches findings with the entries of a list of accepted findings.
import {sameJson} from '../base/same-json.ts'
import type {
  AcceptedFinding,
  AcceptedList,
  CrashSignature,
  RestartSignature,
  Signature,
} from '../contracts/accepted-findings.ts'
import type {Judgement} from './verdict.ts'

const EXACT = ['cause', 'call', 'file', 'fault', 'harm', 'workload'] as const

export function isOfRestart(signature: Signature): signature is RestartSignature {
  return 'differences' in signature
}

/** An entry also covers the same finding with less harm: fewer kinds of anomaly or request, or nothing acknowledged. */
export function covers(entry: Signature, found: Signature): boolean {
  if (isOfRestart(entry))
    return isOfRestart(found) && includesAll(entry.differences, found.differences) && sameJson(entry.case, found.case)
  return !isOfRestart(found) && coversCrash(entry, found)
}

function coversCrash(entry: CrashSignature, found: CrashSignature): boolean {
  return (
    EXACT.every(field => entry[field] === found[field]) &&
    includesAll(entry.anomalies, found.anomalies) &&
    (entry.requests === undefined || includesAll(entry.requests, found.requests)) &&
    (!entry.beforeFirstAcknowledgement || found.beforeFirstAcknowledgement === true)
  )
}

export function includesAll(all: readonly string[] = [], some: readonly string[] = []): boolean {
  return some.every(one => all.includes(one))
}

/** Undefined: it is not listed. Empty: it is listed without a reason. */
export function reasonFor(signature: Signature | undefined, list: AcceptedList | undefined): string | undefined {
  const reasons = list?.entries.flatMap(entry => (signature && covers(entry, signature) ? entry.reason : []))
  return reasons?.find(Boolean) ?? reasons?.at(0)
}

/** Gives a failure its signature, and accepts it if the list does. */
export function withAcceptance(failure: Judgement, signature?: Signature, list?: AcceptedList): Judgement {
  const reason = reasonFor(signature, list)
  const withLine = (label: string, text: string): Judgement => ({
    ...failure,
    signature,
    lines: [...failure.lines, {label, text}],
  })
  if (reason)
    return {...withLine('why', reason), result: 'not applicable', warning: true, accepted: reason, loss: undefined}
  if (!list) return {...failure, signature}
  if (!signature) return withLine('note', 'it cannot be accepted, because nothing tells it from other failures')
  return withLine(
    'note',
    reason === undefined ? `it is not in ${list.file}` : `its entry in ${list.file} needs a reason`,
  )
}

export function describeEntry(entry: AcceptedFinding): string {
  if (isOfRestart(entry)) return `${entry.differences[0]}, after ${entry.case.steps.map(({call}) => call).join(', ')}`
  const {cause = 'a failure', call, file, fault, harm} = entry
  return `${cause} at ${call === undefined ? 'a clean stop' : `${call} of ${file}`} (${fault}, ${harm})`
}
