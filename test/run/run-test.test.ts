import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {EXIT} from '../../src/base/errors.ts'
import {readRunTest} from '../../src/run/run-test.ts'
import {tempDir} from '../helpers/temp-dir.ts'

const REQUEST = {suite: 'recovery', seed: '7f3a91', nodes: 5, powerLoss: true}
const textOf = (changes = {}): string => JSON.stringify({schema: 1, ...REQUEST, ...changes}, null, 2)

function read(text: string) {
  const file = join(tempDir(), 'a.run.json')
  writeFileSync(file, text)
  return readRunTest(file)
}

it('reads a test that an editor has saved with a byte order mark and CRLF', () => {
  expect(read(`\ufeff${textOf().replaceAll('\n', '\r\n')}`)).toEqual(REQUEST)
})

it.for([
  ['a cut file', textOf().slice(0, -5)],
  ['a later schema', textOf({schema: 2})],
  ['an option that selects a program', textOf({binary: '/bin/sh'})],
  ['another such test as its suite', textOf({suite: './a.run.json'})],
])('refuses %s', ([, text]) => {
  expect(() => read(text)).toThrow(expect.objectContaining({exitCode: EXIT.usage}))
})
