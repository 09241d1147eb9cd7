import {describe, expect, it} from 'vitest'
import {limitsOf} from '../../../src/search/crash/trace/limits.ts'
import {type Tree, UNAVAILABLE} from '../power-loss/undo/machine.ts'
import {MAP, PAGES, traceWith} from './model.setup.ts'

describe.for(['preload', 'ptrace'] as const)('%s', mechanism => {
  const test = it.skipIf(UNAVAILABLE[mechanism])

  const traced = (files: Tree, code: string) => traceWith(mechanism, files, code)

  test('sees a large mapped file only at its syncs after a while, and says so', async () => {
    const {history, steps, difference} = await traced(
      {...PAGES, large: 'o'.repeat(64 << 20)},
      `${MAP}; large = mmap.mmap(rw('large'), 0)
for _ in range(100): os.pwrite(log, b'x', 0)
large[0] = m[0] = 1; sync('.'); large.flush()`,
    )
    expect([[...history.unobserved.values()], limitsOf([history]).length, difference]).toEqual([
      ['large'],
      1,
      undefined,
    ])
    expect(steps.slice(100)).toEqual(['write m at 0 > never', 'fsync ./', 'write large at 0 > 103', 'msync large'])
  })
})
