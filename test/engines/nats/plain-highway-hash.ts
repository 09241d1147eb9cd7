// 64-bit HighwayHash (Alakuijala, Cox and Wassenberg) in plain TypeScript, for comparison. Needs a little-endian CPU.

const PACKET_BYTES = 32
const MUL0 = BigUint64Array.of(0xdbe6d5d5fe4cce2fn, 0xa4093822299f31d0n, 0x13198a2e03707344n, 0x243f6a8885a308d3n)
const MUL1 = BigUint64Array.of(0x3bd39e10cb0ef593n, 0xc0acf169b5f18a8cn, 0xbe5466cf34e90c6cn, 0x452821e638d01377n)
/** The "zipper merge": a permutation of the bytes of two lanes. */
const ZIPPER = Uint8Array.of(3, 12, 2, 5, 14, 1, 15, 0, 11, 4, 10, 13, 9, 6, 8, 7)

/** Three views of the same 256 bits. */
class Vector {
  readonly lanes = new BigUint64Array(4)
  readonly words = new Uint32Array(this.lanes.buffer)
  readonly bytes = new Uint8Array(this.lanes.buffer)
}

const [v0, v1, mul0, mul1, packet] = Array.from({length: 5}, () => new Vector())

/** `key` has 32 bytes. */
export function plainHighwayHash(key: Uint8Array, data: Uint8Array): bigint {
  mul0.lanes.set(MUL0)
  mul1.lanes.set(MUL1)
  packet.bytes.set(key)
  for (let i = 0; i < 8; i++) {
    v0.words[i] = mul0.words[i] ^ packet.words[i]
    v1.words[i] = mul1.words[i] ^ packet.words[i ^ 1]
  }
  let at = 0
  for (; at + PACKET_BYTES <= data.length; at += PACKET_BYTES) {
    for (let i = 0; i < PACKET_BYTES; i++) packet.bytes[i] = data[at + i]
    update()
  }
  if (at < data.length) updateWithRest(data.subarray(at))
  for (let round = 0; round < 4; round++) {
    // Swaps the halves of the vector, and those of each lane.
    for (let i = 0; i < 8; i++) packet.words[i] = v0.words[i ^ 5]
    update()
  }
  return BigInt.asUintN(64, v0.lanes[0] + v1.lanes[0] + mul0.lanes[0] + mul1.lanes[0])
}

/** Mixes `packet` into the state, and overwrites it. */
function update(): void {
  for (let i = 0; i < 4; i++) {
    v1.lanes[i] += mul0.lanes[i] + packet.lanes[i]
    mul0.lanes[i] ^= BigInt(v1.words[2 * i]) * BigInt(v0.words[2 * i + 1])
    v0.lanes[i] += mul1.lanes[i]
    mul1.lanes[i] ^= BigInt(v0.words[2 * i]) * BigInt(v1.words[2 * i + 1])
  }
  addZipped(v0, v1)
  addZipped(v1, v0)
}

function addZipped(sum: Vector, {bytes}: Vector): void {
  for (let i = 0; i < PACKET_BYTES; i++) packet.bytes[i] = bytes[(i & 16) + ZIPPER[i & 15]]
  for (let i = 0; i < 4; i++) sum.lanes[i] += packet.lanes[i]
}

function updateWithRest(rest: Uint8Array): void {
  const {length} = rest
  const aligned = length & ~3
  for (let i = 0; i < 4; i++) v0.lanes[i] += BigInt(length) * 0x1_0000_0001n
  for (let i = 0; i < 8; i++) v1.words[i] = (v1.words[i] << length) | (v1.words[i] >>> (32 - length))
  packet.bytes.fill(0).set(rest.subarray(0, aligned))
  if (length >= 16) packet.bytes.set(rest.subarray(-4), 28)
  else if (aligned < length) packet.bytes.set([rest[aligned], rest[(aligned + length) >> 1], rest[length - 1]], 16)
  update()
}
