import {execFileSync, spawnSync} from 'node:child_process'
import {join} from 'node:path'
import type {TestContext} from 'vitest'
import {onPath} from '../../../src/base/io/node/on-path.ts'
import {Elf, u64} from '../../../src/disk/source-lines/elf.ts'
import {directoryWith, fixture, linesAt} from './binaries.ts'

const AT_ENTRY = 9

export function check(flags: string[], {skip, expect}: TestContext): void {
  skip(process.platform !== 'linux' || !onPath('go'), 'needs Go on Linux')
  const program = join(directoryWith({}), 'store')
  execFileSync('go', ['build', '-buildvcs=false', ...flags, '-o', program], {cwd: fixture('go')})
  const {stdout: vector, stderr} = spawnSync(program)
  const entryAt = Array.from({length: vector.length / 16}, (_, nth) => 16 * nth).find(
    at => u64(vector, at) === AT_ENTRY,
  )!
  const bias = u64(vector, entryAt + 8) - u64(new Elf(program).read(24, 8), 0)
  const returns = String(stderr).split('\n').map(Number).filter(Boolean)
  // Go lists an address for each inlined call too, so frames repeat.
  const frames = returns.map(address =>
    linesAt(program, [address - bias - 1]).frames.map(it => `${it.file}:${it.line}`),
  )
  expect([...new Set(frames.flat())]).toEqual(['wal/wal.go:14', 'wal/wal.go:18', 'main.go:10', 'main.go:15'])
  expect(frames).toContainEqual(['main.go:10', 'main.go:15'])
  expect(linesAt(program, [returns[0] - bias - 1]).frames[0]).toMatchObject({
    function: 'wal.(*Log).record',
    package: {name: 'store'},
  })
}
