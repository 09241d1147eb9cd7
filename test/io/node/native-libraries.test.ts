import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {sha256Hex} from '../../../src/base/hash.ts'
import {packageRoot} from '../../../src/base/package-root.ts'

it('the tracers and libraries were built from the current C sources', () => {
  const dir = join(packageRoot(), 'native')
  const recorded = readFileSync(join(dir, 'SHA256SUMS'), 'utf8').trim().split('\n')
  const actual = readdirSync(dir)
    .filter(name => name !== 'SHA256SUMS')
    .map(name => `${sha256Hex(readFileSync(join(dir, name)))}  ${name}`)
  expect(actual.sort(), 'run native/build.sh').toEqual(recorded.sort())
})
