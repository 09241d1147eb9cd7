import {expect, it} from 'vitest'
import {nodeNames} from '../../src/base/node-names.ts'

const from = (first: number, last: number): number[] => Array.from({length: last - first + 1}, (_, i) => first + i)

it('up to nine nodes are all named; of ten or more in a row, the first and the last', () => {
  expect(nodeNames(from(1, 9))).toBe('n1 n2 n3 n4 n5 n6 n7 n8 n9')
  expect(nodeNames([...from(1, 19), 21, 22, ...from(30, 51)])).toBe('n1-n19 n21 n22 n30-n51')
  expect([nodeNames([3, 1]), nodeNames([])]).toEqual(['n3 n1', ''])
})
