import {appendFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import type {Verdict} from '../../src/checks/verdict.ts'
import {appendCapture, LOG_CAPTURES_FILE, type LogCapture} from '../../src/lab/evidence/log-captures/file.ts'
import {groupOf, withMarksOf} from '../../src/lab/evidence/log-captures/subject.ts'
import {changeOfFailure, changesOfRestart} from '../../src/report/html/log-changes.ts'
import {htmlReport} from '../../src/report/html/page.ts'
import {verdictsOf} from '../../src/report/report.ts'
import {Book, disk} from '../checks/evidence.ts'
import {logsOf} from '../cluster/replica-logs/sample.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {sample} from './sample-report.ts'

const restart = (...logs: string[]): LogCapture => ({restarts: [1], groups: [logsOf(...logs)]})
const FAILURE = verdictsOf(sample('fail')).find(({result}) => result === 'fail')!

function pageWith(...captures: LogCapture[]): string {
  const dir = tempDir()
  for (const capture of captures) appendCapture(dir, capture)
  appendFileSync(join(dir, LOG_CAPTURES_FILE), '{"groups":[{"gro')
  return htmlReport(sample('fail'), dir)
}

it('a failure is shown beside the restart that lost committed entries, not the last one', () => {
  const end = {check: '4.1', groups: [logsOf('1x6 2x9 3 |')]}
  const captures = [restart('1x4 |'), restart('1x9 |'), restart('1x6 2x9 |'), end]
  const {before} = changeOfFailure(captures, '4.1')!
  expect(before?.capture).toBe(captures[1])
  expect(before?.logs.replicas[0].marks).toMatchObject([{from: 7, to: 9}])
})

it('a restart shows a log that changed before those that only grew', () => {
  const groups = (last: string) => ['1x5', '1x5', last].map((log, i) => ({...logsOf(log), group: `t/${i}`}))
  const captures = [{restarts: [1], groups: groups('1x5')}, {groups: groups('1x4 2')}]
  expect(changesOfRestart(captures, captures[0]).map(({after}) => after?.logs.group)).toEqual(['t/2', 't/0'])
})

it('lost records are marked by offset on Kafka, and by the index in a disk copy on Raft', () => {
  const {operations: history} = new Book().sent('a', 0).sent('b', 1).sent('c', 2).drained({0: 'a'}, 1)
  const verdict: Verdict = {
    ...FAILURE,
    loss: {permitted: false, summary: ''},
    cites: [{kind: 'operation', operation: 2}],
  }
  const group = groupOf(verdict, {history, disks: []})!
  const disks = [disk(1, {records: [{group, value: 'c', offset: 2, index: 7, file: '', at: 0, bytes: 0}]})]
  const marks = (kind: 'raft' | 'kafka') =>
    withMarksOf(verdict, {...logsOf('1'), group, kind}, {history, disks}).replicas[0].marks
  expect(marks('kafka')).toMatchObject([{from: 1, to: 2}])
  expect(marks('raft')).toMatchObject([{from: 7, to: 7}])
})

it('a failing page leads with the marked entries and a table, and keeps names as text', () => {
  const logs = {...logsOf('<b>up 1x6 2 |', '1x7'), group: '<i>x'}
  const [header] = pageWith({check: FAILURE.number, groups: [logs]})
    .split('<body>')[1]
    .split('</header>')
  expect(header).toMatch(/class="\w+ marked" title="7".*<table class="overview"/s)
  expect(header).not.toMatch(/<[bi]>/)
})

it('the page says why it has no logs', () => {
  expect(pageWith({groups: [], whyNot: 'REASON'})).toContain('REASON')
})
