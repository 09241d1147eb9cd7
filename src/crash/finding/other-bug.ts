// Decides which failures a regression test only warns of.
import type {CrashSelector} from '../../contracts/crash-search.ts'
import type {Culprit} from '../diagnosis/causes.ts'
import type {Diagnosis} from '../diagnosis/diagnose.ts'
import {filesOf, matchesSite, siteOf} from '../trace/sites.ts'
import {faultOf} from '../trace/timeline.ts'
import type {Violation} from '../violation.ts'

/** Causes that one fix removes, if they concern the same file. */
export const SAME_BUG: ReadonlyArray<ReadonlyArray<Culprit['cause']>> = [
  ['created-in-place', 'rewritten-in-place'],
  ['acknowledged-before-write', 'not-synced'],
]

/** `not-synced log: loss`. It is equal for diagnoses of one bug in two versions of a program. */
export function nameOfBug({cause, file}: Culprit, {harm}: Violation): string {
  return `${SAME_BUG.find(causes => causes.includes(cause))?.[0] ?? cause} ${file}: ${harm}`
}

/** True only if a diagnosis has shown another bug, which the original program was seen to have too. */
export function isOtherBug(
  {culprit, violation, state}: Pick<Diagnosis, 'culprit' | 'violation' | 'state'>,
  selector: CrashSelector,
): boolean {
  const {cause, harm, original} = selector.finding ?? {}
  if (!culprit || (cause === undefined && violation.harm === harm)) return false
  const {operation, site} = culprit.step
  const isOnFile = filesOf(operation).includes(selector.file ?? '')
  const isSameCause =
    culprit.cause === cause || SAME_BUG.some(all => all.includes(culprit.cause) && all.some(one => one === cause))
  const isSameDirectory = cause === 'directory-not-synced' && culprit.file === directoryOf(selector.file)
  if (isSameCause && (isOnFile || isSameDirectory)) return false
  const isSameKindOfFault = (faultOf(state) === 'error') === (selector.fault === 'error')
  if (matchesSite(selector, siteOf(operation)) && violation.harm === harm && isSameKindOfFault) return false
  if (original?.bugs) return original.bugs.includes(nameOfBug(culprit, violation))
  // The labs of earlier releases list only the operations of the original, or nothing.
  if (!original) return !isOnFile
  return (original.failing ?? original.sites).includes(site)
}

function directoryOf(file = ''): string {
  return file.includes('/') ? file.slice(0, file.lastIndexOf('/')) : 'data'
}
