import {expect, it} from 'vitest'
import {errorKind} from '../../src/base/error-kind.ts'

it.each([
  ['fatal: bad object 4f2a: not found', 'fatal: bad object *'],
  ['"unable to load segment in DIR/q: file 0005.dque is corrupted: EOF"', 'unable to load segment in *'],
  ["KeyError: 'alice'", 'KeyError: *'],
  ["open data/1.log: can't read the header: EOF", "open *: can't read the header"],
  ['config holds [ne w]', 'config holds *'],
  ['', ''],
])('%j is of the kind %j', (message, kind) => expect(errorKind(message)).toBe(kind))

it('is short for any message', () => {
  expect(errorKind(`${'"x'.repeat(1e6)} ${'y'.repeat(1e6)}`).length).toBeLessThanOrEqual(100)
})
