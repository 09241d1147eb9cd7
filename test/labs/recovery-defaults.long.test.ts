// `verify recovery` without flags, on a Raft server that chronik knows only by its `state`.
import {join} from 'node:path'
import {afterAll, expect} from 'vitest'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {Home, projectRoot} from '../helpers/chronik.ts'
import {sampledTests} from '../helpers/sampled-tests.ts'

const slow = sampledTests()

const ENGINE = join(projectRoot, 'test/servers/raft-server/engine.ts')

const home = new Home()
afterAll(() => home.remove())

async function recovery(...flags: string[]) {
  const {code, stdout} = await home.run(['verify', 'recovery', '-e', ENGINE, '--fail-fast', '--json', ...flags])
  const report: Report = JSON.parse(stdout)
  const checksWith = (result: string) => verdictsOf(report).flatMap(one => (one.result === result ? one.check : []))
  return {code, report, passed: checksWith('pass'), failed: checksWith('fail')}
}

slow('passes the correct server, with its votes, its leaders and a power loss checked', async () => {
  const {code, passed, report} = await recovery()
  expect(code).toBe(0)
  expect(passed).toEqual(expect.arrayContaining(['vote-kept', 'leader-has-committed']))
  expect(report.steps.find(({id}) => id === 'power-loss')?.result).toBe('pass')
})

slow('fails a server that forgets the votes that it has granted', async () => {
  const {code, failed} = await recovery('--set', 'mistake=granted-vote-not-recovered')
  expect([code, failed]).toEqual([1, ['vote-kept']])
})

slow('fails a server that never makes the fsync that it promises', async () => {
  const {code, report} = await recovery('--brief', '--set', 'mistake=never-syncs')
  expect(code).toBe(1)
  expect(report.steps.slice(0, 2).map(({result}) => result)).toEqual(['pass', 'pass'])
  expect(report.records?.lost).toBeGreaterThan(0)
})
