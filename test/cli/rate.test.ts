import {expect, it} from 'vitest'
import {formatRate} from '../../src/base/units.ts'
import {parseRate} from '../../src/cli/rate.ts'

it('a rate is per second or per minute, and is printed in a form that parses', () => {
  expect(['50', '50/s', '300/m', '7/m'].map(text => formatRate(parseRate(text)))).toEqual([
    '50/s',
    '50/s',
    '5/s',
    '7/m',
  ])
  for (const text of ['', '0', '-1', '1.5/s', '5/h']) expect(() => parseRate(text)).toThrow(`"${text}"`)
  expect(() => parseRate('101', {max: 100})).toThrowErrorMatchingInlineSnapshot(
    `[ChronikError: 101 is above the maximum of 100/s]`,
  )
  expect(() => parseRate('90/m', {whole: true})).toThrowErrorMatchingInlineSnapshot(
    `[ChronikError: 90/m is not a whole number per second]`,
  )
})
