import {mkdtempSync, rmSync, symlinkSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {expect, it, onTestFinished} from 'vitest'
import {isProgram} from '../../../src/io/node/on-path.ts'

it('a path that cannot be resolved is no program', () => {
  const dir = mkdtempSync(join(tmpdir(), 'chronik-path-'))
  onTestFinished(() => rmSync(dir, {recursive: true}))
  symlinkSync('loop', join(dir, 'loop'))
  const paths = [join(dir, 'loop', 'sh'), join(process.execPath, 'sh'), process.execPath]
  expect(paths.map(isProgram)).toEqual([false, false, true])
})
