export const LENGTH_BYTES = 4
/** A longer frame is not Kafka's protocol. The first bytes of TLS and HTTP exceed it. */
const FRAME_BYTES_MAX = 256 << 20

export interface FrameSink {
  /** A complete frame, including its length. */
  frame(frame: Buffer): void
  /** Bytes that were not collected into a frame. */
  bytes(bytes: Buffer): void
}

/**
 * Splits a stream into frames that start with a 32-bit big-endian length, as Kafka's requests and responses do. Every
 * byte reaches the sink once and in order. After an impossible length, the rest of the stream is passed on as bytes.
 */
export class FrameSplitter {
  readonly #sink: FrameSink
  #pieces: Buffer[] = []
  /** How many bytes of the current frame's length have been read; 0 between frames. */
  #lengthBytes = 0
  /** The length as far as it has been read, and then the number of bytes that the frame still lacks. */
  #left = 0

  constructor(sink: FrameSink) {
    this.#sink = sink
  }

  /** Without `collects`, it only tracks the boundaries of the frames that start in this chunk, and copies nothing. */
  push(chunk: Buffer, collects = true): void {
    let at = 0
    while (at < chunk.length && (collects || this.#pieces.length > 0)) {
      const isCollected = this.#lengthBytes === 0 || this.#pieces.length > 0
      const piece = chunk.subarray(at, this.#advance(chunk, at))
      at += piece.length
      if (isCollected) this.#collect(piece)
      else this.#sink.bytes(piece)
    }
    if (at === chunk.length) return
    const rest = at === 0 ? chunk : chunk.subarray(at)
    while (at < chunk.length) at = this.#advance(chunk, at)
    this.#sink.bytes(rest)
  }

  /** Returns the end of the current frame, or of the chunk if that comes first. */
  #advance(chunk: Buffer, from: number): number {
    let at = from
    for (; this.#lengthBytes < LENGTH_BYTES; this.#lengthBytes++) {
      if (at === chunk.length) return at
      this.#left = this.#left * 256 + chunk[at++]
    }
    if (this.#left > FRAME_BYTES_MAX) return chunk.length
    const taken = Math.min(this.#left, chunk.length - at)
    this.#left -= taken
    if (this.#left === 0) this.#lengthBytes = 0
    return at + taken
  }

  #collect(piece: Buffer): void {
    this.#pieces.push(piece)
    const isComplete = this.#lengthBytes === 0
    if (!isComplete && this.#left <= FRAME_BYTES_MAX) return
    const all = this.#pieces.length === 1 ? piece : Buffer.concat(this.#pieces)
    this.#pieces = []
    if (isComplete) this.#sink.frame(all)
    else this.#sink.bytes(all)
  }
}
