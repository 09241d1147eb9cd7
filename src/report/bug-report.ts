// The bug report of a finding on a cluster. It has only what the run has observed.

import type {BugReport, Paragraph} from '../base/finding/bug-report.ts'
import {count} from '../base/plural.ts'
import {labelledGroups} from '../checks/verdict.ts'
import type {NumberedVerdict} from '../lab/results.ts'
import {detailsOf, headlineOf} from './headline.ts'
import {killCaption, killLines} from './kill-traces.ts'
import {labelledLines} from './markdown.ts'
import {recordsLine} from './records-line.ts'
import {type Report, verdictsOf} from './report.ts'

/** These lines of a verdict are about chronik's own files, which the reader does not have. */
const LOCAL_LABELS: readonly string[] = ['see', 'lab', 'files', 'note', 'why']

interface Reproduction extends Pick<BugReport, 'reproduce'> {
  /** Those of the test, beside the cluster's. */
  settings?: object
}

/** `cause`: the failure with which the finding begins. */
export function bugReportOf(report: Report, cause: NumberedVerdict, {reproduce, settings}: Reproduction): BugReport {
  const {cluster, records} = report
  const controllers = cluster?.controllers ? `, including ${count(cluster.controllers, 'separate controller')}` : ''
  const others = verdictsOf(report).filter(({number}) => cause.finding?.consequences.includes(number))
  const kills = [cause, ...others].find(verdict => verdict.kills)?.kills ?? []
  return {
    title: headlineOf(cause),
    program: [
      [cluster?.engine, cluster?.release].filter(Boolean).join(' '),
      `${count(cluster?.nodes ?? 0, 'node')} on one machine with ${count(report.machine.cpus, 'CPU')}${controllers}`,
      ...(cluster?.warnings ?? []).map(warning => `Unsafe setting: ${warning}`),
    ],
    happens: [
      ...failureParagraphs(cause),
      others.length > 0 && 'These checks have failed in the same run, probably as a consequence.',
      others.length > 0 && {list: [...new Set(others.map(headlineOf))]},
      records && `${recordsLine(records, report)}.`,
      // The steps of a run are not numbered like those of a finding.
      ...kills.map(({step: _, ...kill}) => ({caption: `${killCaption(kill)}:`, block: killLines(kill)})),
    ],
    reproduce,
    settings: [
      ...Object.entries({...settings, ...cluster?.settings}).map(pair => pair.join('=')),
      ...(cluster?.derived ?? []),
    ],
  }
}

function failureParagraphs(verdict: NumberedVerdict): Paragraph[] {
  const {expected, seen, because} = verdict
  const groups = labelledGroups(detailsOf(verdict)).filter(([{label}]) => !LOCAL_LABELS.includes(label))
  const shown = groups.flat().filter(({text}) => !text.includes('RUN/'))
  const facts = [`Expected: ${expected}`, `Seen: ${seen}`, !seen.includes(because) && `Because: ${because}`]
  return [{list: facts}, {block: labelledLines(shown)}]
}
