import {mkdirSync, readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeAll, describe, expect, it} from 'vitest'
import type {CrashCoverage, CrashFinding} from '../../src/base/contracts/crash-search.ts'
import {formatDuration} from '../../src/base/units.ts'
import {CHECKS} from '../../src/checks/definitions/index.ts'
import {crashOf} from '../../src/checks/verdict.ts'
import {rerunCommand} from '../../src/lab/request.ts'
import type {NumberedVerdict, StepReport} from '../../src/lab/results.ts'
import {migrateReport} from '../../src/report/migration.ts'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {storedForm} from '../../src/report/stored-form.ts'
import {mergeShards} from '../../src/run/batch/merge.ts'
import {released, unpack} from '../helpers/released.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {sample} from './sample-report.ts'
import {coverageOf, FINDING, searchReport} from './sample-search.ts'

const root = tempDir()
const RELEASES = readdirSync(released)
const [V4, V6] = ['7c97355f', '2892b6ff']

const stored = (...path: string[]): Report => JSON.parse(readFileSync(join(root, ...path, 'report.json'), 'utf8'))
const onlyEntry = (...path: string[]): string[] => [...path, readdirSync(join(root, ...path))[0]]
const findingOf = (report: Report): CrashFinding | undefined => verdictsOf(report).map(crashOf).find(Boolean)

beforeAll(async () => {
  const archives = [
    ...RELEASES.map(release => [release, 'run-recovery']),
    ...[V4, V6].map(release => [release, 'searches']),
  ]
  for (const [release, name] of archives) {
    mkdirSync(join(root, release, name), {recursive: true})
    await unpack(join(released, release, `${name}.tgz`), join(root, release, name))
  }
})

it.each(RELEASES)('the run of %s keeps all that it has, and gains its request and its work', release => {
  const old = stored(...onlyEntry(release, 'run-recovery'))
  const report = migrateReport(old)
  const withoutCheck = ({check, ...verdict}: NumberedVerdict) => verdict
  expect(report).toMatchObject({
    ...old,
    steps: old.steps.map(({withheldMs = 0, ...step}: StepReport & {withheldMs?: number}) => ({
      ...step,
      note:
        withheldMs > step.tookMs / 10
          ? `${step.note} (without ${formatDuration(withheldMs)} of waits for a CPU)`
          : step.note,
      checks: step.checks.map(withoutCheck),
    })),
  })
  const names = [...CHECKS.keys(), 'lab-assertion', 'history']
  const isName = (check: string) => names.includes(check) || check.startsWith('workload-')
  expect(verdictsOf(report).filter(({check}) => !isName(check))).toEqual([])
  expect(report).toMatchObject({required: old.counts.passed, closed: old.counts.passed, open: []})
  expect(report.request && rerunCommand(report.request)).toBe(old.again)
  expect(migrateReport(storedForm(report))).toEqual(report)
})

it.each([
  ['answers --seed 1', 'conformance --seed 1'],
  ['trials/votes --seed 1', 'scenarios/votes --seed 1'],
  ['trials/votes.ts --seed 1', 'trials/votes.ts --seed 1'],
  ['recovery --from a b --log 1=x --log 2=y', 'from a b --node-log 1=x --node-log 2=y'],
  ['app --seed 1 --config app.ts -- serve --config b.json', 'app --seed 1 --options app.ts -- serve --config b.json'],
  ['app --config a.properties -- serve --config b.json', 'app --config a.properties -- serve --config b.json'],
])('verify %s is repeated as verify %s', (then, now) => {
  const again = `chronik verify ${then}`
  const old = sample('fail')
  const steps = old.steps.map(step => ({...step, checks: step.checks.map(check => ({...check, again}))}))
  const report = migrateReport({...old, steps, again, request: undefined})
  expect(new Set([report, ...verdictsOf(report)].map(one => one.again))).toEqual(new Set([`chronik verify ${now}`]))
})

it.each([
  ['answers', 'conformance'],
  ['trials/votes', 'scenarios/votes'],
])('a request for %s becomes one for %s', (then, now) => {
  const old = {...sample('fail'), again: `chronik verify ${then} --seed 1`}
  for (const request of [undefined, {suite: then, seed: '1'}])
    expect(migrateReport({...old, request}).request).toMatchObject({suite: now, seed: '1'})
})

it.each([
  [{term: 3, vote: 1, commit: 31}, 'same'],
  [{term: 4, vote: 2}, 'not exact'],
  [{term: 3, vote: 0}, 'differs'],
  [undefined, undefined],
])('an old row of the BEFORE/AFTER table that ends in %j gets the result %s', (after, result) => {
  const old = sample('pass')
  const table = [{node: 1, before: old.table[0].before, after}]
  expect(migrateReport({...old, table}).table[0].match?.result).toBe(result)
})

