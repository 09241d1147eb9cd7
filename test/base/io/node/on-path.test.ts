import {execFileSync} from 'node:child_process'
import {mkdtempSync, rmSync, symlinkSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {delimiter, join} from 'node:path'
import {expect, it, onTestFinished, vi} from 'vitest'
import {executable, isProgram} from '../../../../src/base/io/node/on-path.ts'

function loopOfLinks(): string {
  const dir = mkdtempSync(join(tmpdir(), 'chronik-path-'))
  onTestFinished(() => rmSync(dir, {recursive: true}))
  symlinkSync('loop', join(dir, 'loop'))
  return join(dir, 'loop')
}

it('a path that cannot be resolved is no program', () => {
  const paths = [join(loopOfLinks(), 'sh'), join(process.execPath, 'sh'), process.execPath]
  expect(paths.map(isProgram)).toEqual([false, false, true])
})

it('a program starts although an earlier directory on PATH cannot be resolved', () => {
  vi.stubEnv('PATH', [loopOfLinks(), process.env.PATH].join(delimiter))
  onTestFinished(() => void vi.unstubAllEnvs())
  expect(execFileSync(executable('echo'), ['started'], {encoding: 'utf8'})).toBe('started\n')
  expect(['./echo', 'no-such-program'].map(executable)).toEqual(['./echo', 'no-such-program'])
})
