/** Reads the varints of Go's `encoding/binary`. Past the end of the bytes, every varint is 0. */
export class VarintReader {
  readonly #bytes: Buffer
  /** The position of the next varint. */
  at: number

  constructor(bytes: Buffer, at = 0) {
    this.#bytes = bytes
    this.at = at
  }

  get hasMore(): boolean {
    return this.at < this.#bytes.length
  }

  /** Large numbers are rounded. */
  unsigned(count: number): number[] {
    return Array.from({length: count}, () => Number(this.#next()))
  }

  signed(): number {
    const value = this.#next()
    return Number((value >> 1n) ^ -(value & 1n))
  }

  #next(): bigint {
    let value = 0n
    for (let shift = 0n; this.hasMore; shift += 7n) {
      const byte = this.#bytes[this.at++]
      // Go reads at most 64 bits. Without that limit, a damaged file would take quadratic time.
      if (shift < 64n) value |= BigInt(byte & 0x7f) << shift
      if (byte < 0x80) break
    }
    return value
  }
}

/** The unsigned varints in these bytes, without an incomplete last one. */
export function varints(bytes: Buffer): number[] {
  return new VarintReader(bytes).unsigned(bytes.reduce((count, byte) => count + Number(byte < 0x80), 0))
}
