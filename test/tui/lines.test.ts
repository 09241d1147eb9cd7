import fc from 'fast-check'
import {expect, it} from 'vitest'
import {cells, cut, cutMiddle, fitted, plainText, span} from '../../src/tui/lines.ts'

it('truncated text is never wider than the limit', () => {
  const text = fc.string({
    unit: fc.constantFrom('a', ' ', '─', '✓', '漢', '😀', '❤️', '🇩🇪', 'e\u0301', '\n', '\u001b[31m'),
  })
  fc.assert(
    fc.property(text, text, fc.nat(12), (a, b, width) => {
      for (const result of [cut(a, width), cutMiddle(a, width), plainText(fitted([span(a), span(b)], width))])
        expect(cells(result), result).toBeLessThanOrEqual(width)
    }),
    {numRuns: 500, seed: 1},
  )
})

it('a row that is cut exactly between two spans ends in an ellipsis', () => {
  expect(plainText(fitted([span('abc'), span('d')], 3))).toBe('ab…')
  expect(plainText(fitted([span('abc'), span('')], 3))).toBe('abc')
})
