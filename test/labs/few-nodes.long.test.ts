import {afterAll, beforeAll, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'

let home: Home
beforeAll(() => {
  home = new Home()
})
afterAll(async () => {
  await home.remove()
})

it('recovery passes on one node, without the steps that need a failover', async () => {
  const done = await home.run(['verify', 'recovery', '-n', '1'])
  expect(done.code, done.stdout).toBe(0)
  expect(done.stdout).toMatch(/^n\/a {3}2 {2}leader failover +the cluster has only one node$/m)
  expect(done.stdout).toMatch(/based on client history, Raft state and disk contents; single node\n?$/)
})
