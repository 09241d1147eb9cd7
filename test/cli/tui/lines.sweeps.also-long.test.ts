import fc from 'fast-check'
import {expect, it} from 'vitest'
import {abridged, cells, cut, cutMiddle, fitted, plainText, span} from '../../../src/cli/tui/lines.ts'
import {sized} from '../../helpers/sized.ts'

it('truncated text is never wider than the limit', () => {
  const text = fc.string({
    unit: fc.constantFrom('a', ' ', '─', '✓', '漢', '😀', '❤️', '🇩🇪', 'e\u0301', '\n', '\u001b[31m'),
  })
  fc.assert(
    fc.property(text, text, fc.nat(12), (a, b, width) => {
      for (const result of [
        cut(a, width),
        abridged(a, width),
        cutMiddle(a, width),
        plainText(fitted([span(a), span(b)], width)),
      ])
        expect(cells(result), result).toBeLessThanOrEqual(width)
    }),
    {numRuns: sized({ci: 50, long: 500}), seed: 1},
  )
})

it('a row that is cut exactly between two spans ends in an ellipsis', () => {
  expect(plainText(fitted([span('abc'), span('d')], 3))).toBe('ab…')
  expect(plainText(fitted([span('abc'), span('')], 3))).toBe('abc')
})

it.each([
  [70, 'n1 was leader of orders/0; killed; n2 leads term 2 after 216 ms'],
  [60, 'n1 was leader of orders/0; …; n2 leads term 2 after 216 ms'],
  [40, '…; killed; n2 leads term 2 after 216 ms'],
  [35, '…; n2 leads term 2 after 216 ms'],
  [20, 'n1 was leader of …'],
])('a result in %i columns keeps its words and numbers whole', (width, expected) => {
  expect(abridged('n1 was leader of orders/0; killed; n2 leads term 2 after 216 ms', width)).toBe(expected)
})
