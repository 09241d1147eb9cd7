// The top of the page: one sentence, the logs that the first failure concerns, and a table.

import {count} from '../../base/plural.ts'
import {openWords} from '../../checks/open-work.ts'
import {crashOf, isFoundBySearch, isViolation, labelledGroups, outcomeOf, restartOf} from '../../checks/verdict.ts'
import type {NumberedVerdict} from '../../lab/results.ts'
import {coverageWords} from '../../search/crash/summary/coverage-words.ts'
import {claimTable} from '../claim-table.ts'
import {claimRows} from '../claims.ts'
import {findingsIn} from '../findings.ts'
import {detailsOf, headlineOf} from '../headline.ts'
import {recordsLine} from '../records-line.ts'
import {type Report, verdictsOf} from '../report.ts'
import {countsLine, hasOpenWork, openWorkList} from '../text.ts'
import {text} from './escape.ts'
import type {PageFacts} from './facts.ts'
import {changeOfFailure} from './log-changes.ts'
import {logFigures} from './log-figure.ts'
import {storyFigures} from './raft-story.ts'
import {figuresOf} from './restarts.ts'

/** Characters. It suffices for the titles of all checks. */
const CLAIMS_MAX = 5_000

/** The rest is in the verdict's own section. */
const LINES_MAX = 3
const ROWS_MAX = 6
const CELL_MAX = 240
/** Of the lines that say where a failure happened, these help to understand it. */
const OVERVIEW_LABELS: readonly string[] = ['log', 'lost', 'later', 'panic']
const OMITTED_LABELS: readonly string[] = ['check', 'see', 'files']

/** The second item is HTML. */
type Row = [label: string, content: string | undefined]

export function overview(report: Report, facts: PageFacts): string {
  const verdicts = verdictsOf(report)
  const first = facts.firstFailure
  const failed = [...verdicts.filter(v => v.result === 'fail'), ...verdicts.filter(v => v.loss)]
  const captured = failed.find(v => facts.captures.some(({check}) => check === v.number))
  const change = captured && changeOfFailure(facts.captures, captured.number)
  const {headline} = facts
  const loss = report.loss?.summary
  const rows: Row[] = [
    ...(headline ? findingRows(headline, verdicts) : []),
    ['data loss', loss && !(headline && facts.isSearchOnly) ? `<strong>${text(loss)}</strong>` : undefined],
    ...(first && !headline ? failureRows(first, verdicts) : []),
    [
      'open',
      openWorkList(report)
        .map(line => text(line))
        .join('<br>'),
    ],
    ['coverage', report.coverage && `<a href="#sites">${text(coverageWords(report.coverage))}</a>`],
    [facts.hasOffsets ? 'records' : 'values', recordsOf(report)],
    ['settings', settingsOf(report)],
    ...claimRows(report).map(([label, claim]): Row => [label, claimOf(label, claim)]),
    ...claimTable(report).map(([title, evidence]): Row => [title, text(evidence)]),
  ]
  const table = rows.map(([label, content]) =>
    content ? `<tr><th scope="row">${text(label)}</th><td>${content}</td></tr>` : '',
  )
  const finding = facts.leadsWithHarm ? headline : !report.interrupted && first
  const logs = change && !(headline && crashOf(headline)) ? logFigures(figuresOf(change)) : ''
  return `<p class="lead">${finding ? leadOf(finding) : summary(report)}</p>
${first?.story?.logs.length ? '' : logs}${first?.story ? storyFigures(first.story) : ''}
<table class="overview"><tbody>${table.join('')}</tbody></table>`
}

function leadOf(finding: NumberedVerdict): string {
  const {number, seen, warning, accepted} = finding
  if (!crashOf(finding)) return harmOf(finding)
  return `${accepted ? 'Accepted: ' : warning ? 'Warning: ' : ''}<a href="#check-${text(number)}">${text(number)}</a> <strong>${text(seen, CELL_MAX)}</strong>`
}

