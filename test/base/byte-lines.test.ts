import {describe, expect, it} from 'vitest'
import {ByteLines} from '../../src/base/byte-lines.ts'

const MAX = 1_000

/** The lines of these bytes, given in pieces of `step` bytes. */
function linesOf(bytes: Uint8Array, step = bytes.length, max = MAX): string[] {
  const lines = new ByteLines(max)
  const found: Uint8Array[] = []
  for (let at = 0; at < bytes.length; at += step) found.push(...lines.push(bytes.subarray(at, at + step)))
  found.push(...lines.end())
  return found.map(line => Buffer.from(line).toString('latin1'))
}

const utf16 = (text: string, bigEndian = false): Buffer => {
  const bytes = Buffer.from(`\ufeff${text}`, 'utf16le')
  return bigEndian ? bytes.swap16() : bytes
}

describe('lines of bytes', () => {
  it('a line is the bytes that stand there, whatever they mean', () => {
    const latin1 = Buffer.from('caf\xe9 10\n\x00\x09\xff\n\n\xfe last', 'latin1')
    for (const step of [1, 2, 3, 7, 100])
      expect(linesOf(latin1, step), `${step}`).toEqual(['caf\xe9 10', '\x00\x09\xff', '', '\xfe last'])
  })

  it('LF and CRLF end a line; a CR within one stays', () => {
    expect(linesOf(Buffer.from('a\r\nb\rc\r\n\r\nd'))).toEqual(['a', 'b\rc', '', 'd'])
  })

  it('the byte order mark of UTF-8 goes, a whole and a cut one', () => {
    for (const step of [1, 2, 100]) expect(linesOf(Buffer.from('\ufeffa\nb\n'), step)).toEqual(['a', 'b'])
    expect(linesOf(Buffer.from([0xef, 0xbb]))).toEqual(['\xef\xbb'])
    expect(linesOf(Buffer.from([0xef, 0x61, 0x0a]), 1)).toEqual(['\xefa'])
  })

  it('UTF-16 with a byte order mark becomes UTF-8, in whatever pieces it comes', () => {
    const euro = Buffer.from('€ 1 😀').toString('latin1')
    for (const bigEndian of [false, true])
      for (const step of [1, 3, 100])
        expect(linesOf(utf16('€ 1 😀\r\nb\n', bigEndian), step), `${bigEndian} ${step}`).toEqual([euro, 'b'])
  })

  it('what is not UTF-16 after such a mark, and UTF-32, is refused by name', () => {
    expect(() => linesOf(Buffer.concat([utf16('a\n'), Buffer.from([0x61])]))).toThrowErrorMatchingInlineSnapshot(
      `[ChronikError: The input has a UTF-16 byte order mark, but is not valid UTF-16 after line 1.]`,
    )
    expect(() => linesOf(Buffer.concat([utf16('a\n'), Buffer.from([0x00, 0xd8, 0x61, 0x00])]))).toThrow('UTF-16')
    expect(() => linesOf(Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]))).toThrow('UTF-32')
  })

  it('a line that is too long is counted and not kept; none behind it is given', () => {
    for (const step of [1, 4, 100]) {
      const lines = new ByteLines(5)
      const bytes = Buffer.from('12345\n1234567\nb\n')
      const found: string[] = []
      for (let at = 0; at < bytes.length; at += step)
        found.push(...lines.push(bytes.subarray(at, at + step)).map(line => Buffer.from(line).toString()))
      expect([found, lines.end(), lines.tooLong, lines.over]).toEqual([
        ['12345'],
        [],
        {number: 2, bytes: 7, whole: true},
        true,
      ])
    }
  })
})
