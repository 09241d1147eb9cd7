import fc from 'fast-check'
import {expect, it} from 'vitest'
import {highwayHash} from '../../../src/engines/nats/disk/highway-hash.ts'
import {plainHighwayHash} from './plain-highway-hash.ts'

const counting = (length: number): Uint8Array => Uint8Array.from({length}, (_, i) => i + (i >> 8))
const KEY = counting(32)
/** The size of the module's input. */
const INPUT_BYTES = 64 * 1024

it.each([
  [0, 0x907a56de22c26e53n],
  [1, 0x7eab43aac7cddd78n],
  [2, 0xb8d0569ab0b53d62n],
  [3, 0x5c6befab8a463d80n],
  [4, 0xf205a46893007edan],
  [15, 0x40793f86a449f33bn],
  [16, 0xcfab3489f97eb832n],
  [17, 0x19fe67d2c8c5c0e2n],
  [31, 0x9fc7007ccf035a68n],
  [32, 0xa0c964d9ecd580fcn],
  [33, 0x2c90f73ca03181fcn],
  [63, 0xab8eebe9bf2139a0n],
  [64, 0x75542c5d4cd2a6ffn],
])('gives the published hash of the bytes 0, 1, 2 and so on, for a length of %i', (length, expected) => {
  expect([highwayHash(KEY, counting(length)), plainHighwayHash(KEY, counting(length))]).toEqual([expected, expected])
})

it('agrees with the plain implementation for any key and any parts', () => {
  const parts = fc.array(fc.uint8Array({maxLength: 100, size: 'max'}), {maxLength: 4})
  fc.assert(
    fc.property(fc.uint8Array({minLength: 32, maxLength: 32}), parts, (key, parts) => {
      expect(highwayHash(key, ...parts)).toBe(plainHighwayHash(key, Buffer.concat(parts)))
    }),
  )
})

it.each([
  INPUT_BYTES - 1,
  INPUT_BYTES,
  INPUT_BYTES + 1,
  2 * INPUT_BYTES,
  3 * INPUT_BYTES + 17,
])('agrees with it for %i bytes, wherever they are split', length => {
  const bytes = counting(length)
  const expected = plainHighwayHash(KEY, bytes)
  for (const at of [0, 16, INPUT_BYTES - 1, INPUT_BYTES, length])
    expect(highwayHash(KEY, bytes.subarray(0, at), bytes.subarray(at)), `at ${at}`).toBe(expected)
})
