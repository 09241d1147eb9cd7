import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import type {AcceptedFinding, Signature} from '../../src/base/contracts/accepted-findings.ts'
import type {AnomalyHarm} from '../../src/base/contracts/anomaly.ts'
import {anomaly, described, type ReportedAnomaly} from '../../src/checks/anomalies/index.ts'
import {fail, type Judgement, pass, worstOfStep} from '../../src/checks/verdict.ts'
import type {StepReport} from '../../src/lab/results.ts'
import {migrateReport} from '../../src/report/migration.ts'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {storedForm} from '../../src/report/stored-form.ts'
import {reportLines} from '../../src/report/tty.ts'
import {acceptedList, acceptFinding} from '../../src/run/accepted-file.ts'
import {withFindingFiles} from '../../src/run/finding-files.ts'
import {HostEvents} from '../../src/run/host-events.ts'
import {endOfStep} from '../../src/run/judged-steps.ts'
import type {ResolvedRun} from '../../src/run/resolved-run.ts'
import {assemble} from '../../src/run/run.ts'
import {readRunTest} from '../../src/run/run-test.ts'
import {brokenRule, exitWith, failure, workloadAnomaly} from '../helpers/anomalies.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {reportSchema} from './report-schema.ts'

type Checked = Judgement & {check: string}

const failed = (check: string, more: Partial<Judgement> = {}): Checked => ({
  ...failure({expected: `${check} holds`, seen: `${check} is broken`}, check),
  check,
  ...more,
})
const rule = (name: string): Checked =>
  failed('raft-rules', {
    lines: [{label: 'story', text: 'n2 removes 187'}],
    anomalies: [brokenRule(name)],
  })
const exit = (error: string, location = 'raft.go:7', callPath?: string): Checked =>
  failed('no-unexpected-exit', {anomalies: [exitWith(error, {location, callPath})]})
const SILENT_EXIT = anomaly('exit', {nodes: [2]}, {how: 'CRASHED (SIGSEGV)'})
const withExits = (...anomalies: ReportedAnomaly[]): Checked => ({
  ...fail({expected: '', anomalies}),
  check: 'no-unexpected-exit',
})
const loss = {permitted: false, summary: 'LOST 3 of 9'}
const LOST = failed('no-lost-write', {loss})
const PASSED: Checked = {...pass({expected: '', seen: '', occasions: 1}), check: 'writes-resume'}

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

const findingsOf = (report: Report) => verdictsOf(report).filter(({finding}) => finding)
const signatureOf = (...run: Parameters<typeof reportOf>) => findingsOf(reportOf(...run))[0].signature

