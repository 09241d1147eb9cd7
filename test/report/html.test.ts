import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {clockWords} from '../../src/report/clock-words.ts'
import {jsonScript, text} from '../../src/report/html/escape.ts'
import {htmlReport, htmlSummary} from '../../src/report/html/page.ts'
import {writeReports} from '../../src/report/json.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {HOSTILE, hostileRun} from './hostile-run.ts'
import {sample} from './sample-report.ts'

let dir: string
beforeEach(() => {
  dir = tempDir()
})

describe('report.html', () => {
  it('hostile names stay text, whatever they stand for', () => {
    const report = hostileRun(dir)
    writeReports(dir, report)
    const page = readFileSync(join(dir, 'report.html'), 'utf8')
    expect(/<img|<svg on/i.test(page)).toBe(false)
    // Its own two scripts and nothing more.
    expect(page.match(/<script/g)).toHaveLength(2)
    expect(page.match(/<\/script/g)).toHaveLength(2)
    expect(/[\u202e\u0000\u001b]/.test(page)).toBe(false)
    expect(page.includes('root:')).toBe(false)
    // A megabyte in every cell makes no page of a hundred.
    expect(page.length).toBeLessThan(1_000_000)
  })

  it('a policy that lets nothing in but its own script and style, by their hash', () => {
    const page = htmlReport(sample('pass'), dir)
    const policy = /http-equiv="Content-Security-Policy" content="([^"]+)"/.exec(page)?.[1] ?? ''
    expect(policy).toMatch(/^default-src 'none'; style-src 'sha256-[\w+/=]{44}'; script-src 'sha256-[\w+/=]{44}'; /)
    expect(policy).not.toMatch(/unsafe|https?:|\*/)
    expect(page.replace(/<script.*<\/script>/gs, '')).not.toMatch(/<link|<iframe|<object|@import|url\(|src=|style="/)
    // The name of SVG's namespace is no address that is fetched.
    expect([...new Set(page.match(/https?:\/\/[\w.]+/g))]).toEqual(['http://www.w3.org'])
  })

  it('a summary links to the page of each run', () => {
    const {suite, seed, result, exitCode, counts, tookMs} = sample('fail')
    const page = htmlSummary({
      schema: 1,
      chronik: '0',
      required: 1,
      closed: 1,
      open: [],
      result,
      exitCode,
      runs: [{dir: 'runs/1-recovery', suite, seed, result, exitCode, counts, tookMs}],
    })
    expect(page).toContain('href="runs/1-recovery/report.html"')
    expect(page).not.toContain('<script')
  })

  it('text and data cannot leave where they stand', () => {
    expect(text(`<&>"'\`=`)).not.toMatch(/[<>"'`=]/)
    const value = {a: HOSTILE[1], b: '\u2028'}
    expect(jsonScript(value)).not.toMatch(/[<>\u2028]/)
    expect(JSON.parse(jsonScript(value))).toEqual(value)
  })
})

it('shows how often a check could have failed, if it has counted that', () => {
  const report = sample('pass')
  const pageWith = (occasions?: number): string => {
    report.steps[0].checks[0].occasions = occasions
    return htmlReport(report, dir)
  }
  expect(pageWith(917)).toMatch(/<small>\(917 /)
  expect(pageWith(0)).not.toBe(pageWith(undefined))
})

it("gives the whole time on the cluster's clock", () => {
  const report = {...sample('pass'), skippedMs: 30_000}
  expect(htmlReport(report, dir)).toContain(text(clockWords(report)[0]))
})
