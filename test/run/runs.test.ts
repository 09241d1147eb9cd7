import {existsSync, mkdirSync, readlinkSync, symlinkSync, writeFileSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {basename, join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {writeReports, writeSummary} from '../../src/report/json.ts'
import {findRun, listRuns, makeRunDir, pointLatest, prune, readReport, readSummary, trim} from '../../src/run/runs.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {sample} from '../report/sample-report.ts'

let root: string
beforeEach(() => {
  root = tempDir()
})

const AT = Date.UTC(2026, 0, 31, 12, 40, 58)

function run(minute: number, result: 'pass' | 'fail' | 'unknown'): string {
  const dir = makeRunDir('recovery', {root, atWallMs: AT + minute * 60_000})
  writeReports(dir, {...sample('pass'), result})
  return dir
}

describe('run folders', () => {
  it('are named by time and suite, two of the same second get two folders', () => {
    expect(makeRunDir('recovery', {root, atWallMs: AT})).toBe(join(root, '2026-01-31T12-40-58Z-recovery'))
    expect(makeRunDir('recovery', {root, atWallMs: AT})).toBe(join(root, '2026-01-31T12-40-58Z-recovery-2'))
  })

  it('latest names the newest, and never a folder elsewhere', () => {
    const first = run(0, 'pass')
    pointLatest(first, root)
    const second = run(1, 'fail')
    pointLatest(second, root)
    expect(readlinkSync(join(root, 'latest'))).toBe('2026-01-31T12-41-58Z-recovery')
    pointLatest(join(tmpdir(), 'elsewhere'), root)
    expect(readlinkSync(join(root, 'latest'))).toBe('2026-01-31T12-41-58Z-recovery')
    expect(findRun(undefined, root).dir).toBe(second)
    expect(findRun('latest', root).dir).toBe(second)
    expect(findRun('2026-01-31T12-40', root).dir).toBe(first)
    expect(findRun(first, root).report?.result).toBe('pass')
    expect(() => findRun('1999', root)).toThrow(
      expect.objectContaining({code: 'CHRONIK_USAGE', message: expect.stringContaining('1999')}),
    )
  })

  it('a folder that sums several runs up is refused with the folder of its worst run', () => {
    const merged = join(root, 'merged')
    mkdirSync(merged)
    const runs = [
      {...sample('pass'), dir: 'runs/1-raft'},
      {...sample('fail'), dir: 'runs/2-network'},
    ]
    writeSummary(merged, {
      schema: 1,
      chronik: '0.0.0',
      required: 1,
      closed: 1,
      open: [],
      result: 'fail',
      exitCode: 1,
      runs,
    })
    expect(() => findRun(merged, root)).toThrow(join(merged, 'runs/2-network'))
  })

  it('a folder without a report is not said to be missing', () => {
    expect(() => findRun(root, root)).toThrow('report.json')
  })

  it('the newest 20 passed and all others stay', () => {
    for (let i = 0; i < 25; i++) run(i, 'pass')
    for (let i = 25; i < 30; i++) run(i, 'fail')
    run(30, 'unknown')
    prune(root)
    const left = listRuns(root)
    expect(left.filter(r => r.report?.result === 'pass')).toHaveLength(20)
    expect(left.filter(r => r.report?.result !== 'pass')).toHaveLength(6)
    expect(left.some(r => r.id.startsWith('2026-01-31T12-44'))).toBe(false)
    expect(left.some(r => r.id.startsWith('2026-01-31T12-45'))).toBe(true)
  })

  it('a run with a permitted loss is kept', () => {
    const dir = run(0, 'pass')
    writeReports(dir, {...sample('pass'), loss: {permitted: true, summary: 'LOST 1 of 1'}})
    for (let i = 1; i <= 20; i++) run(i, 'pass')
    prune(root)
    expect(existsSync(dir)).toBe(true)
  })

  it('a long run that finishes after 20 newer ones is not deleted at once', () => {
    for (let i = 1; i <= 20; i++) run(i, 'pass')
    const long = run(0, 'pass')
    pointLatest(long, root)
    prune(root)
    expect(findRun('latest', root).dir).toBe(long)
  })

  it('what sums several runs up stays as long as one of them does', () => {
    const dir = makeRunDir('side-by-side', {root, atWallMs: AT + 3_600_000})
    const runs = [run(0, 'pass'), run(1, 'pass')].map(at => ({...sample('pass'), dir: `../${basename(at)}`}))
    writeSummary(dir, {
      schema: 1,
      chronik: '0.0.0',
      required: 1,
      closed: 1,
      open: [],
      result: 'pass',
      exitCode: 0,
      runs,
    })
    expect(listRuns(root)[0]).toMatchObject({dir, report: undefined})
    for (let i = 2; i < 21; i++) run(i, 'pass')
    prune(root)
    expect(readSummary(dir)?.runs).toHaveLength(2)
    run(21, 'pass')
    prune(root)
    expect(existsSync(dir)).toBe(false)
  })

  it('a passed run keeps all but data and logs of the nodes', () => {
    const dir = run(0, 'pass')
    mkdirSync(join(dir, 'nodes', 'n1'), {recursive: true})
    writeFileSync(join(dir, 'suite-host.log'), '')
    writeFileSync(join(dir, 'history.jsonl'), '')
    trim(dir)
    expect(existsSync(join(dir, 'nodes'))).toBe(false)
    expect(existsSync(join(dir, 'suite-host.log'))).toBe(false)
    for (const kept of ['report.json', 'report.md', 'report.xml', 'history.jsonl'])
      expect(existsSync(join(dir, kept)), kept).toBe(true)
  })

  it('an old run to which the user has added a file is kept', () => {
    const dir = run(0, 'pass')
    writeFileSync(join(dir, 'notes.txt'), 'mine')
    for (let i = 1; i <= 20; i++) run(i, 'pass')
    prune(root)
    expect(readReport(dir)).toBeDefined()
  })

  it('folders that are not ours are passed over', () => {
    mkdirSync(join(root, 'notes'))
    symlinkSync(tmpdir(), join(root, '2026-01-31T12-00-00Z-link'))
    mkdirSync(join(root, '2026-01-31T12-00-01Z-cut'))
    expect(listRuns(root).map(r => [r.id, r.report])).toEqual([['2026-01-31T12-00-01Z-cut', undefined]])
  })

  it('a report that was changed by hand is read whole or not at all', () => {
    const {steps, ...rest} = sample('fail')
    const read = (report: object): unknown => {
      writeFileSync(join(root, 'report.json'), `\ufeff${JSON.stringify(report)}`)
      return readReport(root)
    }
    expect(read({...rest, steps})).toEqual({...rest, steps})
    expect(read({...rest, steps: [{number: 1}]})).toBeUndefined()
    expect(read({...rest, steps: [{...steps[0], checks: [{number: '1.1'}]}]})).toBeUndefined()
  })
})
