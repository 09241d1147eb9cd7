// CRC-64 with the ECMA polynomial, as Go's hash/crc64 computes it. Each 64-bit value is two 32-bit halves, and each
// step takes 8 bytes, with one table for each.
import {once} from '../../base/once.ts'

const POLYNOMIAL = {high: 0xc96c5795, low: 0xd7870f42}
const tables = once(makeTables)

export function crc64(chunks: Iterable<Buffer>): Buffer {
  const {H, L} = tables()
  let [high, low] = [~0, ~0]
  for (const bytes of chunks) {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
    let at = 0
    for (; at + 8 <= bytes.length; at += 8) {
      const first = low ^ view.getInt32(at, true)
      const second = high ^ view.getInt32(at + 4, true)
      const a = 1792 + (first & 255)
      const b = 1536 + ((first >>> 8) & 255)
      const c = 1280 + ((first >>> 16) & 255)
      const d = 1024 + (first >>> 24)
      const e = 768 + (second & 255)
      const f = 512 + ((second >>> 8) & 255)
      const g = 256 + ((second >>> 16) & 255)
      const h = second >>> 24
      high = H[a] ^ H[b] ^ H[c] ^ H[d] ^ H[e] ^ H[f] ^ H[g] ^ H[h]
      low = L[a] ^ L[b] ^ L[c] ^ L[d] ^ L[e] ^ L[f] ^ L[g] ^ L[h]
    }
    for (; at < bytes.length; at++) {
      const i = (low ^ bytes[at]) & 255
      low = L[i] ^ ((low >>> 8) | (high << 24))
      high = H[i] ^ (high >>> 8)
    }
  }
  const sum = Buffer.alloc(8)
  sum.writeInt32BE(~high, 0)
  sum.writeInt32BE(~low, 4)
  return sum
}

/** Entry `256 * n + byte` is the CRC of that byte and `n` zero bytes. */
function makeTables(): {H: Int32Array; L: Int32Array} {
  const [H, L] = [new Int32Array(2048), new Int32Array(2048)]
  for (let i = 0; i < 2048; i++) {
    let [high, low] = i < 256 ? [0, i] : [H[i - 256], L[i - 256]]
    for (let bit = 0; bit < 8; bit++) {
      const mask = -(low & 1)
      low = ((low >>> 1) | (high << 31)) ^ (POLYNOMIAL.low & mask)
      high = (high >>> 1) ^ (POLYNOMIAL.high & mask)
    }
    H[i] = high
    L[i] = low
  }
  return {H, L}
}
