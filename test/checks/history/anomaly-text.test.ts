import {expect, it} from 'vitest'
import type {AnomalyKind} from '../../../src/checks/history/anomaly.ts'
import {anomalyText} from '../../../src/checks/history/anomaly-text.ts'

const textOf = (kind: AnomalyKind) =>
  anomalyText({kind, key: 't/0', value: 'v7', text: 'as found', operations: []}, {offsets: 'it is a store'})

it.each([
  'deleted-read',
  'nonmonotonic-send',
  'realtime-order',
  'read-above-high-watermark',
] as const)('without offsets, %s is not described as a value that has vanished', kind =>
  expect(textOf(kind)).toBe('as found'))

it('without offsets, a value that has vanished is described without them', () => {
  expect(textOf('vanished')).toMatch(/^v7 /)
})
