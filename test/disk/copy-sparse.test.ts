import {
  closeSync,
  mkdirSync,
  openSync,
  readFileSync,
  readlinkSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {copySparse, copySparseTree} from '../../src/disk/copy-sparse.ts'
import {dataEnd} from '../../src/disk/tracer/data-end.ts'
import {tempDir} from '../helpers/temp-dir.ts'

const SIZE = (16 << 20) + 5

it.each([
  ['nowhere', []],
  ['at its start', [0]],
  ['after a gap, and in its last byte', [(1 << 17) - 1, 5 << 20, SIZE - 1]],
])('copies a preallocated file with data %s, and does not store its zeros', (_, positions) => {
  const [source, target] = ['log', 'copy'].map(name => join(tempDir(), name))
  const bytes = Buffer.alloc(SIZE)
  for (const at of positions) bytes[at] = 1
  writeFileSync(source, bytes, {mode: 0o640})
  copySparse(source, target)
  expect(readFileSync(target).equals(bytes)).toBe(true)
  expect(statSync(target).mode).toBe(statSync(source).mode)
  if (process.platform === 'linux') expect(statSync(target).blocks * 512).toBeLessThan(SIZE / 8)
})

it('finds data behind a hole, and does not read the last hole', ({skip}) => {
  skip(process.platform !== 'linux', 'needs Linux')
  const [source, target] = ['log', 'copy'].map(name => join(tempDir(), name))
  const fd = openSync(source, 'w+')
  for (const at of [0, 5 << 20]) writeSync(fd, 'a', at)
  truncateSync(source, SIZE)
  const end = dataEnd(fd)
  closeSync(fd)
  expect(end).toBeGreaterThan(5 << 20)
  expect(end).toBeLessThan(8 << 20)
  copySparse(source, target)
  expect(readFileSync(target).equals(readFileSync(source))).toBe(true)
})

it('copies folders, small files and symbolic links', () => {
  const [source, target] = [tempDir(), join(tempDir(), 'new', 'copy')]
  mkdirSync(join(source, 'wal'))
  writeFileSync(join(source, 'wal', 'log'), 'a')
  symlinkSync('wal/log', join(source, 'current'))
  copySparseTree(source, target)
  expect([readlinkSync(join(target, 'current')), readFileSync(join(target, 'current'), 'utf8')]).toEqual([
    'wal/log',
    'a',
  ])
})
