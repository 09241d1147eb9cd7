import {join} from 'node:path'
import {afterAll, expect, it} from 'vitest'
import {Home, projectRoot} from '../helpers/chronik.ts'

const home = new Home()
afterAll(() => home.remove())

it('a port that is taken while its node is down accuses nobody', async () => {
  const run = await home.run(['verify', join(projectRoot, 'test/labs/user-labs/port-taken.ts')])
  expect(run.stdout).toContain('a port is taken')
  expect(run.stdout).toContain(' 0 failed')
  expect(run.code).toBe(4)
})
