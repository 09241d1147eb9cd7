import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {serviceFails} from '../../src/app/checks/failure.ts'
import type {NumberedVerdict} from '../../src/lab/results.ts'
import {writeReports} from '../../src/report/json.ts'
import {junitReport} from '../../src/report/junit.ts'
import {markdownReport} from '../../src/report/markdown.ts'
import type {Report} from '../../src/report/report.ts'
import {withFindings} from '../../src/report/run-findings.ts'
import {interruptedLine, type Look, reportLines} from '../../src/report/tty.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {sample} from './sample-report.ts'

const look: Look = {paint: text => text, runPath: '~/.local/state/chronik/runs/latest'}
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
  /** The numbers of the verdicts that begin a paragraph, after one more step with these verdicts. */
  function shownAfter(more: (earlier: NumberedVerdict[]) => NumberedVerdict[]): string[] {
    const report = sample('fail')
    const [passed, step] = report.steps
    const earlier = step.checks.map(({finding: _, signature: __, ...verdict}) => verdict)
    const checks = more(earlier).map((verdict, at) => ({...verdict, number: `3.${at + 1}`}))
    const steps = withFindings([passed, {...step, checks: earlier}, {...step, number: 3, checks}], report)
    return reportLines({...report, steps}, look).flatMap(line => /^\S+ +(\d\.\d)/.exec(line)?.[1] ?? [])
  }

  it('each finding is shown once, and unknowns with one cause take one line', () => {
    expect(shownAfter(earlier => earlier)).toEqual(['2.1', '2.3'])
  })

  it('failures of a service that need different fixes are shown separately', () => {
    const steps = ['one', 'two', 'two'].map((text, at) => {
      const failure = serviceFails('output-duplicated', 1, {expected: '', seen: '', lines: [{label: 'fix', text}]})
      const [step] = sample('pass').steps
      return {...step, number: at + 1, checks: [{...step.checks[0], ...failure, number: `${at + 1}.1`}]}
    })
    const lines = reportLines({...sample('fail'), steps: withFindings(steps, sample('fail'))}, look)
    expect(lines.flatMap(line => /^ +fix +(.*)/.exec(line)?.[1] ?? [])).toEqual(['one', 'two'])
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
    const [verdict] = report.steps.flatMap(step => step.checks).filter(c => c.result === 'unknown')
    Object.assign(verdict, {
      check: 'leader-elected',
      title: 'rolling restart',
      seen: 'no leader since the second step',
      because: 'why',
      lines: [],
    })
    const lines = reportLines(report, {...look, columns: 80})
    const at = lines.findIndex(line => line.endsWith('  rolling restart'))
    expect(lines[at + 1].trim()).toBe('no leader since the second step: why')
  })

  it('an interrupted run says where, and what is left', () => {
    const report: Report = {...sample('pass'), interrupted: true, interruptedIn: 2, exitCode: 130}
    const hostKilled = {...report, interruptedIn: undefined, stopped: undefined}
    const ownCluster = {...report, cluster: {scratch: false, name: 'x', nodes: 3, engine: 'embedded'}}
    expect([report, hostKilled, ownCluster].map(one => interruptedLine(one, look))).toMatchInlineSnapshot(`
      [
        "Interrupted in step 2. Temporary cluster removed, 3 processes stopped. Report (interrupted): ~/.local/state/chronik/runs/latest/report.html",
        "Interrupted. The test process was killed; its temporary cluster stops automatically (the doctor command lists leftovers). Report (interrupted): ~/.local/state/chronik/runs/latest/report.html",
        "Interrupted in step 2. The cluster is still running; all faults are healed. Report (interrupted): ~/.local/state/chronik/runs/latest/report.html",
      ]
    `)
  })

  it('nothing that came from outside moves the cursor', () => {
    for (const line of reportLines(nasty(), look)) {
      expect(line).not.toMatch(/[\u0000-\u001f\u007f-\u009f\u202a-\u202e\u2066-\u2069]/)
    }
  })
})

describe('Markdown', () => {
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
