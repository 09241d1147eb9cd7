import {describe, expect, it} from 'vitest'
import {allCodecs, type Decompress, Oversized} from '../../../src/protocol/kafka/codecs.ts'
import {PACK} from '../../helpers/compressed-batch.ts'

const codecs = await allCodecs()
/**
 * Frames need not say how much they hold (RFC 8878): blocks of one repeated byte, as a client writes them that does not
 * know the end yet.
 */
function zstdOfUnknownSize(blocks: number): Buffer {
  const frame = [0x28, 0xb5, 0x2f, 0xfd, 0x00, 0x58]
  for (let n = 1; n <= blocks; n++) {
    const head = (100_000 << 3) | (1 << 1) | (n === blocks ? 1 : 0)
    frame.push(head & 0xff, (head >> 8) & 0xff, head >> 16, 0x61)
  }
  return Buffer.from(frame)
}

describe('codecs of record batches', () => {
  const texts = {
    mixed: Buffer.from(Array.from({length: 30_000}, (_, i) => `{"id":${i},"n":${(i * 7919) % 1009}}`).join('\n')),
    'all the same': Buffer.alloc(3_000_000, 'a'),
    short: Buffer.from('abc'),
  }

  for (const [name, pack] of Object.entries(PACK))
    it(`${name}: what was packed comes back, and nothing that is larger than it may be`, () => {
      const unpack = codecs[name as keyof typeof PACK] as Decompress
      for (const [what, text] of Object.entries(texts)) {
        const packed = pack(text)
        expect(Buffer.compare(unpack(packed), text), what).toBe(0)
        expect(Buffer.compare(unpack(packed, text.length), text), what).toBe(0)
        expect(() => unpack(packed, text.length - 1), what).toThrow(Oversized)
      }
    })

  it('zstd: a frame that does not say what it holds is opened however small it is', () => {
    const unpack = codecs.zstd as Decompress
    const packed = zstdOfUnknownSize(50)
    expect(unpack(packed)).toHaveLength(5_000_000)
    expect(() => unpack(packed, 4_999_999)).toThrow(Oversized)
  })
})
