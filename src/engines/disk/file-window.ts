import {fromUtf8, viewOf} from '../../base/bytes.ts'
import type {ReadOnlyFiles} from '../../base/io/ports.ts'

/** How much of a file is in memory at a time. */
export const WINDOW_BYTES = 1 << 20

/** Reads one file through a sliding window. If the file shrinks during the read, it ends earlier. */
export class FileWindow {
  readonly path: string
  /** The size when the file was opened, or less if it has shrunk. Later appends are not seen. */
  size: number
  readonly #files: ReadOnlyFiles
  /** It grows as needed, so that following the end of a long file allocates little. */
  #buffer = new Uint8Array(0)
  #numbers = viewOf(this.#buffer)
  #from = 0
  #held = 0
  /** Caches the last decoded string, because nearly all strings in a file are the same topic name. */
  #text = ''
  #textBytes = new Uint8Array(0)

  constructor(files: ReadOnlyFiles, path: string, size: number) {
    this.#files = files
    this.path = path
    this.size = size
  }

  /**
   * Does the file have `bytes` bytes (at most one window) at `at`? If so, the methods below can read them until the
   * window moves.
   */
  holds(at: number, bytes: number): boolean {
    if (at + bytes > this.size) return false
    if (at < this.#from || at + bytes > this.#from + this.#held) this.#slide(at)
    return at + bytes <= this.#from + this.#held
  }

  u8(at: number): number {
    return this.#buffer[at - this.#from]
  }

  u16(at: number): number {
    return this.#numbers.getUint16(at - this.#from, true)
  }

  u32(at: number): number {
    return this.#numbers.getUint32(at - this.#from, true)
  }

  i32(at: number): number {
    return this.#numbers.getInt32(at - this.#from, true)
  }

  /** As written, even beyond 2^53. */
  i64(at: number): number | bigint {
    const plain = this.i32(at + 4) * 2 ** 32 + this.u32(at)
    return Number.isSafeInteger(plain) ? plain : this.#numbers.getBigInt64(at - this.#from, true)
  }

  text(at: number, bytes: number): string {
    const from = at - this.#from
    const last = this.#textBytes
    let same = 0
    if (last.length === bytes) while (same < bytes && last[same] === this.#buffer[from + same]) same++
    if (same < bytes || last.length !== bytes) {
      this.#textBytes = this.#buffer.slice(from, from + bytes)
      this.#text = fromUtf8(this.#textBytes)
    }
    return this.#text
  }

  /** `bytes` bytes from `at` (at most a window), fewer at the end of the file. A view, valid until the next call. */
  view(at: number, bytes: number): Uint8Array {
    const wanted = Math.max(0, Math.min(bytes, WINDOW_BYTES, this.size - at))
    if (at < this.#from || at + wanted > this.#from + this.#held) this.#slide(at)
    const from = at - this.#from
    return this.#buffer.subarray(from, Math.min(from + wanted, this.#held))
  }

  /** The bytes from `at` on that are in the window, at least 16 if the file has them. */
  ahead(at: number): Uint8Array {
    const held = this.#from + this.#held
    if (at < this.#from || (held - at < 16 && held < this.size)) this.#slide(at)
    return this.#buffer.subarray(at - this.#from, this.#held)
  }

  #slide(to: number): void {
    this.#from = to
    const bytes = Math.max(0, Math.min(WINDOW_BYTES, this.size - to))
    if (bytes > this.#buffer.length) {
      this.#buffer = new Uint8Array(bytes)
      this.#numbers = viewOf(this.#buffer)
    }
    const target = this.#buffer.subarray(0, bytes)
    this.#held = this.#files.readAt(this.path, to, target)
    if (this.#held < target.length) this.size = to + this.#held
  }
}
