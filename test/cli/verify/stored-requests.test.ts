import {mkdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {runOptionsOf} from '../../../src/cli/verify/flags.ts'
import {failedCalls, mergeSettings} from '../../../src/cli/verify/stored-requests.ts'
import {type RunOptions, redactRequest} from '../../../src/lab/request.ts'
import type {Report} from '../../../src/report/report.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {sample} from '../../report/sample-report.ts'

let root: string
beforeEach(() => {
  root = tempDir()
})

function stored(hour: number, report: Partial<Report>): void {
  const dir = join(root, `2026-01-31T${String(hour).padStart(2, '0')}-00-00Z-x`)
  mkdirSync(dir)
  writeFileSync(join(dir, 'report.json'), JSON.stringify({...sample('pass'), request: undefined, ...report}))
}

describe('rerun-failed', () => {
  it('repeats every option of the stored request, whatever the printed command says', async () => {
    const options = {
      nodes: 5,
      controllers: 0,
      engine: "/it's mine.ts",
      kafkaHome: '/k',
      set: ['a=1', 'b=--rate 5'],
      noRerun: true,
      powerLoss: true,
      rate: 50 / 60,
      seed: 'aa',
    } satisfies RunOptions
    stored(1, {result: 'fail', again: 'reworded', request: {suite: 'durability', ...options}})
    const calls = await failedCalls(root)
    expect(calls.map(call => [call.suite, runOptionsOf(call.flags)])).toEqual([['durability', options]])
  })

  it('asks for a redacted value again, and never passes the marker on', async () => {
    const set = ['a=1', 'ssl.key.password=hunter2', 'url=redis://:hunter2@db']
    stored(1, {result: 'fail', request: redactRequest({suite: 'wal', seed: 'aa', set}).shown})
    const [{flags}] = await failedCalls(root)
    for (const given of [[], [set[1]], [set[2]]])
      expect(() => mergeSettings(flags.set, given)).toThrow(expect.objectContaining({exitCode: 2}))
    expect(mergeSettings(flags.set, set.slice(1))).toEqual(set)
  })

  it('does not store a secret that is repeated without its name', () => {
    const parts = {run: 'db --password hunter2 put; echo hunter2', check: 'db login hunter2', set: ['a=hunter2']}
    const app = {flags: {feed: ['login hunter2']}, command: ['service', 'hunter2']}
    expect(JSON.stringify(redactRequest({suite: 'wal', seed: 'aa', ...parts, app}).shown)).not.toContain('hunter2')
  })
})

describe('rerun-failed, on reports that have only a command', () => {
  it('repeats a run on its engine, even after the suite has passed on another', async () => {
    stored(1, {
      result: 'fail',
      again: "chronik verify recovery --engine '/my dir/mine.ts' --binary /b --rate 20/s --seed aa",
    })
    stored(2, {result: 'pass', again: 'chronik verify recovery --seed bb'})
    expect(await failedCalls(root)).toMatchObject([{flags: {engine: '/my dir/mine.ts', binary: '/b', rate: 20}}])
  })

  it('takes the newest run of each suite and file, where it did not pass, as it was run', async () => {
    stored(1, {result: 'fail', again: 'chronik verify recovery --seed aa', seed: 'aa'})
    stored(2, {result: 'pass', again: 'chronik verify recovery --seed bb', seed: 'bb'})
    stored(3, {
      result: 'fail',
      again: "chronik verify './it'\\''s mine.ts' --plant W01 --seed cc",
      seed: 'cc',
      plant: 'W01',
    })
    stored(4, {result: 'pass', interrupted: true, again: 'chronik verify raft --seed dd', seed: 'dd'})
    stored(5, {
      result: 'fail',
      again: 'chronik verify wal -c mine --seed ee',
      cluster: {scratch: false, name: 'mine', nodes: 3, engine: 'embedded'},
    })
    const program = {command: 'node billing.js', instances: 2}
    stored(6, {
      result: 'fail',
      again: 'chronik verify app --input orders --output invoices --seed ff -- node billing.js',
      cluster: {scratch: true, name: 'scratch', nodes: 3, engine: 'embedded', program},
    })
    expect(await failedCalls(root)).toEqual([
      {suite: 'raft', flags: {seed: 'dd'}},
      {suite: "./it's mine.ts", flags: {seed: 'cc', plant: 'W01'}},
    ])
    expect(await failedCalls(join(root, 'none'))).toEqual([])
  })
})
