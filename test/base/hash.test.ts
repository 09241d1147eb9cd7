import {expect, it} from 'vitest'
import {sameSecret} from '../../src/base/hash.ts'

it.each([
  ['pässword', 'pässword', true],
  ['password', 'passworD', false],
  ['password', 'password\0', false],
  ['', 'password', false],
  ['\ud800', '\ud801', false],
])('sameSecret(%j, %j) is %s', (a, b, expected) => {
  expect(sameSecret(a, b)).toBe(expected)
})