function harmOf(finding: NumberedVerdict): string {
  const {number, title, warning, accepted} = finding
  const seen = isFoundBySearch(finding) ? finding.seen : headlineOf(finding)
  return `${accepted ? 'Accepted: ' : warning ? 'Warning: ' : ''}<strong>${text(seen, CELL_MAX)}</strong><br><a href="#check-${text(number)}">${text(number)} ${text(title)}</a>`
}

function findingRows(finding: NumberedVerdict, verdicts: readonly NumberedVerdict[]): Row[] {
  // The section of a crash's finding follows directly.
  const isShown = (label: string): boolean => restartOf(finding) !== undefined && label !== 'see'
  const rows: Array<[string, string]> = []
  let label = ''
  for (const line of finding.lines) {
    const last = line.label === '' ? rows.at(-1) : undefined
    label = line.label || label
    if (!isShown(label)) continue
    if (last) last[1] += `<br>${text(line.text)}`
    else rows.push([label, text(line.text)])
  }
  const others = verdicts.filter(v => v !== finding && isViolation(v))
  return [...rows, ['also found', others.map(harmOf).join('<br>')]]
}

function failureRows(first: NumberedVerdict, verdicts: readonly NumberedVerdict[]): Row[] {
  const groups = labelledGroups(detailsOf(first)).filter(
    ([{label, context}]) => OVERVIEW_LABELS.includes(label) || !(context || OMITTED_LABELS.includes(label)),
  )
  const rows = groups.slice(0, ROWS_MAX).map(
    (lines): Row => [
      lines[0].label,
      lines
        .slice(0, LINES_MAX)
        .map(line => text(line.text, CELL_MAX))
        .join('<br>'),
    ],
  )
  const others = findingsIn(verdicts).flatMap(([one]) => (one === first ? [] : one))
  return [...rows, ['also found', others.map(harmOf).join('<br>')]]
}

/** What was not tested is always shown in full. */
function claimOf(label: string, claim: string): string {
  const whole = text(claim, CLAIMS_MAX)
  if (label !== 'tested' || claim.length <= CELL_MAX) return whole
  return `<details><summary>the properties that had a verdict</summary>${whole}</details>`
}

/** A setting may be the whole reason for a failure. */
function settingsOf({cluster}: Report): string | undefined {
  const settings = Object.entries(cluster?.settings ?? {}).map(pair => pair.join('='))
  return settings.length > 0 ? `<a href="#settings"><code>${text(settings.join(' '), CELL_MAX)}</code></a>` : undefined
}

function recordsOf({records, steps}: Report): string | undefined {
  if (!records) return undefined
  const counts = text(recordsLine(records, {steps}))
  const examples = records.examples.map(example => `<li>${text(example)}</li>`).join('')
  return examples ? `<details><summary>${counts}</summary><ul>${examples}</ul></details>` : counts
}

export function openWorkSentence({open}: Pick<Report, 'open'>): string {
  return `Nothing failed, but required work is open: ${text(openWords(open))}.`
}

/** The whole run in a sentence or two. */
function summary(report: Report): string {
  const verdicts = verdictsOf(report)
  const judged = count(verdicts.length, 'check')
  if (report.interrupted)
    return `Interrupted${report.interruptedIn === undefined ? ' before the first step' : ` in step ${text(report.interruptedIn)}`}: ${text(judged)} completed (${text(countsLine(report.counts))}). The remaining checks did not run.`
  if (report.error && report.result !== 'pass') return `The run ended early: ${text(report.error.message)}`
  if (hasOpenWork(report)) return openWorkSentence(report)
  if (outcomeOf(report) === 'lost') return 'No check failed: the broker does not promise to survive these faults.'
  if (report.result === 'pass' && report.counts.notApplicable > 0)
    return `${text(report.counts.passed)} of ${text(judged)} passed; the others do not apply.`
  if (report.result === 'pass') return `${text(judged)} ran, and all passed.`
  return `Nothing failed, but ${text(report.counts.unknown || 'no check')} of ${text(judged)} had an unknown result, so the run did not pass.`
}