describe('the failures of rapid faults', () => {
  it('are one finding, which begins with the broken rule', () => {
    const report = reportOf([exit('panic: a'), rule('truncation')], [LOST])
    expect(findingsOf(report)).toMatchObject([{number: '2.2', finding: {consequences: ['2.1', '3.2']}}])
    const stored = JSON.parse(JSON.stringify(storedForm(report)))
    expect(reportSchema.safeParse(stored).error).toBeUndefined()
    expect(stored.steps[1].checks[1].faults).toEqual({isRapid: true, consequences: ['2.1', '3.2']})
    expect(migrateReport(stored).steps).toEqual(report.steps)
    const lines = reportLines(report, {paint: text => text, runPath: 'run'})
    expect(lines.flatMap(line => /^FAIL +(\d\.\d)/.exec(line)?.[1] ?? [])).toEqual(['2.2'])
  })

  it('begin with a timeout only if nothing else has failed, also in the final read', () => {
    expect(findingsOf(reportOf([failed('writes-resume')], [LOST]))).toMatchObject([{check: 'no-lost-write'}])
  })

  it('are tested by their whole suite if the cluster has failed before', () => {
    expect(findingsOf(reportOf([rule('vote')], [], runOf(), [LOST]))).toMatchObject([{finding: {of: 'run'}}])
  })

  it('are shown when their step ends', () => {
    const lines = endOfStep(runOf(), {steps: stepsOf([PASSED], [exit('panic: a'), rule('vote')]), end: undefined})
    expect(lines).toMatchObject([{say: 'stepDone'}, {say: 'show', verdict: {number: '2.2'}}])
  })

  it('get a bug report, and a test with the seed and the load of the run', () => {
    const dir = tempDir()
    writeFileSync(join(dir, 'plan.json'), JSON.stringify({replay: {actions: [], load: {rate: 7}}}))
    const [{finding}] = findingsOf(withFindingFiles(reportOf([rule('vote')], [LOST]), dir, runOf()))
    const folder = join(dir, finding?.dir ?? '')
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
    [
      'the same place with another caller',
      [exit('panic: a', 'log.go:9', 'get < a')],
      [exit('panic: a', 'log.go:9', 'get < b')],
    ],
    ['a loss under another seed', [LOST], [LOST]],
    ['an exit without an error', [withExits(exitWith('panic: a'))], [withExits(SILENT_EXIT)]],
    ['such an exit beside it', [withExits(exitWith('panic: a'))], [withExits(exitWith('panic: a'), SILENT_EXIT)]],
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

describe('the failures of a suite', () => {
  const TIMEOUT = failed('writes-resume')
  const [FALLEN, BEHIND, DIFFERS] = ['term-monotonic', 'rejoined-and-caught-up', 'same-state'].map(one => failed(one))
  const on = (node: number, one: Checked): Checked => ({
    ...one,
    nodes: [node],
    anomalies: one.anomalies?.map(anomaly => ({...anomaly, nodes: [node]})),
  })
  const ofWorkload = (name: string): Checked => failed(`workload-${name}`, {anomalies: [workloadAnomaly(name, 'gap')]})
  const harming = (check: string, harm: AnomalyHarm) => failed(check, {anomalies: [described('some', harm, '')]})
  const suiteOf = (signatures?: Array<Signature | undefined>, name = 'recovery'): ResolvedRun => ({
    ...runOf(signatures, 'b2'),
    request: {suite: name, seed: 'b2', nodes: 5, plant: 'W01', set: ['unit=1ms']},
    lab: {name, path: '', typed: name},
  })
  function suiteReport(all: Checked[][], run = suiteOf(), hasEndedEarly = false): Report {
    const events = new HostEvents()
    for (const step of stepsOf(...all))
      events.take({say: 'stepDone', step: {...step, title: 'abc'[step.number - 1], hasRapidFaults: undefined}})
    events.take({say: 'end', times: {}, table: [], interrupted: false, stopped: 0, hasEndedEarly})
    return assemble(run, events, {dir: 'run', startedWallMs: 0, tookMs: 1, interrupted: false})
  }
  const entriesOf = (all: Checked[][]) => findingsOf(suiteReport(all)).map(({signature}) => signature)

  it.each<[string, Checked[][], string[][]]>([
    ['a loss and what fails with it', [[failed('order-kept'), LOST], [TIMEOUT]], [['1.2', '1.1', '2.1']]],
    ['one failure in two steps', [[failed('order-kept')], [failed('order-kept')]], [['1.1', '2.1']]],
    ['failures of different steps', [[failed('order-kept')], [LOST]], [['1.1'], ['2.1']]],
    ['a timeout before a loss', [[TIMEOUT], [LOST]], [['1.1'], ['2.1']]],
    ['an exit beside a loss', [[exit('panic: a'), LOST]], [['1.1'], ['1.2']]],
    ['an exit of a node that has lost its state', [[on(2, FALLEN)], [on(2, exit('panic: a'))]], [['1.1', '2.1']]],
    ['an exit of another node', [[on(2, FALLEN)], [on(3, exit('panic: a'))]], [['1.1'], ['2.1']]],
    ['an exit before the loss', [[on(2, exit('panic: a'))], [on(2, FALLEN)]], [['1.1'], ['2.1']]],
    ['a node that stays behind, and so differs', [[on(2, BEHIND)], [on(2, DIFFERS)]], [['1.1', '2.1']]],
    ['another node that differs', [[on(2, BEHIND)], [on(3, DIFFERS)]], [['1.1'], ['2.1']]],
    ['a loss beside a node that stays behind', [[on(2, BEHIND), on(2, DIFFERS), LOST]], [['1.3', '1.1', '1.2']]],
    ['two workloads', [[ofWorkload('watch'), ofWorkload('lease')]], [['1.1'], ['1.2']]],
  ])('are grouped: %s', (_, steps, groups) => {
    const found = findingsOf(suiteReport(steps)).map(({number, finding}) => [number, ...(finding?.consequences ?? [])])
    expect(found).toEqual(groups)
  })

  it("name a lab's own assertion by its title and its harm", () => {
    expect(entriesOf([[harming('lab-assertion', 'loss')]])).toMatchObject([{anomalies: ['lab-assertion', 'loss']}])
  })

  it('have a test with the seed and the size of the run, but not its program', () => {
    const dir = tempDir()
    const [{finding}] = findingsOf(withFindingFiles(suiteReport([[LOST]]), dir, suiteOf()))
    expect(readRunTest(join(dir, finding?.test ?? ''))).toEqual({suite: 'recovery', seed: 'b2', nodes: 5})
    expect(readFileSync(join(dir, finding?.dir ?? '', 'report.md'), 'utf8')).toContain('--plant W01')
  })

  it.each<[string, Checked[][], Checked[][], string?]>([
    ['another step', [[LOST], [PASSED]], [[PASSED], [LOST]]],
    ['a further step', [[LOST], [PASSED]], [[LOST], [LOST]]],
    ['a further finding', [[LOST], [PASSED]], [[LOST], [exit('panic: a')]]],
    [
      'a worse harm of a history',
      [[PASSED], [harming('history', 'wrong result')]],
      [[PASSED], [harming('history', 'loss')]],
    ],
    [
      'a worse harm of an assertion',
      [[PASSED], [harming('lab-assertion', 'timeout')]],
      [[PASSED], [harming('lab-assertion', 'loss')]],
    ],
    ['another suite', [[LOST], [PASSED]], [[LOST], [PASSED]], 'network'],
  ])('can be accepted, but not in %s', (_, known, found, suite) => {
    const entries = entriesOf(known)
    const exitCodes = [suiteReport(known, suiteOf(entries)), suiteReport(found, suiteOf(entries, suite))].map(
      ({exitCode}) => exitCode,
    )
    expect(exitCodes).toEqual([0, 1])
  })

  it.each([{powerLoss: true}, {acks: '1' as const}])('are accepted only with the flag %j of their run', flag => {
    const withFlag = (run: ResolvedRun): ResolvedRun => ({...run, request: {...run.request, ...flag}})
    const entries = findingsOf(suiteReport([[PASSED], [LOST]], withFlag(suiteOf()))).map(({signature}) => signature)
    const runs = [withFlag(suiteOf(entries)), suiteOf(entries)]
    expect(runs.map(run => suiteReport([[PASSED], [LOST]], run).exitCode)).toEqual([0, 1])
  })

  it('of a run of 0.7.0 with random faults are accepted only with its seed', () => {
    const stored = JSON.parse(JSON.stringify(storedForm(suiteReport([[LOST]]))))
    for (const field of ['finding', 'signature', 'anomalies']) delete stored.steps[0].checks[0][field]
    const seeds = ['recovery', 'chaos'].map(suite => findingsOf(migrateReport({...stored, suite}))[0].signature)
    expect(seeds).toMatchObject([{seed: undefined}, {seed: 'b2'}])
  })

  it('leave the suite open if an accepted one has ended it', () => {
    const steps = [[PASSED], [TIMEOUT]]
    expect(suiteReport(steps, suiteOf(entriesOf(steps)), true)).toMatchObject({exitCode: 3, open: [{kind: 'suite'}]})
  })
})
