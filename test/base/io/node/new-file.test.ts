import {existsSync, readFileSync, symlinkSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {saveNewFile} from '../../../../src/base/io/node/new-file.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

it('a new file replaces no file, is written through no link, and is written only once', () => {
  const folder = tempDir()
  writeFileSync(join(folder, 'seed.json'), 'mine')
  symlinkSync(join(folder, 'missing'), join(folder, 'seed-2.json'))
  const save = () => saveNewFile({folder, name: 'seed', extension: 'json'}, name => name)
  const file = join(folder, 'seed-3.json')
  expect([save(), save()]).toEqual([
    {file, isNew: true},
    {file, isNew: false},
  ])
  expect(readFileSync(join(folder, 'seed.json'), 'utf8')).toBe('mine')
  expect(existsSync(join(folder, 'missing'))).toBe(false)
})
