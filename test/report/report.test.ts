import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {writeReports} from '../../src/report/json.ts'
import {junitReport} from '../../src/report/junit.ts'
import {markdownReport, markdownSummary} from '../../src/report/markdown.ts'
import type {Report} from '../../src/report/report.ts'
import {interruptedLine, type Look, reportLines} from '../../src/report/tty.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {sample} from './sample-report.ts'

const look: Look = {paint: text => text, runPath: '~/.local/state/chronik/runs/latest'}
const BEFORE_AFTER = '      BEFORE (disk)             AFTER (node), __raft_metadata/0'
const NASTY = '<img src=x onerror=alert(1)>\u001b]8;;evil\u0007 `|&"\' \u202e rtl \u0000 ]]> \ud800'

/** A report whose every text came from somebody who means harm. */
function nasty(): Report {
  const report = sample('fail')
  report.suite = NASTY
  report.proves = NASTY
  report.seed = NASTY
  report.plant = NASTY
  for (const step of report.steps) {
    step.title = NASTY
    step.note = NASTY
    for (const c of step.checks) {
      c.title = NASTY
      c.seen = NASTY
      c.because = NASTY
      c.expected = NASTY
      c.lines = c.lines.map(() => ({label: NASTY, text: NASTY}))
    }
  }
  return report
}

describe('terminal', () => {
  it('a passed run: steps, before and after, the sum', () => {
    expect(reportLines(sample('pass'), look)).toEqual([
      'recovery on a temporary cluster: 3 nodes, embedded, seed 7f3a91 (default is not touched)',
      'PASS  1  follower killed, rejoins      1 check     0.7 s   rejoin 0.3 s',
      'PASS  2  all killed, all restarted     1 check     1.4 s   leader after 0.6 s',
      '      BEFORE (disk)             AFTER (node), __raft_metadata/0',
      'n1    term 3 vote 1 commit 31   term 3 vote 1 commit 31   same',
      'n2    term 3 vote 1 commit 31   term 3 vote 1 commit 31   same',
      'report ~/.local/state/chronik/runs/latest/report.html (chronik report open)',
      'PASS: 2 passed, 0 failed, 0 unknown    3.6 s',
    ])
  })

  it('a failed run: the failing check with disk, node, cause and the command that shows it; then what could not be seen', () => {
    expect(reportLines(sample('fail'), look)).toEqual([
      'recovery on a temporary cluster: 3 nodes, embedded, planted guess-payload-kind, seed 7f3a91 (default is not touched)',
      'PASS  1  follower killed, rejoins      1 check     0.7 s   rejoin 0.3 s',
      'FAIL  2  all killed, all restarted     3 checks    1.4 s   2 failed, 1 unknown',
      BEFORE_AFTER,
      'n1    term 3 vote 1 commit 31   term 3 vote 1 commit 31   same',
      'n2    term 3 vote 1 commit 31   term 1 vote 1 commit 0    DIFFERS',
      'FAIL  2.1  the recovered HardState matches the disk   n2',
      '      disk  term 3 vote 1 commit 31   wal_0_0.log@3496 (63 bytes, crc ok)',
      '      node  term 1 vote 1 commit 0   reported after the restart',
      '      cause the record also reads as Entry type 3 term 1 index 31: recovered as a phantom entry',
      '      see   chronik wal dump ~/.local/state/chronik/runs/latest/nodes/n2/wal --at 3496 --hex',
      'FAIL  2.2  a leader is elected after the restart        none within 5 s',
      'UNKNOWN  2.3  all nodes have the same topics               no answer of n2: this check needs a response from every node',
      'report ~/.local/state/chronik/runs/latest/report.html (chronik report open)',
      'FAIL: 1 passed, 2 failed, 1 unknown    rerun: chronik verify recovery --plant guess-payload-kind --seed 7f3a91',
    ])
  })

  it('each finding is shown once with its count, data loss first; unknowns with one cause take one line', () => {
    const report = sample('fail')
    const [, failed] = report.steps
    const loss = {permitted: false, summary: 'LOST 3 of 9'}
    const lost = (['no-lost-write', 'all-read-back'] as const).map(check => ({
      ...failed.checks[1],
      number: '3.4',
      check,
      title: check,
      loss,
    }))
    report.steps.push({...failed, number: 3, checks: [...failed.checks.map(c => ({...c, seen: 'other'})), ...lost]})
    expect(reportLines(report, look).filter(line => /^\S+ +\d\.\d/.test(line))).toEqual([
      expect.stringMatching(/^FAIL {2}3.4 {2}no-lost-write: LOST 3 of 9/),
      'FAIL  2.1  the recovered HardState matches the disk (2 times)   n2',
      'FAIL  2.2  a leader is elected after the restart (2 times) none within 5 s',
      'UNKNOWN  2.3  and 1 more: this check needs a response from every node',
    ])
  })

  it('failures of one check that need different fixes are shown separately', () => {
    const report = sample('fail')
    const {checks} = report.steps[1]
    checks.push(...['one', 'two', 'two'].map(text => ({...checks[1], lines: [{label: 'fix', text}]})))
    expect(reportLines(report, look).flatMap(line => /^ +fix +(.*)/.exec(line)?.[1] ?? [])).toEqual(['one', 'two'])
  })

  it('on a narrow terminal what was found goes on below in whole words; commands stay on one line', () => {
    const wide = reportLines(sample('fail'), look)
    const narrow = reportLines(sample('fail'), {...look, columns: 60})
    const words = (lines: string[]): string[] => lines.join(' ').split(/ +/)
    expect(words(narrow).sort()).toEqual(words(wide).sort())
    expect(narrow.at(-1)).toMatch(/^FAIL: /)
    const findings = narrow.filter(line => /^(\S+ +\d\.\d| )/.test(line) && !/^ +(see |chronik )/.test(line))
    expect(findings.filter(line => line.length > 60)).toEqual([])
    expect(narrow).toContain(wide.find(line => line.startsWith('      see')))
  })

  it('a short title and its finding do not run together where the columns between them do not fit', () => {
    const report = sample('fail')
    const [verdict] = report.steps.flatMap(step => step.checks).filter(c => c.result === 'fail')
    Object.assign(verdict, {
      check: 'leader-elected',
      title: 'rolling restart',
      seen: 'no leader since the second step',
      lines: [],
    })
    const lines = reportLines(report, {...look, columns: 80})
    const at = lines.findIndex(line => line.endsWith('  rolling restart'))
    expect(lines[at + 1].trim()).toBe('no leader since the second step')
  })

  it('after a crash, the other failures of its step are told with their causes', () => {
    const linesAfter = (check: 'no-unexpected-exit' | 'hard-state-recovered'): string[] => {
      const report = sample('fail')
      const step = report.steps.find(s => s.result === 'fail') as Report['steps'][number]
      const failure = step.checks.find(c => c.result === 'fail') as (typeof step.checks)[number]
      const second = {
        ...failure,
        check: 'entries-recovered' as const,
        lines: [{label: 'cause', text: 'HardStates read as entries'}],
      }
      step.checks = [{...failure, check}, second]
      return reportLines(report, look)
    }
    expect(linesAfter('no-unexpected-exit')).toContain('      cause HardStates read as entries')
    expect(linesAfter('hard-state-recovered')).not.toContain('      cause HardStates read as entries')
  })

  it('an interrupted run says where, and what is left', () => {
    const report: Report = {...sample('pass'), interrupted: true, interruptedIn: 2, exitCode: 130}
    expect(interruptedLine(report, look)).toBe(
      'Interrupted in step 2. Temporary cluster removed, 3 processes stopped. Report (interrupted): ~/.local/state/chronik/runs/latest/report.html',
    )
    expect(interruptedLine({...report, interruptedIn: undefined, stopped: undefined}, look)).toMatch(
      /^Interrupted\. The test process was killed/,
    )
    expect(
      interruptedLine({...report, cluster: {scratch: false, name: 'x', nodes: 3, engine: 'embedded'}}, look),
    ).toMatch(/cluster is still running/)
  })

  it('nothing that came from outside moves the cursor', () => {
    for (const line of reportLines(nasty(), look)) {
      expect(line).not.toMatch(/[\u0000-\u001f\u007f-\u009f\u202a-\u202e\u2066-\u2069]/)
    }
  })
})

