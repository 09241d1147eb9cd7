import {fileURLToPath} from 'node:url'
import {execa} from 'execa'
import {expect, it} from 'vitest'

const program = fileURLToPath(new URL('../../helpers/loaded-heap.ts', import.meta.url))

it('a node under load frees old buffers early, and keeps its optimised code when it does', async () => {
  const flags = ['--import', 'tsx', '--no-warnings', '--max-semi-space-size=1', '--trace-deopt']
  const {stderr, stdout} = await execa(process.execPath, [...flags, program], {timeout: 50_000})
  expect(Number(stderr)).toBeLessThan(32 * 1024 * 1024)
  const thrownAway = stdout.split('\n').filter(line => line.includes('checkRecords') && line.includes('weak objects'))
  // V8 may do so once by itself; with gc() it happens at every collection.
  expect(thrownAway.length).toBeLessThan(3)
}, 60_000)
