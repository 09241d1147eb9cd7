import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import type {AcceptedFinding, Signature} from '../../src/base/contracts/accepted-findings.ts'
import {fail, type Judgement, pass, worstOfStep} from '../../src/checks/verdict.ts'
import type {StepReport} from '../../src/lab/results.ts'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {reportLines} from '../../src/report/tty.ts'
import {acceptedList, acceptFinding} from '../../src/run/accepted-file.ts'
import {endOfStep, withFindingFolder} from '../../src/run/fault-finding.ts'
import {HostEvents} from '../../src/run/host-events.ts'
import type {ResolvedRun} from '../../src/run/resolved-run.ts'
import {assemble} from '../../src/run/run.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {reportSchema} from './report-schema.ts'

type Checked = Judgement & {check: string}

const failed = (check: string, more: Partial<Judgement> = {}): Checked => ({
  ...fail({expected: `${check} holds`, seen: `${check} is broken`}),
  check,
  ...more,
})
const rule = (name: string): Checked =>
  failed('raft-rules', {
    lines: [{label: 'story', text: 'n2 removes 187'}],
    signature: {check: 'raft-rules', anomalies: [name]},
  })
const exit = (error: string, at = 'raft.go:7'): Checked =>
  failed('no-unexpected-exit', {
    lines: [
      {label: 'error', text: error},
      {label: 'panic', text: `n1: ${error} (/src/${at})`, context: true},
    ],
  })
const loss = {permitted: false, summary: 'LOST 3 of 9'}
const LOST = failed('no-lost-write', {loss})
const PASSED: Checked = {...pass({expected: '', seen: ''}), check: 'writes-resume'}

/** The second step has the rapid faults. */
function stepsOf(...all: Checked[][]): StepReport[] {
  return all.map((checks, at) => ({
    number: at + 1,
    title: 'step',
    result: worstOfStep(checks),
    tookMs: 0,
    note: '',
    hasRapidFaults: at === 1 || undefined,
    checks: checks.map((one, nth) => ({...one, title: one.check, again: '', number: `${at + 1}.${nth + 1}`})),
  }))
}

function runOf(signatures?: Array<Signature | undefined>, seed = 'a1'): ResolvedRun {
  const entries = signatures?.map(one => ({...one, reason: 'known'}) as AcceptedFinding)
  return {
    request: {suite: 'raft', seed, set: ['unit=1ms']},
    lab: {name: 'raft', path: '', typed: 'raft'},
    who: {name: 'test', pid: 1},
    accepted: entries && {file: 'list.json', scope: {}, entries},
  }
}

function reportOf(rapid: Checked[], finalRead: Checked[] = [], run = runOf(), before = [PASSED]): Report {
  const events = new HostEvents()
  for (const step of stepsOf(before, rapid, [PASSED, ...finalRead])) events.take({say: 'stepDone', step})
  const lost = finalRead.includes(LOST) ? loss : undefined
  events.take({say: 'end', times: {}, table: [], interrupted: false, stopped: 0, loss: lost})
  return assemble(run, events, {dir: 'run', startedWallMs: 0, tookMs: 1, interrupted: false})
}

const findingsOf = (report: Report) => verdictsOf(report).filter(({faults}) => faults)
const signatureOf = (...run: Parameters<typeof reportOf>) => findingsOf(reportOf(...run))[0].signature

describe('the failures of rapid faults', () => {
  it('are one finding, which begins with the broken rule', () => {
    const report = reportOf([exit('panic: a'), rule('truncation')], [LOST])
    expect(findingsOf(report)).toMatchObject([{number: '2.2', faults: {consequences: ['2.1', '3.2']}}])
    expect(reportSchema.safeParse(JSON.parse(JSON.stringify(report))).error).toBeUndefined()
    const lines = reportLines(report, {paint: text => text, runPath: 'run'})
    expect(lines.flatMap(line => /^FAIL +(\d\.\d)/.exec(line)?.[1] ?? [])).toEqual(['2.2'])
  })

  it('begin with a timeout only if nothing else has failed, also in the final read', () => {
    expect(findingsOf(reportOf([failed('writes-resume')], [LOST]))).toMatchObject([{check: 'no-lost-write'}])
  })

  it('are no finding on a cluster that has failed before', () => {
    expect(findingsOf(reportOf([rule('vote')], [], runOf(), [LOST]))).toEqual([])
  })

  it('are shown when their step ends', () => {
    const lines = endOfStep(runOf(), stepsOf([PASSED], [exit('panic: a'), rule('vote')]))
    expect(lines).toMatchObject([{say: 'stepDone'}, {say: 'show', verdict: {number: '2.2'}}])
  })

  it('get a bug report, and a test with the seed and the load of the run', () => {
    const dir = tempDir()
    writeFileSync(join(dir, 'plan.json'), JSON.stringify({replay: {actions: [], load: {rate: 7}}}))
    const [{faults}] = findingsOf(withFindingFolder(reportOf([rule('vote')], [LOST]), runOf(), dir))
    const folder = join(dir, faults?.dir ?? '')
    expect(readFileSync(join(folder, 'report.md'), 'utf8')).toMatch(
      /n2 removes 187.*no-lost-write is broken.*--set unit=1ms/s,
    )
    expect(readFileSync(`${folder}.ts`, 'utf8')).toMatch(/seed: 'a1'.*rate: 7.*do: 'rapid'/s)
  })
})

describe('an accepted finding of rapid faults', () => {
  it('does not fail a run with another seed, which names its limit', () => {
    const file = join(tempDir(), 'list.json')
    acceptFinding(file, findingsOf(reportOf([rule('vote')], [LOST]))[0], {}, {reason: 'known'})
    const report = reportOf([rule('vote')], [LOST], {...runOf([], 'b2'), accepted: acceptedList(file, {}, false)})
    expect(report).toMatchObject({
      exitCode: 0,
      loss: undefined,
      counts: {accepted: 2},
      limits: [{id: 'after-accepted'}],
    })
  })

  it.each([
    ['another rule', [rule('vote')], [rule('truncation')]],
    ['a further consequence', [rule('vote')], [rule('vote'), exit('panic: a')]],
    ['its consequence alone', [rule('vote'), LOST], [LOST]],
    ['another error', [exit('panic: a')], [exit('panic: b')]],
    ['the same error in another place', [exit('panic: a')], [exit('panic: a', 'log.go:9')]],
    ['a loss under another seed', [LOST], [LOST]],
  ])('does not hide %s', (_, known, found) => {
    const entries = [signatureOf(known)]
    expect([reportOf(known, [], runOf(entries)).exitCode, reportOf(found, [], runOf(entries, 'b2')).exitCode]).toEqual([
      0, 1,
    ])
  })

  it('has the consequences of all its entries', () => {
    const entries = [signatureOf([rule('vote'), LOST]), signatureOf([rule('vote'), exit('panic: at 3')])]
    expect(reportOf([rule('vote'), LOST, exit('panic: at 41')], [], runOf(entries)).exitCode).toBe(0)
  })

  it('does not expire, because the faults may miss it', () => {
    expect(reportOf([PASSED], [], runOf([signatureOf([rule('vote')])])).exitCode).toBe(0)
  })
})