describe('Markdown', () => {
  it('a failed run as people read it in a CI job', async () => {
    await expect(markdownReport(sample('fail'))).toMatchFileSnapshot('../fixtures/reports/failed.md')
  })

  it('a summary of several runs', () => {
    const {counts, seed, suite, tookMs} = sample('pass')
    const text = markdownSummary({
      schema: 1,
      chronik: '0.1.0',
      required: 1,
      closed: 1,
      open: [],
      result: 'pass',
      exitCode: 0,
      runs: [{dir: 'runs/1-recovery', suite, seed, result: 'pass', exitCode: 0, counts, tookMs}],
    })
    expect(text).toContain('# 1 runs: PASS')
    expect(text).toContain(
      '| PASS | [runs/1-recovery](runs/1-recovery/report.md) recovery | `7f3a91` | 2 passed, 0 failed, 0 unknown | 3.6 s |',
    )
  })

  it('no text becomes HTML, a table cell or a fence', () => {
    const text = markdownReport(nasty())
    // What stands in code is shown as it is.
    expect(
      text.replace(/^(`{3,})$[\s\S]*?^\1$/gm, '').replace(/(?<![`\\])(`+)(?!`).*?(?<!`)\1(?!`)/g, ''),
    ).not.toContain('<img')
    for (const line of text.split('\n').filter(l => l.startsWith('| PASS') || l.startsWith('| **FAIL')))
      expect(line.replaceAll('\\|', '').split('|').length - 2, line).toSatisfy((n: number) => n === 4 || n === 5)
  })
})

describe('JUnit', () => {
  it('a step is a suite, a check a case; what could not be seen is an error', async () => {
    await expect(junitReport(sample('fail'))).toMatchFileSnapshot('../fixtures/reports/failed.xml')
  })

  it('XML stays well-formed whatever the texts hold', () => {
    const xml = junitReport(nasty())
    expect(xml).not.toMatch(/[\u0000-\u0008\u000b\u000c\u000e-\u001f]/)
    expect(xml).not.toContain('<img')
    expect(Buffer.from(xml, 'utf8').toString('utf8')).toBe(xml)
    const open = [...xml.matchAll(/<([a-z]+)(?:\s[^<>]*)?(?<!\/)>/g)].map(m => m[1]).filter(name => name !== 'xml')
    const shut = [...xml.matchAll(/<\/([a-z]+)>/g)].map(m => m[1])
    expect(open.sort()).toEqual(shut.sort())
    for (const [tag] of xml.matchAll(/<[^?!][^>]*>/g)) expect(tag).toMatch(/^<\/?[a-z]+(\s[a-z]+="[^"<>]*")*\s*\/?>$/)
  })
})

describe('report folder', () => {
  it('holds one report in four forms, and no temporary file', () => {
    const dir = tempDir()
    writeReports(dir, sample('pass'))
    expect(readdirSync(dir).sort()).toEqual(['report.html', 'report.json', 'report.md', 'report.xml'])
    expect(JSON.parse(readFileSync(join(dir, 'report.json'), 'utf8'))).toEqual(sample('pass'))
  })
})
