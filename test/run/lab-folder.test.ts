import {mkdirSync, symlinkSync, writeFileSync} from 'node:fs'
import {dirname, join, relative} from 'node:path'
import {expect, it} from 'vitest'
import {testFilesIn} from '../../src/run/suites.ts'
import {tempDir} from '../helpers/temp-dir.ts'

it('a folder of tests has those of its subfolders, but no helpers', () => {
  const top = tempDir()
  const test = 'export default lab()'
  const files = {
    'a.ts': test,
    'wal/b.ts': test,
    'wal/old/c.mjs': 'const one = lab(); export {one as default}',
    'wal/d.run.json': '{}',
    'wal/helper.ts': 'export const size = 1',
    '_engines/mine.ts': test,
    'node_modules/x/index.js': test,
  }
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(top, name)), {recursive: true})
    writeFileSync(join(top, name), text)
  }
  symlinkSync(top, join(top, 'wal', 'loop'))
  expect(testFilesIn(top).map(file => relative(top, file))).toEqual([
    'a.ts',
    'wal/b.ts',
    'wal/d.run.json',
    'wal/old/c.mjs',
  ])
})