it("today's reports do not change", () => {
  const coverage: CrashCoverage = {...coverageOf(1, 2), fileSystems: ['ext4', 'xfs']}
  const today = [
    searchReport([{...FINDING, loss: undefined}], {coverage, flags: {strict: true}}),
    {...sample('fail'), request: undefined, again: 'chronik verify from a b'},
  ]
  for (const report of today) expect(migrateReport(storedForm(report))).toEqual(report)
})

describe('the request', () => {
  const requestOf = (again: string) => migrateReport({...sample('pass'), request: undefined, again}).request

  it('of a report that has only a command has every flag of that command', () => {
    const flags = "-n 5 --controllers 0 --kafka-home /k --set a=1 --set 'b=c d' --power-loss --rate 30/m --seed 007"
    expect(requestOf(`chronik verify './it'\\''s.ts' ${flags}`)).toEqual({
      suite: "./it's.ts",
      nodes: 5,
      controllers: 0,
      kafkaHome: '/k',
      set: ['a=1', 'b=c d'],
      powerLoss: true,
      rate: 0.5,
      seed: '007',
    })
    expect(requestOf('chronik verify wal -c mine --seed aa')).toEqual({suite: 'wal', cluster: 'mine', seed: 'aa'})
    expect(requestOf('chronik verify app --input orders --seed aa -- node billing.js')).toBeUndefined()
  })

  it('loses only the --strict that `crash` of 0.6.0 has implied', () => {
    const old = stored(V6, 'searches', 'passed')
    expect([old.request?.strict, migrateReport(old).request?.strict]).toEqual([true, undefined])
    expect(migrateReport({...old, again: old.request ? rerunCommand(old.request) : ''}).request?.strict).toBe(true)
  })
})

describe('a search of 0.4.0', () => {
  it.each([
    ['passed', {result: 'pass', exitCode: 0, open: [], coverage: {fileSystems: ['ext4']}}],
    ['finding', {result: 'fail', exitCode: 1}],
    ['out-of-time', {result: 'unknown', exitCode: 3}],
  ])('keeps its result: %s', (name, expected) => {
    const report = migrateReport(stored(V4, 'searches', name))
    expect(report).toMatchObject(expected)
    expect([report.partial, report.coverage?.extent]).toEqual([undefined, undefined])
  })

  it('is partial if it passed with a part of its sites under --for', () => {
    const old = stored(V4, 'searches', 'passed')
    const site = {call: 'unlink', file: 'old', faults: {kill: 'not tried' as const}}
    old.coverage?.sites.push(site)
    Object.assign(old.request ?? {}, {for: '1m'})
    const open = [{kind: 'state', name: 'unlink old', reason: 'out of time'}]
    expect(migrateReport(old)).toMatchObject({result: 'unknown', partial: true, open})
  })

  it('is partial as a shard, and passes only together with the other shard', () => {
    const shards = ['shard-1', 'shard-2'].map(name => join(root, V4, 'searches', name))
    const first = migrateReport(stored(...onlyEntry(V4, 'searches', 'shard-1', 'runs')))
    expect(first).toMatchObject({result: 'unknown', partial: true, exitCode: 0})
    expect(mergeShards(shards, join(root, 'both'))).toMatchObject({result: 'pass', exitCode: 0, open: []})
    expect(mergeShards([shards[0]], join(root, 'one'))).toMatchObject({result: 'unknown', exitCode: 3})
  })
})

it('a finding of 0.3.0 gets its details from its verdict', () => {
  const crash = {isPossibleOnExt4: false, selector: {}} as CrashFinding
  const lines = [{label: 'state', text: 'fails 2 of 3; its disks are beside this lab:'}]
  const loss = {permitted: false, summary: '1 record lost'}
  const reportWith = (lost: typeof loss | undefined) => {
    const report = searchReport([FINDING])
    const [step] = report.steps
    const verdict = {...step.checks[0], finding: undefined, anomalies: undefined, crash, lines, loss: lost}
    return {...report, steps: [{...step, checks: [verdict]}]}
  }
  const expected = {...crash, fileSystems: ['posix'], repeats: {failed: 2, tried: 3}, operations: [], cells: []}
  expect(findingOf(migrateReport(reportWith(undefined)))).toEqual(expected)
  expect(findingOf(migrateReport(reportWith(loss)))?.harm).toBe('loss')
})
