// Finds the accepted findings that have gone. Each fails its run, or else its entry would excuse the bug's return.

import {createHash} from 'node:crypto'
import type {
  AcceptedFinding,
  AcceptedList,
  AcceptedReport,
  CrashSignature,
} from '../base/contracts/accepted-findings.ts'
import type {CrashCoverage} from '../base/contracts/crash-search.ts'
import {oneLine} from '../base/one-line.ts'
import {shellWord} from '../base/shell-word.ts'
import {describeEntry, isMetBy, isOfCrash, isOfRestart, isOfTest} from '../checks/accepted-findings.ts'
import {described} from '../checks/anomalies/index.ts'
import {fail, type Judgement} from '../checks/verdict.ts'

export const GONE_TITLE = 'an accepted finding was not found again'

/** A run that has ended by itself, and in which nothing has failed. */
export interface CompleteRun {
  coverage?: CrashCoverage
}

/** The list has only the entries of the run's program. `complete` is absent for any other run. */
export function acceptedReport(
  {file, scope, entries}: AcceptedList,
  verdicts: readonly Judgement[],
  complete: CompleteRun | undefined,
): AcceptedReport {
  const verdictsOn = (entry: AcceptedFinding): Judgement[] =>
    verdicts.filter(({signature}) => signature && isMetBy(entry, signature))
  const unmatched = entries.filter(entry => verdictsOn(entry).every(({result}) => result === 'pass'))
  // The case of an entry for `verify restart` is run again, and has a verdict if it passes. Random faults may miss
  // a bug in any run, so their entries never expire.
  const gone = unmatched.filter(
    entry =>
      complete &&
      expires(entry) &&
      (isOfCrash(entry)
        ? wasTried(entry, complete.coverage, scope)
        : isOfRestart(entry) && verdictsOn(entry).length > 0),
  )
  return {file, scope, unmatched, gone}
}

/** Of merged shards. `complete` has the coverage of the search which they have divided. */
export function mergeAccepted(
  all: readonly AcceptedReport[],
  complete: CompleteRun | undefined,
): AcceptedReport | undefined {
  if (all.length === 0) return undefined
  const [{file, scope}] = all
  const isUnmatched = (entry: AcceptedFinding): boolean =>
    all.every(
      one => one.scope.engine !== entry.engine || one.unmatched.some(other => idOfEntry(other) === idOfEntry(entry)),
    )
  const distinct = (entries: AcceptedFinding[]): AcceptedFinding[] => [
    ...new Map(entries.map(entry => [idOfEntry(entry), entry])).values(),
  ]
  const unmatched = distinct(all.flatMap(one => one.unmatched)).filter(isUnmatched)
  const ofSearch = unmatched.filter(
    entry => complete && expires(entry) && isOfCrash(entry) && wasTried(entry, complete.coverage, scope),
  )
  return {file, scope, unmatched, gone: distinct([...all.flatMap(one => one.gone).filter(isUnmatched), ...ofSearch])}
}

function expires({reason, intermittent}: AcceptedFinding): boolean {
  return reason !== '' && !intermittent
}

function wasTried(
  entry: AcceptedFinding<CrashSignature>,
  coverage: CrashCoverage | undefined,
  scope: AcceptedList['scope'],
): boolean {
  if (!coverage || coverage.shard || !coverage.work.every(({result}) => result !== 'open' && result !== 'fail'))
    return false
  if (entry.fileSystem !== scope.fileSystem) return false
  if (coverage.regression) return isOfTest(entry, coverage.regression)
  if (!coverage.extent) return false
  const {call, file, fault, program} = entry
  const site = coverage.sites.find(one => one.call === call && one.file === file)
  if (site) return site.faults[fault] !== 'not tried'
  // An entry without a program may be of another one, or of a site that only optional work reaches.
  return program !== undefined || (coverage.skipped === undefined && coverage.sites.some(one => one.file === file))
}

/** The failure for an entry that has gone. */
export function judgeGone(entry: AcceptedFinding, file: string): Judgement {
  const lines = [
    {label: 'entry', text: describeEntry(entry)},
    {label: 'cause', text: `${file} would still excuse this bug if it returned`},
    {label: 'note', text: 'if the bug shows only in some runs, add "intermittent": true to its entry instead'},
    {label: 'fix', text: 'if the bug is fixed, remove its entry:'},
    {label: 'see', text: removalCommand(entry, file)},
  ]
  const anomalies = [
    described('entry-expired', 'wrong result', `it is still in ${file}`, {facts: {id: idOfEntry(entry)}}),
  ]
  return fail({expected: 'each entry of the list is found', anomalies, lines})
}

/** For merged shards, which have no verdicts of their own. */
export function goneLines(accepted: AcceptedReport | undefined): Array<{line: string; command: string}> {
  if (!accepted) return []
  return accepted.gone.map(entry => ({
    line: oneLine(`FAIL  ${GONE_TITLE}: ${describeEntry(entry)}. If it is fixed, remove its entry:`),
    command: removalCommand(entry, accepted.file),
  }))
}

/** Names an entry on the command line. It does not depend on the entry's place in its file, or on its reason. */
export function idOfEntry({reason: _reason, title: _title, ...entry}: AcceptedFinding): string {
  const fields = Object.entries(entry).filter(([, value]) => value !== undefined)
  const text = JSON.stringify(fields.sort(([a], [b]) => a.localeCompare(b, 'en')))
  return createHash('sha1').update(text).digest('hex').slice(0, 8)
}

function removalCommand(entry: AcceptedFinding, file: string): string {
  return oneLine(`chronik finding remove ${idOfEntry(entry)} --accepted ${shellWord(file)}`)
}
