import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import type {Claim} from '../../src/base/contracts/claims.ts'
import {untestedClaim} from '../../src/checks/claims/index.ts'
import {waivedClaims} from '../../src/report/claim-table.ts'
import {htmlReport} from '../../src/report/html/page.ts'
import {markdownReport} from '../../src/report/markdown.ts'
import {concludeRun} from '../../src/report/run-work.ts'
import {reportLines} from '../../src/report/tty.ts'
import {sample} from './sample-report.ts'

const tested: Claim = {id: 'kill', result: 'tested', occasions: 12, text: 'twelve writes read back'}
const open = untestedClaim('power-loss', 'no ptrace')
const waived = untestedClaim('power-loss', 'no ptrace', ['power-loss'])

function reportWith(claims: Claim[], request = {}) {
  const report = sample('pass')
  const run = {claims, request: request as never}
  const verdicts = report.steps.flatMap(({checks}) => checks)
  return {...report, ...concludeRun(verdicts, run), claims, limits: waivedClaims(claims)}
}

const linesOf = (claims: Claim[]) => reportLines(reportWith(claims), {paint: text => text, runPath: 'run'})

it('an open claim keeps a run from exiting 0, with any flag for partial runs', () => {
  expect(reportWith([tested]).exitCode).toBe(0)
  expect(reportWith([tested, open])).toMatchObject({result: 'unknown', exitCode: 3, open: [{kind: 'claim'}]})
  expect(reportWith([tested, open], {for: '1m', allowPartial: true}).exitCode).toBe(3)
})

it('an open claim names the flag that waives it, and the last line names a waived one', () => {
  expect(linesOf([tested, open]).join(' ')).toContain('--waive power-loss')
  expect(reportWith([tested, waived]).exitCode).toBe(0)
  expect(linesOf([tested, waived]).at(-1)).toContain('power loss (waived)')
})

it('every format has the evidence', () => {
  const report = reportWith([tested])
  const html = htmlReport(report, join(tmpdir(), 'chronik-no-such-run'))
  for (const text of [linesOf([tested]).join('\n'), markdownReport(report), html]) expect(text).toContain(tested.text)
})
