/** The limits of a Kafka port. Every resource that an untrusted client could exhaust has one. */
export interface ServerLimits {
  /** Kafka's socket.request.max.bytes. */
  frameBytesMax: number
  connectionsMax: number
  /** Connections from one address. All clients on a laptop share one. */
  connectionsPerAddressMax: number
  /** How long a frame may take from its first to its last byte. */
  frameMs: number
  /** Kafka's connections.max.idle.ms. */
  idleMs: number
  /** A client that reads no response for this long is disconnected. */
  unreadMs: number
  /** How many requests of one connection are handled at a time; others wait in its socket. */
  pipelineMax: number
  /** Bytes of requests and unsent responses, over all connections. A quarter is reserved for small frames. */
  heldBytesMax: number
  /**
   * A frame up to this size is small: it counts towards `heldBytesMax` when it is complete, a larger one before it is
   * read.
   */
  smallFrameBytes: number
  /** Above this many unsent bytes, no further request of the connection is read. */
  unreadPauseBytes: number
  /** Above this many unsent bytes, the connection is closed. */
  unreadBytesMax: number
}

const MIB = 1024 * 1024

export const SERVER_LIMITS: ServerLimits = {
  frameBytesMax: 104_857_600,
  connectionsMax: 2_000,
  connectionsPerAddressMax: 1_000,
  frameMs: 30_000,
  idleMs: 600_000,
  unreadMs: 30_000,
  pipelineMax: 64,
  heldBytesMax: 256 * MIB,
  smallFrameBytes: 64 * 1024,
  unreadPauseBytes: 4 * MIB,
  unreadBytesMax: 64 * MIB,
}

/**
 * Counts the bytes that all connections hold. A connection that exceeds the budget waits, and is called back when bytes
 * are released.
 */
export class ByteBudget {
  readonly #max: number
  #held = 0
  #waiting = new Set<() => void>()

  constructor(max: number) {
    this.#max = max
  }

  get held(): number {
    return this.#held
  }

  /**
   * Does another frame fit? Small ones may also use the last quarter, so that a flood of large ones does not block
   * them.
   */
  fits(small: boolean): boolean {
    return this.#held < (small ? this.#max : this.#max * 0.75)
  }

  take(bytes: number): void {
    this.#held += bytes
  }

  release(bytes: number): void {
    this.#held -= bytes
    if (this.#waiting.size === 0 || !this.fits(false)) return
    const waiting = this.#waiting
    this.#waiting = new Set()
    for (const run of waiting) run()
  }

  wait(run: () => void): void {
    this.#waiting.add(run)
  }

  forget(run: () => void): void {
    this.#waiting.delete(run)
  }
}
