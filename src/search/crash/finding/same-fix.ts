// Groups the findings that one change to the program would fix. In case of doubt, findings stay separate.
import type {AcceptedList} from '../../../base/contracts/accepted-findings.ts'
import type {SourceFrame} from '../../../base/contracts/source-lines.ts'
import {covers} from '../../../checks/accepted-findings.ts'
import {faultRankOf} from '../diagnosis/milder-faults.ts'
import {harmKindOf} from '../subject.ts'
import {ownFramesOf} from './code.ts'
import {type Finding, shownOf} from './finding.ts'
import {isBeforeFirstAcknowledgement, keyWithoutCallers, signatureOf} from './signature.ts'

/** The first finding has the mildest fault. Only that finding is reported, and its report names the other findings. */
export type SameFix = [Finding, ...Finding[]]

/** What decides whether two findings have the same fix. */
interface Traits {
  remedy: string
  file: string
  harm: string
  /**
   * Where the program made the operation that has caused the failure. The three fields are empty if that is not known.
   */
  stack: string
  line: string
  function: string
  /** Present if the recovery may be at fault: the line at which the recovery handles the file. */
  recoveryLine?: string
}

const traits = new WeakMap<Finding, Traits>()

/**
 * Keeps the order of the findings. Findings that differ in `resultOf` stay separate, so a warning cannot hide a
 * failure.
 */
export function groupedByFix(findings: readonly Finding[], resultOf: (finding: Finding) => unknown): SameFix[] {
  const groups: SameFix[] = []
  const hasSameResult = (a: Finding, b: Finding): boolean => JSON.stringify(resultOf(a)) === JSON.stringify(resultOf(b))
  for (const finding of findings) {
    const group = groups.find(all => hasSameResult(all[0], finding) && all.some(one => haveSameFix(one, finding)))
    if (group) group.push(finding)
    else groups.push([finding])
  }
  return groups.map(mildestFirst)
}

function haveSameFix(one: Finding, other: Finding): boolean {
  if ([one, other].every(({example}) => example?.undecided === 'clean stop'))
    return harmKindOf(one) === harmKindOf(other) && requestNamesOf(one) === requestNamesOf(other)
  const a = traitsOf(shownOf(one))
  const b = traitsOf(shownOf(other))
  if (!a || !b || a.remedy !== b.remedy) return false
  const hasSameStack = a.stack !== '' && a.stack === b.stack
  // One line of the writer can leave files that two different parts of the recovery get wrong.
  if (a.recoveryLine !== undefined) return hasSameStack && a.harm === b.harm && a.recoveryLine === b.recoveryLine
  // The truncation and the writes of one rewrite are on different lines.
  const hasSamePlace = a.remedy === 'replace the file' ? a.function === b.function : a.line === b.line
  return hasSameStack || (a.file === b.file && hasSamePlace)
}

function traitsOf(finding: Finding): Traits | undefined {
  const {culprit, cause} = finding
  if (!culprit || traits.has(finding)) return traits.get(finding)
  const remedy = `${cause?.remedy ?? `unknown ${culprit.pattern}`}${culprit.inHandler?.site ?? ''}`
  const frames = ownFramesOf(finding, 'guilty')
  const textOf = (some: readonly SourceFrame[]): string => (some.length > 0 ? JSON.stringify(some) : '')
  const isOfRecovery = !cause || cause.fault === 'recovery'
  traits.set(finding, {
    remedy,
    file: culprit.file,
    harm: harmKindOf(finding),
    stack: textOf(frames),
    line: textOf(frames.slice(0, 1)),
    function: textOf(frames.slice(0, 1).map(frame => ({...frame, line: undefined}))),
    recoveryLine: isOfRecovery ? textOf(ownFramesOf(finding, 'recovery').slice(0, 1)) : undefined,
  })
  return traits.get(finding)
}

function requestNamesOf(finding: Finding): string {
  const {timeline, atMs} = shownOf(finding).state
  return (timeline.requestsBy?.(atMs) ?? []).map(({request}) => request.split(' ')[0]).join(' ')
}

/** A failure with acknowledged data at stake comes first, even if another failure has a milder fault. */
function mildestFirst(group: SameFix): SameFix {
  const isEarly = (finding: Finding): number => Number(isBeforeFirstAcknowledgement(shownOf(finding).state))
  const rankOf = (finding: Finding): number => faultRankOf(shownOf(finding).state)
  return group.sort((a, b) => isEarly(a) - isEarly(b) || rankOf(a) - rankOf(b))
}

/**
 * Groups the findings of a run that has a list of accepted findings. The list has an entry for each file and harm. So
 * two findings are grouped only if they differ in their callers alone, and if the same entry accepts both, or no entry
 * accepts either.
 */
export function groupedByEntry(
  findings: readonly Finding[],
  {entries}: AcceptedList,
  resultOf: (finding: Finding) => unknown,
): SameFix[] {
  const groups = new Map<unknown, SameFix>()
  for (const finding of findings) {
    const signature = signatureOf(finding)
    const entry = signature && entries.findIndex(one => one.reason !== '' && covers(one, signature))
    const key = signature ? JSON.stringify([keyWithoutCallers(signature), entry, resultOf(finding)]) : finding
    if (!groups.get(key)?.push(finding)) groups.set(key, [finding])
  }
  return [...groups.values()].map(mildestFirst)
}
