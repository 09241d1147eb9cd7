import {execFileSync} from 'node:child_process'
import {symlinkSync} from 'node:fs'
import {delimiter, join} from 'node:path'
import {expect, it, vi} from 'vitest'
import {executable, isProgram} from '../../../../src/base/io/node/on-path.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

function loopOfLinks(): string {
  const dir = tempDir()
  symlinkSync('loop', join(dir, 'loop'))
  return join(dir, 'loop')
}

it('a path that cannot be resolved is no program', () => {
  const paths = [join(loopOfLinks(), 'sh'), join(process.execPath, 'sh'), process.execPath]
  expect(paths.map(isProgram)).toEqual([false, false, true])
})

it('a program starts although an earlier directory on PATH cannot be resolved', () => {
  vi.stubEnv('PATH', [loopOfLinks(), process.env.PATH].join(delimiter))
  expect(execFileSync(executable('echo'), ['started'], {encoding: 'utf8'})).toBe('started\n')
  expect(['./echo', 'no-such-program'].map(executable)).toEqual(['./echo', 'no-such-program'])
})
