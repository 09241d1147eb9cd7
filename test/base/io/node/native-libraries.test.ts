import {readdirSync, readFileSync, statSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {sha256Hex} from '../../../../src/base/hash.ts'
import {packageRoot} from '../../../../src/base/package-root.ts'
import {LIBRARY_SOURCES} from '../../../../src/disk/tracer/library.ts'

it.each([
  {folder: 'native', recursive: false},
  {folder: 'native/dwarf', recursive: true},
  {folder: 'native/highway', recursive: true},
])('the binaries in $folder were built from the current sources', ({folder, recursive}) => {
  const dir = join(packageRoot(), folder)
  const recorded = readFileSync(join(dir, 'SHA256SUMS'), 'utf8').trim().split('\n')
  const actual = readdirSync(dir, {recursive, encoding: 'utf8'})
    .filter(name => name !== 'SHA256SUMS' && statSync(join(dir, name)).isFile())
    .map(name => `${sha256Hex(readFileSync(join(dir, name)))}  ${name}`)
  expect(actual.sort(), `run: npm run binaries -- --write ${folder}`).toEqual(recorded.sort())
})

it("a machine's own compiler gets the sources of the shipped library", () => {
  const script = readFileSync(join(packageRoot(), 'native/build.sh'), 'utf8')
  const lists = script.split('\n').filter(line => /^shared=|for source in/.test(line))
  expect(LIBRARY_SOURCES).toEqual(lists.join(' ').match(/[\w-]+\.c\b/g))
})
