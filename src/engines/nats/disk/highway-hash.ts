// The 64-bit HighwayHash, the checksum of NATS's files. It runs in native/highway/hash.wasm, because it consists of
// 64-bit arithmetic, which is many times slower in JavaScript.
import {nativeModule} from '../../../base/io/node/web-assembly.ts'
import {once} from '../../../base/once.ts'

const KEY_BYTES = 32

interface Exports {
  memory: {buffer: ArrayBuffer}
  key(): number
  input(): number
  input_bytes(): number
  append(): void
  finish(bytes: number): bigint
}

const instance = once(() => {
  const {memory, key, input, input_bytes, append, finish} = nativeModule<Exports>('highway/hash.wasm')()
  // The memory never grows, so these views stay valid.
  const keyView = new Uint8Array(memory.buffer, key(), KEY_BYTES)
  return {keyView, input: new Uint8Array(memory.buffer, input(), input_bytes()), append, finish}
})

/** The hash of the concatenated parts. `key` has 32 bytes. */
export function highwayHash(key: Uint8Array, ...parts: Uint8Array[]): bigint {
  const {keyView, input, append, finish} = instance()
  keyView.set(key)
  let filled = 0
  for (let part of parts) {
    while (filled + part.length > input.length) {
      const room = input.length - filled
      input.set(part.subarray(0, room), filled)
      append()
      part = part.subarray(room)
      filled = 0
    }
    input.set(part, filled)
    filled += part.length
  }
  return BigInt.asUintN(64, finish(filled))
}
