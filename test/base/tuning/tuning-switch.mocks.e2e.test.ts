import {readdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {setFlagsFromString} from 'node:v8'
import {expect, it, vi} from 'vitest'
import {compileCached} from '../../../src/base/tuning/code-cache.ts'
import {tuneNodeHeap} from '../../../src/base/tuning/node-heap.ts'
import {optimiseLater} from '../../../src/base/tuning/optimise-later.ts'
import {keepHeapSmall} from '../../../src/base/tuning/small-heap.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

vi.mock('node:v8', async original => ({...(await original<object>()), setFlagsFromString: vi.fn()}))

it('with CHRONIK_NO_TUNING, no V8 flag is changed and no bytecode is cached', async () => {
  const dir = tempDir()
  vi.stubEnv('CHRONIK_NO_TUNING', '1')
  writeFileSync(join(dir, 'program.js'), '1 + 1')
  expect(compileCached(join(dir, 'program.js')).runInThisContext()).toBe(2)
  await import('../../../src/base/tuning/young-generation.ts')
  tuneNodeHeap()
  keepHeapSmall()
  optimiseLater({forMs: 1})
  expect(setFlagsFromString).not.toHaveBeenCalled()
  expect(readdirSync(dir)).toEqual(['program.js'])
})
