// Rapid faults on a small Raft server, without a mistake and with each of its planted ones.
import {expect} from 'vitest'
import {sampledTests} from '../helpers/sampled-tests.ts'
import {findMistake, home, verify} from './rapid-faults.setup.ts'

const slow = sampledTests()

slow('a correct server passes, and its leader changes are counted without its state', async () => {
  const {code, report, failed} = await verify('raft', '-e', './stateless.ts', '--leader-changes', '10')
  expect({code, failed}).toEqual({code: 0, failed: []})
  expect(report.rapidFaults.leaderChanges).toBeGreaterThanOrEqual(10)
})

slow('leader changes are counted with `isLeader` in place of `state`', async () => {
  const {code, report, failed} = await verify('raft', '-e', './with-is-leader.ts', '--leader-changes', '3')
  expect({code, failed}).toEqual({code: 0, failed: []})
  expect(report.rapidFaults.leaderChanges).toBeGreaterThanOrEqual(3)
})

slow('a stale read is found, with its write, and the leaders and faults around them', async () => {
  const {code, failed} = await findMistake('read-without-quorum')
  expect(code).toBe(1)
  expect(failed).toMatchObject([{check: 'workload-kv', anomalies: [{kind: 'nonlinearizable'}]}])
  expect(failed[0].calls?.length).toBeGreaterThanOrEqual(2)
  const {broken, events = []} = failed[0].story ?? {}
  expect(broken).toBeUndefined()
  expect(events.map(({source}) => source)).toEqual(expect.arrayContaining(['client', 'state', 'fault']))
})

slow('a finding begins with the broken rule, and `report check` finds it again', async () => {
  const {code, failed} = await findMistake('vote-by-length')
  expect(code).toBe(1)
  expect(failed[0]).toMatchObject({check: 'raft-rules', story: {broken: {rule: 'vote-for-current-log'}}})
  expect(failed[0].nodes).toEqual([failed[0].story?.broken?.node])
  const again = await home.run(['report', 'check', 'latest', '--json'])
  expect(JSON.parse(again.stdout).checks).toContainEqual(expect.objectContaining({check: 'raft-rules', now: 'fail'}))
  const saved = await home.run(['finding', 'save', 'latest', failed[0].number])
  expect(saved).toMatchObject({code: 0, stderr: expect.stringContaining('--runs')})
})

slow('a follower that exits by itself is the only failure', async () => {
  const {code, failed} = await verify('recovery', '--brief', '-e', './engine.ts', '--set', 'mistake=follower-exits')
  expect(code).toBe(1)
  expect([...new Set(failed.map(({check}) => check))]).toEqual(['no-unexpected-exit'])
})
