import {join} from 'node:path'
import {afterAll, expect, it} from 'vitest'
import {Home, projectRoot} from '../helpers/chronik.ts'

const home = new Home()
afterAll(() => home.remove())

it('a port that is taken while its node is down accuses nobody', async () => {
  const run = await home.run(['verify', join(projectRoot, 'test/labs/user-labs/port-taken.ts'), '-n', '1', '--json'])
  expect(JSON.parse(run.stdout)).toMatchObject({
    counts: {failed: 0},
    error: {code: 'CHRONIK_NODE_FAILED', message: expect.stringContaining('EADDRINUSE')},
  })
  expect(run.code).toBe(4)
})
