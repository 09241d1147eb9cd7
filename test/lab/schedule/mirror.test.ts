import {mkdirSync, readdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it, onTestFinished} from 'vitest'
import {Mirror} from '../../../src/lab/schedule/recording/mirror.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const operation = (kind: string, path: string, more = {}) => ({kind, path, to: '', error: 0, ...more}) as never
const write = (path: string, at: number, text: string) => operation('write', path, {at, data: Buffer.from(text)})

/** `meanwhile`: the operations that the node makes during each attempt to copy its directory. */
function mirrorOf(...meanwhile: unknown[][]) {
  const root = tempDir()
  mkdirSync(join(root, 'node'))
  writeFileSync(join(root, 'node/log'), 'abc')
  const control = {traceBytes: 0, setRecordsData() {}, readFrom: () => ({end: 0, operations: meanwhile.shift() ?? []})}
  const mirror = new Mirror(join(root, 'node'), control as never, join(root, 'mirror'))
  onTestFinished(() => mirror.end())
  mirror.begin()
  const files = () =>
    Object.fromEntries(readdirSync(mirror.dir).map(name => [name, readFileSync(join(mirror.dir, name), 'latin1')]))
  return {mirror, files}
}

it('repeats writes, truncations and replacements', () => {
  const {mirror, files} = mirrorOf()
  const operations = [
    write('log', 3, 'def'),
    operation('truncate', 'log', {at: 4}),
    operation('create', 'state.tmp'),
    write('state.tmp', 0, 'term 2'),
    operation('rename', 'state.tmp', {to: 'state'}),
    operation('allocate', 'log', {at: 0, length: 6}),
    operation('unlink', 'log', {error: 5}),
  ]
  expect(operations.every(one => mirror.apply(one))).toBe(true)
  expect(files()).toEqual({log: 'abcd\0\0', state: 'term 2'})
})

it('writes to the new file after a name has been used again', () => {
  const {mirror, files} = mirrorOf()
  const operations = [write('log', 0, 'x'), operation('rename', 'log', {to: 'old'}), operation('create', 'log')]
  for (const one of [...operations, write('log', 0, 'new')]) mirror.apply(one)
  expect(files()).toEqual({log: 'new', old: 'xbc'})
})

it('cannot follow a power loss, or an operation on a file that it lacks', () => {
  const {mirror} = mirrorOf()
  expect([operation('power-loss', ''), operation('unlink', 'other')].map(one => mirror.apply(one))).toEqual([
    false,
    false,
  ])
})

it('repeats a write that was made during the copy', () => {
  const {mirror, files} = mirrorOf([write('log', 3, 'd')])
  expect([mirror.isFollowing, files()]).toEqual([true, {log: 'abcd'}])
})

it('copies again if a name has changed during the copy, and gives up if that goes on', () => {
  const renamed = [operation('rename', 'log', {to: 'old'})]
  const {mirror, files} = mirrorOf(renamed)
  expect([mirror.isFollowing, files()]).toEqual([true, {log: 'abc'}])
  expect(mirrorOf(...Array(5).fill(renamed)).mirror.isFollowing).toBe(false)
})
