import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {repeatedLineIn} from '../../../src/cluster/output/repeated-line.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const loop = (times: number): string =>
  Array.from({length: times}, (_, at) => `2027-01-01T10:00:0${at}.000Z installed snapshot ${at}\n`).join('')

it.for<[string, string, number, string?]>([
  ['a line that differs only in numbers', `started\n${loop(6)}stopping\n`, 0, 'installed snapshot 5'],
  ['too few repetitions', loop(4), 0, undefined],
  ['repetitions before the step', `${loop(6)}idle\n`, loop(6).length, undefined],
  ['a log that was emptied during the step', loop(6), 1e6, 'installed snapshot 5'],
])('%s', ([, text, from, line]) => {
  const file = join(tempDir(), 'n1.log')
  writeFileSync(file, text)
  expect(repeatedLineIn(file, from)).toBe(line)
})
