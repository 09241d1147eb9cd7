import {existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {PROGRESS_FILE} from '../../../src/base/contracts/crash-search.ts'
import type {WorkItem} from '../../../src/base/contracts/work.ts'
import {writeManifest} from '../../../src/run/batch/manifest.ts'
import {mergeShards} from '../../../src/run/batch/merge.ts'
import {assignShards, defaultJobs, longestFirst, parseShard} from '../../../src/run/batch/schedule.ts'
import {totalsLine} from '../../../src/run/batch/summary.ts'
import {makeRunDir, readReport} from '../../../src/run/runs.ts'
import {SUITES} from '../../../src/run/suites.ts'
import {writeProgress} from '../../../src/search/crash/continuation/progress-file.ts'
import {refusalOf} from '../../helpers/refusal.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {summarySchema} from '../../report/report-schema.ts'
import {sample} from '../../report/sample-report.ts'
import {partialSearch, RECOVERED, searchReport} from '../../report/sample-search.ts'

const USAGE = expect.objectContaining({code: 'CHRONIK_USAGE'})
const GB = 2 ** 30
const runsOf = (...names: string[]) => names.map(name => ({lab: SUITES.find(suite => suite.name === name) ?? {name}}))

describe('scheduling', () => {
  it('default jobs follow the CPUs, the memory and the engine', () => {
    expect([0.25, 1, 2, 8].map(cpus => defaultJobs('cpuBound', cpus, 64 * GB))).toEqual([1, 1, 2, 8])
    expect([1, 2, 8].map(cpus => defaultJobs('other', cpus, 64 * GB))).toEqual([1, 1, 4])
    expect([1, 2].map(cpus => defaultJobs('lightweight', cpus, 64 * GB))).toEqual([1, 3])
    expect(defaultJobs('cpuBound', 64, 2 * GB)).toBe(2)
  })

  it('every run is in one shard, and no shard is empty', () => {
    const runs = runsOf(...SUITES.map(suite => suite.name))
    for (let count = 1; count <= runs.length; count++) {
      const shards = assignShards(runs, count)
      expect(new Set(runs.map((_, at) => shards[at]))).toEqual(new Set(Array.from({length: count}, (_, n) => n + 1)))
    }
    expect(() => assignShards(runs, runs.length + 1)).toThrow(USAGE)
  })

  it('a long suite starts first, and gets a shard of its own', () => {
    const runs = runsOf('raft', 'recovery', 'crash-points', 'wal')
    expect(longestFirst(runs)[0].lab.name).toBe('crash-points')
    expect(assignShards(runs, 2)).toEqual([2, 2, 1, 2])
  })

  it.each(['', '2', '0/2', '3/2', '1/0', '-1/2', '1.5/2', '1/2/3'])('--shard "%s" is refused', text => {
    expect(() => parseShard(text)).toThrow(USAGE)
  })
})

describe('merging shards', () => {
  const PLAN = [
    {id: '1-wal', shard: 1},
    {id: '2-raft', shard: 2},
    {id: '3-chaos', shard: 1},
  ]
  let root: string
  let out: string
  beforeEach(() => {
    root = tempDir()
    out = join(root, 'merged')
  })

  function shard(index: number, report: object = sample('pass'), flags: object = {}): string {
    const dir = tempDir(root)
    writeManifest(dir, {index, count: 2}, PLAN, flags)
    for (const {id} of PLAN.filter(run => run.shard === index)) {
      mkdirSync(join(dir, 'runs', id), {recursive: true})
      writeFileSync(join(dir, 'runs', id, 'report.json'), JSON.stringify(report))
    }
    return dir
  }

  function searchShard(index: number, own: string[], others: string[], flags = {}): string {
    const dir = tempDir(root)
    const shard = {index, count: 2}
    writeManifest(
      dir,
      shard,
      [1, 2].map(n => ({id: `${n}-crash-points`, shard: n})),
      flags,
    )
    const sites = own.map(file => ({call: 'write', file, faults: {kill: index === 1 ? 'screened' : 'passed'}}) as const)
    const leftToOthers = others.map(file => ({call: 'write', file}))
    const work = [
      ...own.map((name): WorkItem => ({kind: 'state', name, result: 'pass'})),
      ...others.map((name): WorkItem => ({kind: 'state', name, result: 'open', reason: 'other shard'})),
    ]
    const coverage = {states: 2, screened: 5, work, covered: own.length, sites, shard, leftToOthers}
    const report = searchReport([{...(others.length > 0 ? partialSearch() : RECOVERED), work}], {coverage, flags})
    const run = join(dir, 'runs', `${index}-crash-points`)
    mkdirSync(run, {recursive: true})
    writeFileSync(join(run, 'report.json'), JSON.stringify(report))
    return dir
  }

  it('counts a site of two shards once', () => {
    const summary = mergeShards([searchShard(1, ['both', 'a'], ['b']), searchShard(2, ['both', 'b'], ['a'])], out)
    expect(summary).toMatchObject({exitCode: 0, coverage: {states: 4, screened: 10, covered: 3}})
    expect(summary.coverage?.sites.map(site => site.faults.kill)).toEqual(['passed', 'screened', 'passed'])
  })

  it.each([
    [{}, 3],
    [{for: '1m'}, 3],
    [{for: '1m', allowPartial: true}, 3],
  ])('names a site that its own shard did not see; with %o, it exits %i', (flags, exitCode) => {
    const summary = mergeShards([searchShard(1, ['a'], ['rarefile'], flags), searchShard(2, ['b'], [], flags)], out)
    expect(summary).toMatchObject({result: 'unknown', exitCode, partial: 'for' in flags || undefined})
    expect(summary).toMatchObject({open: [{kind: 'state', name: 'rarefile'}], coverage: {covered: 2}})
    expect(totalsLine(summary)).toMatchSnapshot()
    for (const name of ['report.md', 'report.html']) expect(readFileSync(join(out, name), 'utf8')).toContain('rarefile')
  })

  it.each([
    [true, 0],
    [false, 3],
  ])('stays partial with a partial run; --allow-partial: %s, exit code %i', (allowsPartial, exitCode) => {
    const flags = {for: '1m'}
    const shards = [shard(1, sample('pass'), flags), shard(2, searchReport([partialSearch()], {flags}), flags)]
    expect(mergeShards(shards, out, {allowsPartial})).toMatchObject({partial: true, exitCode, open: [{count: 212}]})
    expect(readFileSync(join(out, 'report.xml'), 'utf8')).toContain(allowsPartial ? '<skipped ' : '<error ')
  })

  it('takes the shards of 0.6.0, whose partial runs exited 0, and whose warnings passed with --strict', () => {
    const flags = {for: '1m'}
    const partial = {...searchReport([partialSearch()], {flags}), exitCode: 0}
    const warned = searchReport([RECOVERED, {...RECOVERED, result: 'not applicable', warning: true}])
    const strict = {...warned, request: {...warned.request, strict: true}}
    const summary = mergeShards([shard(1, strict, flags), shard(2, partial, flags)], out)
    expect(summary).toMatchObject({partial: true, exitCode: 3, missing: undefined})
  })

  it('closes the work that each shard of a search has left to the other', () => {
    const shards = [1, 2].map(index => {
      const dir = searchShard(index, [], [])
      const work = [1, 2].map(
        (owner): WorkItem => ({
          kind: 'state',
          name: `site ${owner}`,
          ...(owner === index ? {result: 'pass'} : {result: 'open', reason: 'other shard'}),
        }),
      )
      const coverage = {states: 1, covered: 0, sites: [], shard: {index, count: 2}, work}
      const report = searchReport([{...partialSearch(), work}], {coverage})
      expect(report).toMatchObject({partial: true, exitCode: 0})
      writeFileSync(join(dir, 'runs', `${index}-crash-points`, 'report.json'), JSON.stringify(report))
      return dir
    })
    const merged = mergeShards(shards, out, {isStrict: true})
    expect(merged).toMatchObject({result: 'pass', exitCode: 0, open: []})
    expect(totalsLine(merged)).toMatchInlineSnapshot(
      `"PASS: 2 runs: 2 passed, 0 failed, 0 unknown; checked: no sites traced"`,
    )
    expect(mergeShards(shards.slice(1), out)).toMatchObject({exitCode: 3, open: [{kind: 'state'}, {kind: 'run'}]})
  })

  it('refuses the shards of different programs', () => {
    const shardOf = (index: number, digest: string) => {
      const dir = searchShard(index, [`site ${index}`], [])
      const progress = {identity: {'the contents of save.sh': digest}, runs: [], tasks: [], failures: []}
      writeProgress(join(dir, 'runs', `${index}-crash-points`, PROGRESS_FILE), progress)
      return dir
    }
    expect(() => mergeShards([shardOf(1, 'old'), shardOf(2, 'new')], out)).toThrow('save.sh')
    expect(mergeShards([shardOf(1, 'new'), shardOf(2, 'new')], out).exitCode).toBe(0)
  })

  it('names a missing shard of a search', () => {
    expect(mergeShards([searchShard(1, ['a'], [], {for: '1m'})], out)).toMatchObject({
      exitCode: 3,
      coverage: {missingShards: [2]},
    })
  })

  it('passes when all runs passed, and copies them in the planned order', () => {
    const summary = mergeShards([shard(2, sample('pass'), {binary: '/elsewhere'}), shard(1)], out)
    expect(summary).toMatchObject({result: 'pass', exitCode: 0, missing: undefined})
    expect(summary.runs.map(run => run.dir)).toEqual(['runs/1-wal', 'runs/2-raft', 'runs/3-chaos'])
    expect(readReport(join(out, 'runs/2-raft'))).toEqual(sample('pass'))
  })

  it('shows a permitted loss, and does not count that run as passed', () => {
    const loss = {permitted: true, summary: 'LOST 5 of 9'}
    const summary = mergeShards([shard(1), shard(2, {...sample('pass'), loss})], out)
    expect(summary).toMatchObject({exitCode: 0, loss})
    expect(summarySchema.safeParse(JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))).error).toBeUndefined()
    expect(totalsLine(summary)).toMatch(/^LOST/)
    expect(totalsLine(summary)).toMatchInlineSnapshot(
      `"LOST: 3 runs: 1 LOST data (permitted), 2 passed, 0 failed, 0 unknown"`,
    )
    expect(readFileSync(join(out, 'report.md'), 'utf8')).toContain(loss.summary)
  })

  it('fails when one run failed, even if others are missing', () => {
    const failed = shard(2, sample('fail'))
    for (const dirs of [[shard(1), failed], [failed]])
      expect(mergeShards(dirs, out)).toMatchObject({result: 'fail', exitCode: 1})
  })

  it('is unknown without a shard, and every format names what is missing', () => {
    expect(mergeShards([shard(1)], out)).toMatchObject({result: 'unknown', exitCode: 3})
    for (const format of ['json', 'md', 'html'])
      expect(readFileSync(join(out, `report.${format}`), 'utf8')).toContain('2-raft (shard 2/2)')
  })

  it('can be repeated, also if a run has a file of the user', () => {
    const shards = [shard(1), shard(2)]
    writeFileSync(join(shards[0], 'runs/1-wal/notes.txt'), 'mine')
    mergeShards(shards, out)
    expect(mergeShards(shards, out).exitCode).toBe(0)
  })

  it('is unknown when a shard was killed, whose folder can then be reused', () => {
    const killed = shard(1)
    rmSync(join(killed, 'runs/3-chaos/report.json'))
    expect(mergeShards([killed, shard(2)], out)).toMatchObject({exitCode: 3, missing: ['3-chaos (shard 1/2)']})
    expect(makeRunDir('all', {out: killed, atWallMs: 0})).toBe(killed)
  })

  it.each([
    ['has no steps', {schema: 1}],
    ['has no counts', {...sample('pass'), counts: undefined}],
    ['passes with a failed check', {...sample('fail'), result: 'pass', exitCode: 0}],
  ])('does not count a report that %s', (_, report) => {
    expect(mergeShards([shard(1), shard(2, report)], out)).toMatchObject({result: 'unknown', exitCode: 3})
  })

  it.each([
    {index: 1},
    {count: 3},
    {chronik: '0.0.1'},
    {flags: {nodes: 5}},
    {runs: PLAN.slice(1)},
    {runs: [{id: '../x', shard: 2}]},
  ])('refuses a shard with %j', change => {
    const other = shard(2)
    const file = join(other, 'shard.json')
    writeFileSync(file, JSON.stringify({...JSON.parse(readFileSync(file, 'utf8')), ...change}))
    const first = shard(1)
    const {code, message} = refusalOf(() => mergeShards([first, other], out), other)
    expect(code).toBe('CHRONIK_USAGE')
    expect(message.replaceAll(first, 'FIRST')).toMatchSnapshot()
    expect(existsSync(out)).toBe(false)
  })

  it('never writes over an input', () => {
    const first = shard(1)
    symlinkSync(first, out)
    for (const target of [first, out, join(out, 'runs/1-wal'), join(first, 'new'), root])
      expect(() => mergeShards([first], target)).toThrow(USAGE)
    expect(readReport(join(first, 'runs/1-wal'))?.result).toBe('pass')
  })
})
