// Each kind of run, in every form in which chronik shows it.
import {expect, it} from 'vitest'
import {judgeAgain, recheckedLines} from '../../src/cli/commands/report/check.ts'
import {htmlReport, htmlSummary} from '../../src/report/html/page.ts'
import {junitReport, junitSummary} from '../../src/report/junit.ts'
import {markdownReport, markdownSummary} from '../../src/report/markdown.ts'
import type {Report} from '../../src/report/report.ts'
import {reportLines} from '../../src/report/tty.ts'
import {summaryOf, totalsLine, workOfFinished} from '../../src/run/batch/summary.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {storedRun} from '../judging/stored-runs.ts'
import {sample} from '../report/sample-report.ts'
import {partialSearch, RECOVERED, searchReport, WARNING} from '../report/sample-search.ts'
import {expectText} from './snapshot.ts'

const COLUMNS = 80

/** What a reader sees of a page, with one line for each block. */
function wordsOf(html: string): string {
  return html
    .replace(/<(script|style|svg)\b.*?<\/\1>/gs, '')
    .replace(/<\/(p|h\d|tr|li|dd|div|summary|pre|title|figcaption)>/g, '\n')
    .replace(/<[^>]+>/g, ' ')
    .replace(/&#(\d+);/g, (_, code) => String.fromCodePoint(Number(code)))
    .replace(/ +/g, ' ')
    .replace(/\s*\n\s*/g, '\n')
    .trim()
}

function formsOf(report: Report, dir: string): Record<string, string> {
  return {
    terminal: reportLines(report, {paint: text => text, runPath: 'RUN', columns: COLUMNS}).join('\n'),
    'report.md': markdownReport(report),
    'report.xml': junitReport(report),
    'report.html': wordsOf(htmlReport(report, dir)).replaceAll(dir, 'RUN'),
  }
}

it.for([
  ['pass', 'controls/recovery-kill-all'],
  ['failed-suite', 'plants/R04'],
  ['rapid-faults', 'raft/match-own-last-index'],
  ['permitted-loss', 'findings/nats-late-fsync'],
  ['durability', 'findings/kafka-last-replica'],
  ['crash-of-a-cluster', 'findings/etcd-empty-wal'],
  ['crash-of-a-command', 'findings/git-no-fsync'],
  ['restart', 'findings/nats-sealed-markers'],
])('the reports of a real run: %s', async ([kind, name]) => {
  const {report, dir} = storedRun(name)
  await expectText(`report-of-${kind}`, formsOf(report, dir))
})

it.for<[string, Report]>([
  ['unknown-checks', sample('fail')],
  ['interruption', {...sample('pass'), interrupted: true, interruptedIn: 2, result: 'unknown', exitCode: 130}],
  ['partial-search', searchReport([partialSearch()], {flags: {for: '1m'}})],
  ['warning', searchReport([RECOVERED, WARNING])],
  ['accepted-finding', searchReport([RECOVERED, {...WARNING, accepted: 'It is reported upstream.'}])],
])('the reports of %s', ([kind, report]) => expectText(`report-of-${kind}`, formsOf(report, tempDir())))

it('the summary of several runs', async () => {
  const runs = (['pass', 'fail'] as const).map(result => ({dir: `top/runs/${result}`, report: sample(result)}))
  const work = runs.flatMap(({report}) => workOfFinished(report))
  const summary = summaryOf('top', runs, work)
  await expectText('summary', {
    terminal: totalsLine(summary, 0, COLUMNS),
    'report.md': markdownSummary(summary),
    'report.xml': junitSummary(summary),
    'report.html': wordsOf(htmlSummary(summary)),
  })
})

// Unlike a report, which has the words that were stored, this has those of today's checks.
it.for([
  ['suite', 'plants/R04'],
  ['rapid-faults', 'raft/match-own-last-index'],
])('report check of %s', async ([kind, name]) => {
  const judged = judgeAgain(storedRun(name))
  expect(judged.exitCode).toBe(1)
  await expectText(`recheck-of-${kind}`, {terminal: recheckedLines({...judged, dir: 'RUN'}, false).join('\n')})
})
