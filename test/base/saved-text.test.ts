import {expect, it} from 'vitest'
import {EXIT} from '../../src/base/errors.ts'
import {savedText} from '../../src/base/saved-text.ts'

const TEXT = 'a=1\nname=Zoë \ufffd😀\n'
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le')

it.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16LE with a mark', utf16(`\ufeff${TEXT}`)],
  ['UTF-16BE with a mark', utf16(`\ufeff${TEXT}`).swap16()],
])('reads %s', (_, bytes) => {
  expect(savedText(bytes, 'f')).toBe(TEXT)
})

it.each([
  ['Latin-1', Buffer.from('a=1\nZoë', 'latin1'), /^\D*2\b.* f\b.*UTF-8/],
  ['UTF-16 that is cut short', utf16('\ufeffa\nb\nc').subarray(0, -1), /^\D*3\b.* f\b.*UTF-16LE/],
  ['a lone surrogate', utf16('\ufeff\ud800a').swap16(), /^\D*1\b.* f\b.*UTF-16BE/],
  ['UTF-16 without a mark', utf16('a=1'), /^\D*1\b.* f\b.*NUL/],
  ['UTF-32', Buffer.from('fffe000061000000', 'hex'), /^\D*1\b.* f\b.*NUL/],
])('refuses %s, and names the line and the cause', (_, bytes, message) => {
  expect(() => savedText(bytes, 'f')).toThrow(
    expect.objectContaining({exitCode: EXIT.usage, message: expect.stringMatching(message)}),
  )
})
