import {rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import fc from 'fast-check'
import {expect, it} from 'vitest'
import {Binary} from '../../../src/disk/source-lines/binary.ts'
import {Elf} from '../../../src/disk/source-lines/elf.ts'
import {demangler, dwarfOf} from '../../../src/disk/source-lines/reader.ts'
import {sized} from '../../helpers/sized.ts'
import {bytesOf, codeOf, directoryWith, fixture, linesAt} from './binaries.ts'
import {GO_STACK, goBinary} from './go-binary.ts'

const SUBJECTS = [
  {name: 'Go', bytes: goBinary(), addresses: GO_STACK},
  {name: 'Go 1.18, relocated', bytes: goBinary({isOld: true, isRelocated: true}), addresses: GO_STACK},
  ...['c.so', 'c-compressed.so', 'c-stripped.so', 'cpp.so', 'rust.so'].map(name => ({
    name,
    bytes: bytesOf(name),
    addresses: codeOf(name).filter((_, at) => at % 16 === 0),
  })),
]

const patch = fc.oneof(
  fc.uint8Array({minLength: 1, maxLength: 8}),
  fc
    .tuple(fc.constantFrom(0, 0x7f, 0x80, 0xff), fc.constantFrom(1, 4, 8, 64))
    .map(([byte, n]) => Buffer.alloc(n, byte)),
)

it.each(SUBJECTS)('a damaged binary of $name gives frames that can be shown', ({bytes, addresses}) => {
  const dir = directoryWith({'c.debug': bytesOf('c.debug')})
  const position = fc.noBias(fc.nat(bytes.length - 1))
  const patches = fc.array(fc.tuple(position, patch), {minLength: 1, maxLength: 12})
  let [runs, withLines] = [0, 0]
  const property = fc.property(patches, fc.option(position, {freq: 2}), fc.nat(9), (changes, end, cut) => {
    const damaged = Buffer.from(bytes)
    for (const [at, piece] of changes) damaged.set(piece.subarray(0, bytes.length - at), at)
    const path = join(dir, `program-${runs++}`)
    writeFileSync(path, damaged.subarray(0, cut === 0 ? (end ?? 0) : undefined))
    const {frames} = linesAt(path, addresses)
    // An error that only the last guard of `linesOf` catches would cost all frames of the stack.
    if (frames.length === 0) for (const address of addresses) new Binary(new Elf(path)).framesAt(address)
    rmSync(path)
    if (frames.some(frame => frame.line)) withLines++
    expect(frames.length).toBeLessThanOrEqual(100 * addresses.length)
    for (const frame of frames) {
      for (const text of [frame.function, frame.file, frame.package?.name, frame.package?.version])
        expect(text ?? 'absent').toMatch(/^[^\x00-\x1f\x7f-\x9f]{1,200}$/)
      expect(frame.file ?? '').not.toMatch(/^\//)
    }
  })
  fc.assert(property, {seed: 1, numRuns: sized({ci: 12, long: 150, large: 1_000})})
  // The damage reaches past the headers, and is not all harmless.
  expect(withLines).toBeGreaterThan(0)
  expect(withLines).toBeLessThan(runs)
})

it('a reader that has used its time answers no more', () => {
  const lookUpForever = (): void => {
    const dwarf = dwarfOf(new Elf(fixture('c.so')), undefined, 20)!
    for (;;) dwarf(0)
  }
  expect(lookUpForever).toThrow(/time/)
})

it('a symbol that doubles in length with each part is cut', () => {
  const parts = Array.from({length: 16}, (_, nth) => `S0_IS${(nth + 1).toString(36).toUpperCase()}_`)
  const symbol = `_Z1fI1aIiiE${parts.map(part => `${part}${part.slice(4)}E`).join('')}Evv`
  const {name, language} = demangler()(symbol)
  expect(language).toBe('c++')
  expect(name.length).toBeGreaterThan(10_000)
  expect(name.length).toBeLessThanOrEqual(16_384)
})
