import {join, resolve} from 'node:path'
import {beforeEach, describe, expect, it, vi} from 'vitest'
import {runOptionsOf} from '../../../src/cli/verify/flags.ts'
import {FailureList, lastFailures} from '../../../src/cli/verify/last-failures.ts'
import {rerunCalls} from '../../../src/cli/verify/plan.ts'
import {type RunOptions, type RunRequest, redactRequest} from '../../../src/lab/request.ts'
import type {Report} from '../../../src/report/report.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {sample} from '../../report/sample-report.ts'

let file: string
beforeEach(() => {
  file = join(tempDir(), 'last-failures.json')
})

function report(result: 'pass' | 'fail' | 'unknown', request: Omit<RunRequest, 'seed'> & {seed?: string}): Report {
  return {
    ...sample('pass'),
    result,
    exitCode: ({pass: 0, fail: 1, unknown: 3} as const)[result],
    request: {seed: 'aa', ...request},
  }
}

/** Stores the runs of one command. */
function command(reports: Report[], {isRerun = false} = {}): void {
  const list = new FailureList(isRerun ? lastFailures(file) : [], file)
  for (const one of reports) list.add(one)
}

const storedSuites = (): string[] => lastFailures(file).map(({request}) => request.suite)

describe('the failures of the last command', () => {
  it('are its runs that failed, were unknown or were interrupted, and not those of an earlier command', () => {
    command([report('fail', {suite: 'wal'})])
    command([
      report('fail', {suite: 'raft'}),
      report('pass', {suite: 'recovery'}),
      report('unknown', {suite: 'network'}),
      {...report('pass', {suite: 'chaos'}), interrupted: true},
    ])
    expect(storedSuites()).toEqual(['raft', 'network', 'chaos'])
    command([report('pass', {suite: 'wal'})])
    expect(storedSuites()).toEqual([])
  })

  it('have the first failure of repeated runs on each engine, even if a later run passes', () => {
    command([
      report('fail', {suite: 'raft', seed: 'aa'}),
      report('fail', {suite: 'raft', seed: 'bb'}),
      report('pass', {suite: 'raft', seed: 'cc'}),
      report('fail', {suite: 'raft', seed: 'dd', engine: 'etcd'}),
    ])
    expect(lastFailures(file).map(({request}) => request.seed)).toEqual(['aa', 'dd'])
  })

  it('stay until a rerun has reached them', () => {
    command(['wal', 'raft', 'network'].map(suite => report('fail', {suite})))
    command([report('pass', {suite: 'wal'}), report('fail', {suite: 'raft'})], {isRerun: true})
    expect(storedSuites()).toEqual(['raft', 'network'])
  })

  it('name a lab file also from another directory', () => {
    command([report('fail', {suite: './mine.ts'})])
    const path = resolve('mine.ts')
    expect(storedSuites()).toEqual(['./mine.ts'])
    const cwd = vi.spyOn(process, 'cwd').mockReturnValue('/elsewhere')
    const suites = storedSuites()
    cwd.mockRestore()
    expect(suites).toEqual([path])
  })
})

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
    command([report('fail', {suite: 'durability', ...options})])
    const calls = await rerunCalls(lastFailures(file), [], {})
    expect(calls.map(call => [call.suite, runOptionsOf(call.flags)])).toEqual([['durability', options]])
  })

  it('asks for a redacted value again, and never passes the marker on', async () => {
    const set = ['a=1', 'ssl.key.password=hunter2', 'url=redis://:hunter2@db']
    command([report('fail', redactRequest({suite: 'wal', seed: 'aa', set}).shown)])
    for (const given of [[], [set[1]], [set[2]]])
      await expect(rerunCalls(lastFailures(file), [], {set: given})).rejects.toMatchObject({exitCode: 2})
    expect(await rerunCalls(lastFailures(file), [], {set: set.slice(1)})).toMatchObject([{flags: {set}}])
  })

  it('does not pass without a failure, and gives the command of a run that it cannot repeat', async () => {
    await expect(rerunCalls(lastFailures(file), [], {})).rejects.toMatchObject({code: 'CHRONIK_NOTHING_FAILED'})
    command([{...report('fail', {suite: 'wal', cluster: 'mine'}), again: 'chronik verify wal -c mine'}])
    const refusal = {exitCode: 2, next: 'chronik verify wal -c mine'}
    await expect(rerunCalls(lastFailures(file), [], {})).rejects.toMatchObject(refusal)
  })

  it('does not store a secret that is repeated without its name', () => {
    const parts = {run: 'db --password hunter2 put; echo hunter2', check: 'db login hunter2', set: ['a=hunter2']}
    const app = {flags: {feed: ['login hunter2']}, command: ['service', 'hunter2']}
    expect(JSON.stringify(redactRequest({suite: 'wal', seed: 'aa', ...parts, app}).shown)).not.toContain('hunter2')
  })
})
