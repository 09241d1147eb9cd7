// Finds the accepted findings that have gone.
import type {AcceptedFinding, AcceptedList, AcceptedReport, CrashSignature} from '../contracts/accepted-findings.ts'
import type {CrashCoverage} from '../contracts/crash-search.ts'
import {covers, describeEntry, isOfRestart} from '../judge/accepted-findings.ts'
import type {Judgement} from '../judge/verdict.ts'

/** `coverage`: that of a whole search, which has ended by itself. */
export function acceptedReport(
  {file, scope, entries}: AcceptedList,
  verdicts: readonly Judgement[],
  coverage: CrashCoverage | undefined,
): AcceptedReport {
  const verdictsOn = (entry: AcceptedFinding): Judgement[] =>
    verdicts.filter(({signature}) => signature && covers(entry, signature))
  const unmatched = entries.filter(entry => verdictsOn(entry).every(({result}) => result === 'pass'))
  // The case of an entry for `verify restart` is run again, and has a verdict if it passes.
  const gone = unmatched.filter(entry =>
    isOfRestart(entry) ? verdictsOn(entry).length > 0 : wasTried(entry, coverage),
  )
  return {file, scope, unmatched, gone}
}

/** Of merged shards. `coverage`: that of the search which they have divided. */
export function mergeAccepted(
  all: readonly AcceptedReport[],
  coverage: CrashCoverage | undefined,
): AcceptedReport | undefined {
  if (all.length === 0) return undefined
  const [{file, scope}] = all
  const isUnmatched = (entry: AcceptedFinding): boolean =>
    all.every(
      one =>
        one.scope.engine !== entry.engine || one.unmatched.some(other => covers(entry, other) && covers(other, entry)),
    )
  const distinct = (entries: AcceptedFinding[]): AcceptedFinding[] => [
    ...new Map(entries.map(entry => [JSON.stringify(entry), entry])).values(),
  ]
  const unmatched = distinct(all.flatMap(one => one.unmatched)).filter(isUnmatched)
  const ofSearch = unmatched.filter(entry => !isOfRestart(entry) && wasTried(entry, coverage))
  return {file, scope, unmatched, gone: distinct([...all.flatMap(one => one.gone).filter(isUnmatched), ...ofSearch])}
}

/** A failure may have ended the search at the entry's site, or have hidden its harm. */
function wasTried({call, file, fault}: CrashSignature, coverage: CrashCoverage | undefined): boolean {
  if (
    !coverage?.extent ||
    coverage.shard ||
    !coverage.work?.every(({result}) => result !== 'open' && result !== 'fail')
  )
    return false
  const site = coverage.sites.find(one => one.call === call && one.file === file)
  return site ? site.faults[fault] !== 'not tried' : coverage.skipped === undefined
}

export function goneNotes(accepted: AcceptedReport | undefined): string[] {
  return (accepted?.gone ?? []).map(
    entry =>
      `An accepted finding was not found again: ${describeEntry(entry)}. If it is fixed, remove it from ${accepted?.file}.`,
  )
}
