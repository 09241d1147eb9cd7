// Groups the findings that have the same cause at the same source line, because one change fixes them all.
import type {AcceptedList} from '../../contracts/accepted-findings.ts'
import {covers} from '../../judge/accepted-findings.ts'
import {guiltyLineOf} from './code.ts'
import type {Finding} from './finding.ts'
import {SAME_BUG} from './other-bug.ts'
import {signatureOf} from './signature.ts'

/** The first is reported, and names the others. */
export type SameLine = [Finding, ...Finding[]]

/** A diagnosis gives `not-atomic` where its trace does not show one of these. */
const INTERRUPTED_UPDATES = ['created-in-place', 'truncated-before-unlink', 'temporary-file-left', 'incomplete-write']

/** Keeps the order. `resultOf`: findings with different results stay apart, so a warning cannot stand for a failure. */
export function groupedByLine(findings: readonly Finding[], resultOf: (finding: Finding) => unknown): SameLine[] {
  const keyOf = (finding: Finding, cause: string | undefined = finding.culprit?.cause): unknown => {
    const line = guiltyLineOf(finding)
    const same = SAME_BUG.find(all => all.some(one => one === cause))
    return line === undefined ? finding : JSON.stringify([line, same ?? cause, resultOf(finding)])
  }
  const keys = new Set(findings.map(finding => keyOf(finding)))
  const groups = new Map<unknown, SameLine>()
  for (const finding of findings) {
    const closer = isGeneral(finding) ? INTERRUPTED_UPDATES.map(cause => keyOf(finding, cause)) : []
    const key = closer.find(one => keys.has(one)) ?? keyOf(finding)
    const group = groups.get(key)
    if (!group) groups.set(key, [finding])
    // A loss stays first, because the run reports what it has lost from the first.
    else if (isGeneral(group[0]) && !isGeneral(finding) && group[0].violation.harm !== 'loss') group.unshift(finding)
    else group.push(finding)
  }
  return [...groups.values()]
}

/**
 * A list of accepted findings has an entry for each file and harm. So with one, findings are grouped only if they differ
 * in their requests alone, and the same entry accepts them, or none does.
 */
export function groupedByEntry(
  findings: readonly Finding[],
  {entries}: AcceptedList,
  resultOf: (finding: Finding) => unknown,
): SameLine[] {
  const groups = new Map<unknown, SameLine>()
  for (const finding of findings) {
    const signature = signatureOf(finding)
    const entry = signature && entries.findIndex(one => one.reason !== '' && covers(one, signature))
    const key = signature ? JSON.stringify([{...signature, requests: undefined}, entry, resultOf(finding)]) : finding
    if (!groups.get(key)?.push(finding)) groups.set(key, [finding])
  }
  return [...groups.values()]
}

function isGeneral({culprit}: Finding): boolean {
  return culprit?.cause === 'not-atomic'
}
