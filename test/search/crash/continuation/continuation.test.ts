import {mkdirSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {beforeEach, expect, it} from 'vitest'
import {PROGRESS_FILE} from '../../../../src/base/contracts/crash-search.ts'
import {conclude} from '../../../../src/checks/conclusion.ts'
import {FindingReporter} from '../../../../src/lab/finding-reporter.ts'
import {continuationOf} from '../../../../src/run/continuation.ts'
import {earlierProgress} from '../../../../src/search/crash/continuation/earlier-runs.ts'
import {addProgress, readProgress} from '../../../../src/search/crash/continuation/progress-file.ts'
import {SearchRecord} from '../../../../src/search/crash/continuation/search-record.ts'
import {verdictOf} from '../../../../src/search/crash/finding/verdict.ts'
import {digestsOf, filesOfCommand, withDependencies} from '../../../../src/search/crash/subjects/program-files.ts'
import {addShards} from '../../../../src/search/crash/summary/site-results.ts'
import {coverageOf} from '../../../../src/search/crash/summary/summary.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'
import {resultOf, searched, store, type TestOptions} from '../fake-program.ts'

const IDENTITY = {'the release': '1'}
let root: string
beforeEach(() => {
  root = tempDir()
})

function recordOf(name: string, after?: string, identity = IDENTITY) {
  const wanted = after === undefined ? undefined : continuationOf(join(root, after), {root})
  mkdirSync(join(root, name), {recursive: true})
  return new SearchRecord(earlierProgress(identity, wanted).progress, join(root, name))
}

async function run(name: string, after: string | undefined, options: TestOptions, ...bugs: string[]) {
  const record = recordOf(name, after)
  const {search, findings} = await searched(store(...bugs), {record, ...options})
  const [coverage, verdicts] = [
    coverageOf(search),
    findings.map(finding => verdictOf([finding], {}, new FindingReporter({runDir: '', rerun: String}))),
  ]
  record.save(coverage, verdicts)
  const stored = readProgress(join(root, name, PROGRESS_FILE))!
  return {coverage, verdicts, stored, search, carried: record.carriedOver(verdicts)}
}

const withCode = (code: string) => expect.objectContaining({code, exitCode: 2})

it('short runs try other states first, and never add up to a pass', async () => {
  const runs = [await run('0', undefined, {forMs: 40_000})]
  for (let nth = 1; nth < 4; nth++) runs.push(await run(`${nth}`, `${nth - 1}`, {forMs: 40_000}))
  expect(runs[1].stored.tasks.length).toBeGreaterThan(1.5 * runs[0].stored.tasks.length)
  expect([resultOf(runs[3].search), runs[3].coverage.earlier?.runs]).toEqual(['partial', 3])
})

it('finds a bug that was added after a pass, and reaches further optional work without one', async () => {
  const first = await run('a', undefined, {forMs: 200_000})
  expect(resultOf(first.search)).toBe('pass')
  expect(resultOf((await run('b', 'a', {forMs: 200_000}, 'no checksum')).search)).toBe('fail')
  expect((await run('c', 'a', {forMs: 200_000})).stored.tasks.length).toBeGreaterThan(first.stored.tasks.length)
})

it('a failure stays through runs that do not reach it, and is reported once by one that does', async () => {
  const found = await run('a', undefined, {failFast: true}, 'manifest in place')
  recordOf('interrupted', 'a')
  await run('b', 'interrupted', {forMs: 1_000}, 'manifest in place')
  const short = await run('c', 'b', {forMs: 1_000}, 'manifest in place')
  expect(short.verdicts).toEqual([])
  expect(short.carried).toMatchObject([{judgement: {result: 'fail', because: found.verdicts[0].judgement.because}}])
  expect(recordOf('d', 'c').carriedOver(found.verdicts)).toEqual([])
})

it('a shard is partial, and the shards together pass', async () => {
  const shard = (index: number) => run(`merged/runs/${index}`, undefined, {shard: {index, count: 2}})
  const [one, two] = [await shard(1), await shard(2)]
  expect([one, two].map(({search}) => resultOf(search))).toEqual(['partial', 'partial'])
  const merged = (...all: Array<typeof one.coverage>) => conclude(addShards(all, 2).work!, {hasTimeLimit: true})
  expect([merged(one.coverage, two.coverage).result, merged(one.coverage).exitCode]).toEqual(['pass', 3])
  const left = one.coverage.work!.find(item => item.result === 'open')!
  const without = {...two.coverage, work: two.coverage.work!.filter(({name}) => name !== left.name)}
  expect(merged(one.coverage, without).open).toMatchObject([{name: left.name, reason: 'not reached'}])
  expect((await run('next', 'merged', {forMs: 1_000})).coverage.earlier?.runs).toBe(2)
})

it('takes the latest run that matches, and otherwise refuses or starts anew', () => {
  expect(() => continuationOf('latest', {root})).toThrow(expect.objectContaining({exitCode: 2}))
  expect(continuationOf('absent', {root, orStart: true}).candidates).toEqual([])
  for (const day of [1, 2])
    recordOf(`2027-01-0${day}T00`, undefined, {'the release': `${day}`}).save(
      {states: day, work: [], covered: 0, sites: []},
      [],
    )
  const runsOf = (word: string, orStart = false) =>
    earlierProgress(IDENTITY, continuationOf(word, {root, orStart})).progress.runs
  expect(runsOf('latest')).toMatchObject([{states: 1}])
  expect(() => runsOf('2027-01-02')).toThrow(withCode('CHRONIK_CANNOT_CONTINUE'))
  expect(() => runsOf('2027-01-02')).toThrow('the release')
  expect(runsOf('2027-01-02', true)).toEqual([])
  expect(() => continuationOf('2027-01-01', {root, out: join(root, '2027-01-01T00')})).toThrow('--out')
})

it.each([
  ['', 'CHRONIK_PROGRESS_DAMAGED'],
  ['{"schema":1,"tasks":[]}', 'CHRONIK_PROGRESS_DAMAGED'],
  ['{"schema":2}', 'CHRONIK_CANNOT_CONTINUE'],
])('the stored file "%s" gives %s', (text, code) => {
  writeFileSync(join(root, PROGRESS_FILE), text)
  expect(() => recordOf('next', '.')).toThrow(withCode(code))
})

it('drops the oldest tasks', () => {
  const tasks = Array.from({length: 200_001}, (_, nth) => `${nth}`)
  expect(addProgress({}, [{...addProgress({}, []), tasks}]).tasks[0]).toBe('1')
})

it('notices a change to any file of a program', async () => {
  const names = ['server', 'app/main.mjs', 'app/lib/wal.js', 'package-lock.json', 'jars/a.jar', 'classes/org/A.class']
  const paths = names.map(name => join(root, name))
  for (const path of paths) {
    mkdirSync(dirname(path), {recursive: true})
    writeFileSync(path, "import './lib/wal'")
  }
  const args = [paths[1], root, 'x'.repeat(5_000), '-cp', `${root}/jars/*:${root}/classes`]
  const digests = () => digestsOf(withDependencies(filesOfCommand(paths[0], args)))
  for (const path of paths) {
    const before = await digests()
    writeFileSync(path, ';', {flag: 'a'})
    expect(await digests()).not.toEqual(before)
  }
})
