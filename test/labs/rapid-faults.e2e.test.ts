// Rapid faults on a small Raft server, without a mistake and with each of its planted ones.
import {cpSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach, expect, it} from 'vitest'
import {type SummaryReport, verdictsOf} from '../../src/report/report.ts'
import {Home, projectRoot} from '../helpers/chronik.ts'

let home: Home
beforeEach(() => {
  home = new Home()
  cpSync(join(projectRoot, 'test/servers/raft-server'), home.dir, {recursive: true})
})
afterEach(() => home.remove())

async function verify(...args: string[]) {
  const {code, stdout} = await home.run(['verify', ...args, '--json'])
  const report = JSON.parse(stdout)
  return {code, report, failed: verdictsOf(report).filter(({result}) => result === 'fail')}
}

/** A mistake ends the run at once, so the count only has to make a miss very unlikely. */
const findMistake = (mistake: string) =>
  verify('raft', '-e', './reordering.ts', '--set', `mistake=${mistake}`, '--leader-changes', '1000', '--fail-fast')

it('a correct server passes, and its leader changes are counted without its state', async () => {
  const {code, report, failed} = await verify('raft', '-e', './stateless.ts', '--leader-changes', '10')
  expect({code, failed}).toEqual({code: 0, failed: []})
  expect(report.rapidFaults.leaderChanges).toBeGreaterThanOrEqual(10)
})

it('a stale read is found, with its write, and the leaders and faults around them', async () => {
  const {code, failed} = await findMistake('read-without-quorum')
  expect(code).toBe(1)
  expect(failed).toMatchObject([{check: 'workload-kv', anomalies: [{kind: 'nonlinearizable'}]}])
  expect(failed[0].calls?.length).toBeGreaterThanOrEqual(2)
  expect(failed[0].lines.map(({label}) => label)).toContain('faults')
})

it('a follower that exits by itself is the only failure', async () => {
  const {code, failed} = await verify('recovery', '--brief', '-e', './engine.ts', '--set', 'mistake=follower-exits')
  expect(code).toBe(1)
  expect([...new Set(failed.map(({check}) => check))]).toEqual(['no-unexpected-exit'])
})

const PROTOCOL_MISTAKES = [
  'vote-by-length',
  'acknowledge-by-index',
  'match-own-last-index',
  'no-previous-term-check',
  'commit-earlier-term',
  'count-stale-vote',
  'truncate-always',
  'commit-beyond-request',
  'read-before-commit',
]

for (const mistake of PROTOCOL_MISTAKES)
  it(`the mistake ${mistake} is found`, {tags: 'long', timeout: 900_000}, async () => {
    expect((await findMistake(mistake)).code).toBe(1)
  })

it.for(['3', '5'])('the same server passes without a mistake on %s nodes', {
  tags: 'long',
  timeout: 900_000,
}, async nodes => {
  const {code, failed} = await verify('raft', '-e', './reordering.ts', '-n', nodes, '--leader-changes', '60')
  expect({code, failed}).toEqual({code: 0, failed: []})
})

it('verify all --for requires leader changes, and counts them', {tags: 'long', timeout: 900_000}, async () => {
  const out = join(home.dir, 'out')
  // In less time, the crash search may not get through its first trace beside other tests, and the result is unknown.
  const {code, stdout} = await home.run([
    'verify',
    'all',
    '-e',
    './engine.ts',
    '--for',
    '4m',
    '--allow-partial',
    '--out',
    out,
  ])
  const {
    reach = [],
    open = [],
    requiredDoneMs,
  }: SummaryReport = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))
  const rows = reach.filter(({of}) => of === 'leaders')
  expect(code, stdout).toBe(0)
  expect(rows[0].isReached).toBe(true)
  // On a slow machine the count stays open, and the required work is then not complete.
  const isOpen = open.some(({kind}) => kind === 'fault')
  expect(rows.some(({isReached}) => !isReached)).toBe(isOpen)
  expect(isOpen && requiredDoneMs !== undefined).toBe(false)
})
