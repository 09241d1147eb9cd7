// Matches findings with the entries of a list of accepted findings.

import {
  type AcceptedFinding,
  type AcceptedList,
  CALLER_SEPARATOR,
  type CrashSignature,
  type RestartSignature,
  type Signature,
} from '../base/contracts/accepted-findings.ts'
import type {TestedBug} from '../base/contracts/crash-search.ts'
import type {Limit} from '../base/contracts/limits.ts'
import {sameJson} from '../base/same-json.ts'
import type {Judgement} from './verdict.ts'

const EXACT = ['cause', 'call', 'file', 'fault', 'harm', 'workload'] as const
/** One signature can stand for findings that differ in these. */
export const LISTS = ['requests', 'during', 'callPaths'] as const

const ACCEPTED_EVERYWHERE: Limit = {
  id: 'accepted-everywhere',
  what: 'whether accepted bugs have spread',
  why:
    'An accepted entry names no requests or call paths, so it accepts its bug wherever that occurs. ' +
    'A search with --write-accepted and a new file writes entries that name them.',
}

export function isOfRestart(signature: Signature): signature is RestartSignature {
  return 'differences' in signature
}

/** An entry also covers the same finding with less harm: fewer kinds of anomaly or request, or nothing acknowledged. */
export function covers(entry: Signature, found: Signature): boolean {
  if (isOfRestart(entry))
    return isOfRestart(found) && includesAll(entry.differences, found.differences) && sameJson(entry.case, found.case)
  return !isOfRestart(found) && coversCrash(entry, found)
}

/** Says whether the entry covers one of the findings for which this signature stands. */
export function isMetBy(entry: Signature, found: Signature): boolean {
  if (isOfRestart(entry) || isOfRestart(found)) return covers(entry, found)
  return coversCrash(entry, found, 'some')
}

function coversCrash(entry: CrashSignature, found: CrashSignature, how: 'every' | 'some' = 'every'): boolean {
  const coversList = (field: (typeof LISTS)[number]): boolean => {
    const [listed, seen = []] = [entry[field], found[field]]
    const isSame = field === 'callPaths' ? isSameCallPath : Object.is
    return !listed || seen.length === 0 || seen[how](one => listed.some(other => isSame(one, other)))
  }
  return (
    EXACT.every(field => entry[field] === found[field]) &&
    includesAll(entry.anomalies, found.anomalies) &&
    LISTS.every(coversList) &&
    (!entry.beforeFirstAcknowledgement || found.beforeFirstAcknowledgement === true)
  )
}

/** The outer functions of a call path are not known in every run. */
function isSameCallPath(one: string, other: string): boolean {
  const [a, b] = [one + CALLER_SEPARATOR, other + CALLER_SEPARATOR]
  return a.startsWith(b) || b.startsWith(a)
}

/** Says whether the entry accepts the bug of a regression test. */
export function isOfTest(entry: Signature, bug: TestedBug): boolean {
  return !isOfRestart(entry) && (['cause', 'call', 'file', 'harm'] as const).every(field => entry[field] === bug[field])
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
  if (!list) return {...failure, signature}
  if (!signature) return withLine('note', 'it cannot be accepted, because nothing tells it from other failures')
  if (reason)
    return {
      ...withLine('why', reason),
      result: 'not applicable',
      warning: true,
      accepted: reason,
      loss: undefined,
      limit: isAcceptedOnlyEverywhere(signature, list) ? ACCEPTED_EVERYWHERE : undefined,
    }
  return withLine(
    'note',
    reason === undefined ? whyNotListed(signature, list) : `its entry in ${list.file} needs a reason`,
  )
}

/** Says whether each entry that accepts this finding leaves out a list that the finding has. */
function isAcceptedOnlyEverywhere(found: Signature, {entries}: AcceptedList): boolean {
  if (isOfRestart(found)) return false
  const lacksList = (entry: Signature): boolean =>
    !isOfRestart(entry) && LISTS.some(field => found[field]?.length && !entry[field])
  return entries.filter(entry => entry.reason && covers(entry, found)).every(lacksList)
}

function whyNotListed(found: Signature, {file, entries, ofOtherPrograms}: AcceptedList): string {
  const other = ofOtherPrograms?.find(entry => covers(entry, found))
  if (other) return `${file} accepts this bug only in a search with ${other.program || 'no flags'}`
  if (isOfRestart(found)) return `it is not in ${file}`
  const {during = [], callPaths = [], ...anywhere} = found
  if (!entries.some(entry => covers(entry, anywhere))) return `it is not in ${file}`
  const places = [...during.map(request => `during ${request}`), ...callPaths.map(path => `from ${path}`)]
  return `${file} accepts this bug only in other requests or call paths; here it is ${places.join(', ')}`
}

export function describeEntry(entry: AcceptedFinding): string {
  if (isOfRestart(entry)) return `${entry.differences[0]}, after ${entry.case.steps.map(({call}) => call).join(', ')}`
  const {cause = 'a failure', call, file, fault, harm} = entry
  return `${cause} at ${call === undefined ? 'a clean stop' : `${call} of ${file}`} (${fault}, ${harm})`
}
