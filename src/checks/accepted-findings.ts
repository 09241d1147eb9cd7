// Matches findings with the entries of a list of accepted findings.

import {
  type AcceptedFinding,
  type AcceptedList,
  CALLER_SEPARATOR,
  type CheckSignature,
  type CrashSignature,
  type RestartSignature,
  type Signature,
} from '../base/contracts/accepted-findings.ts'
import type {TestedBug} from '../base/contracts/crash-search.ts'
import type {Limit} from '../base/contracts/limits.ts'
import {sameJson} from '../base/same-json.ts'
import type {Judgement} from './verdict.ts'

const EXACT = ['call', 'file', 'fault', 'harm', 'workload'] as const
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

export function isOfCheck(signature: Signature): signature is CheckSignature {
  return 'check' in signature
}

export function isOfCrash(signature: Signature): signature is CrashSignature {
  return !isOfRestart(signature) && !isOfCheck(signature)
}

/** The pattern that identifies a bug of the crash search, whether or not it is also the bug's cause. */
export function patternOf({cause, resembles}: Pick<CrashSignature, 'cause' | 'resembles'>): string | undefined {
  return cause ?? resembles
}

/** An entry also covers the same finding with less harm: fewer kinds of anomaly or request, or nothing acknowledged. */
export function covers(entry: Signature, found: Signature): boolean {
  if (isOfRestart(entry))
    return isOfRestart(found) && includesAll(entry.differences, found.differences) && sameJson(entry.case, found.case)
  if (isOfCheck(entry))
    return isOfCheck(found) && hasSameBeginning(entry, found) && includesAll(entry.consequences, found.consequences)
  return isOfCrash(found) && coversCrash(entry, found)
}

function hasSameBeginning(entry: CheckSignature, found: CheckSignature): boolean {
  return (
    entry.check === found.check &&
    entry.suite === found.suite &&
    entry.step === found.step &&
    (entry.seed ?? found.seed) === found.seed &&
    includesAll(entry.callPaths ?? found.callPaths, found.callPaths) &&
    includesAll(entry.anomalies, found.anomalies) &&
    // An exit without an error is not one of the errors that the entry lists.
    (found.anomalies !== undefined || !entry.anomalies?.length)
  )
}

/** Says whether the entry covers one of the findings for which this signature stands. */
export function isMetBy(entry: Signature, found: Signature): boolean {
  if (isOfCheck(entry) && isOfCheck(found)) return hasSameBeginning(entry, found)
  return isOfCrash(entry) && isOfCrash(found) ? coversCrash(entry, found, 'some') : covers(entry, found)
}

function coversCrash(entry: CrashSignature, found: CrashSignature, how: 'every' | 'some' = 'every'): boolean {
  const coversList = (field: (typeof LISTS)[number]): boolean => {
    const [listed, seen = []] = [entry[field], found[field]]
    const isSame = field === 'callPaths' ? isSameCallPath : Object.is
    return !listed || seen.length === 0 || seen[how](one => listed.some(other => isSame(one, other)))
  }
  return (
    patternOf(entry) === patternOf(found) &&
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
  if (!isOfCrash(entry) || patternOf(entry) !== bug.cause) return false
  return (['call', 'file', 'harm'] as const).every(field => entry[field] === bug[field])
}

export function includesAll(all: readonly string[] = [], some: readonly string[] = []): boolean {
  return some.every(one => all.includes(one))
}

/** Undefined: it is not listed. Empty: it is listed without a reason. */
export function reasonFor(signature: Signature | undefined, list: AcceptedList | undefined): string | undefined {
  if (!signature || !list) return undefined
  const reasons = list.entries.flatMap(entry => (covers(entry, signature) ? entry.reason : []))
  return reasons.find(Boolean) ?? reasons.at(0)
}

/** One bug has other consequences in each run, so its entries together accept them. */
function unlistedConsequences(found: CheckSignature, {entries}: AcceptedList): string[] {
  const listed = entries.flatMap(entry =>
    entry.reason && isOfCheck(entry) && hasSameBeginning(entry, found) ? (entry.consequences ?? []) : [],
  )
  return (found.consequences ?? []).filter(one => !listed.includes(one))
}

/**
 * Gives a failure its signature, and accepts it if the list does. `reasonOf` is for a finding that several entries
 * accept together.
 */
export function withAcceptance<T extends Judgement>(
  failure: T,
  signature?: Signature,
  list?: AcceptedList,
  reasonOf = reasonFor,
): T {
  const reason = reasonOf(signature, list)
  const withLine = (label: string, text: string): T => ({
    ...failure,
    signature,
    lines: [...failure.lines, {label, text}],
  })
  if (!list) return {...failure, signature}
  if (!signature)
    return withLine('note', 'it cannot be accepted without a diagnosis, which tells it from other failures')
  if (reason)
    return {
      ...asAccepted(withLine('why', reason), reason),
      limit: isAcceptedOnlyEverywhere(signature, list) ? ACCEPTED_EVERYWHERE : undefined,
    }
  return withLine(
    'note',
    reasonFor(signature, list) === undefined
      ? whyNotListed(signature, list)
      : `its entry in ${list.file} needs a reason`,
  )
}

/** A failure that a list accepts for this reason. Its loss is none of the run. */
export function asAccepted<T extends Judgement>(failure: T, reason: string): T {
  return {...failure, result: 'not applicable', warning: true, accepted: reason, loss: undefined}
}

/** Says whether each entry that accepts this finding leaves out a list that the finding has. */
function isAcceptedOnlyEverywhere(found: Signature, {entries}: AcceptedList): boolean {
  if (!isOfCrash(found)) return false
  const lacksList = (entry: Signature): boolean =>
    isOfCrash(entry) && LISTS.some(field => found[field]?.length && !entry[field])
  return entries.filter(entry => entry.reason && covers(entry, found)).every(lacksList)
}

function whyNotListed(found: Signature, list: AcceptedList): string {
  const {file, entries, ofOtherPrograms} = list
  const other = ofOtherPrograms?.find(entry => covers(entry, found))
  if (other) return `${file} accepts this bug only in a search with ${other.program || 'no flags'}`
  if (isOfCheck(found) && entries.some(entry => isMetBy(entry, found)))
    return `${file} accepts this bug, but not these consequences: ${unlistedConsequences(found, list).join('; ')}`
  if (isOfCheck(found) && entries.some(entry => isOfCheck(entry) && isMetBy(entry, {...found, seed: entry.seed})))
    return `${file} accepts this failure only with another seed, because many bugs can cause it`
  if (!isOfCrash(found)) return `it is not in ${file}`
  const {during = [], callPaths = [], ...anywhere} = found
  if (!entries.some(entry => covers(entry, anywhere))) return `it is not in ${file}`
  const places = [...during.map(request => `during ${request}`), ...callPaths.map(path => `from ${path}`)]
  return `${file} accepts this bug only in other requests or call paths; here it is ${places.join(', ')}`
}

export function describeEntry(entry: AcceptedFinding): string {
  if (isOfRestart(entry)) return `${entry.differences[0]}, after ${entry.case.steps.map(({call}) => call).join(', ')}`
  if (isOfCheck(entry)) return [entry.check, ...(entry.anomalies ?? [])].join(': ')
  const {cause = 'a failure', call, file, fault, harm} = entry
  return `${cause} at ${call === undefined ? 'a clean stop' : `${call} of ${file}`} (${fault}, ${harm})`
}
