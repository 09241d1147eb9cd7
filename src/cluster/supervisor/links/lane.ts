import type {LinkShape} from '../../../base/contracts/action.ts'
import type {Random} from '../../../base/random.ts'

/** The usual TCP segment size. Loss is drawn for each segment. */
const SEGMENT_BYTES = 1_460
/** The first retransmission timeout; it doubles with each loss. */
const RETRANSMIT_MS_FIRST = 200
/** After this many losses in a row (12.6 s), the connection breaks. */
const LOST_IN_A_ROW_MAX = 6
/** With a rate limit, bytes are sent in this many chunks per second. */
const PIECES_A_SECOND = 20
const PIECE_BYTES_MIN = 512
const QUEUE_BYTES_MIN = 64 * 1024
const QUEUE_BYTES_MAX = 16 * 1024 * 1024

/** One direction of a relay, for all its connections: whether bytes pass, and how. */
export class Lane {
  cut = false
  /** Bytes pass, but a close is not propagated. */
  mute = false
  shape: LinkShape | undefined
  /** While it is set, bytes wait. It is called whenever some could have been delivered. */
  onDelayed: (() => void) | undefined
  /** Bytes delivered, and bytes dropped by a cut, since the relay started. */
  passedBytes = 0
  swallowedBytes = 0

  /** A close is not propagated. */
  get hidesEnds(): boolean {
    return this.cut || this.mute
  }
}

export interface PipeEnds {
  /** Writes to the receiver. False: its buffer is full, and `resume` is called once it has drained. */
  write(bytes: Buffer): boolean
  /** The sender has closed its half. */
  end(): void
  /** Too many losses in a row have broken the connection. */
  broken(): void
  pause(): void
  resume(): void
}

type Item = {dueMs: number; bytes?: Buffer}

/** One direction of one connection. Without a shape, bytes are forwarded synchronously and without copying. */
export class Pipe {
  readonly #lane: Lane
  readonly #random: Random
  readonly #ends: PipeEnds
  #queue: Item[] = []
  #queuedBytes = 0
  #lastDueMs = 0
  #timer: NodeJS.Timeout | undefined
  /** The receiver is full, or not connected yet. */
  #blocked: boolean
  /** A cut has dropped bytes of this connection, so the stream cannot continue. */
  lost = false

  /** `farIsOpen`: false while the receiver is still connecting. Bytes are then queued until `drained` is called. */
  constructor(lane: Lane, random: Random, ends: PipeEnds, farIsOpen: boolean) {
    this.#lane = lane
    this.#random = random
    this.#ends = ends
    this.#blocked = !farIsOpen
  }

  push(bytes: Buffer): void {
    const lane = this.#lane
    if (lane.cut || this.lost) {
      lane.swallowedBytes += bytes.length
      this.lost = true
    } else if (!lane.shape && (this.#blocked || lane.onDelayed)) {
      this.#enqueue({dueMs: 0, bytes})
      if (this.#queuedBytes > QUEUE_BYTES_MIN) this.#ends.pause()
    } else if (!lane.shape && this.#queue.length === 0) this.#write(bytes)
    else this.#shaped(bytes, lane.shape ?? {})
  }

  /** The sender closed its half. False: a cut hides that from the receiver. */
  end(): boolean {
    if (this.#lane.hidesEnds || this.lost) {
      this.lost = true
      return false
    }
    if (this.#queue.length === 0 && !this.#lane.shape && !this.#blocked) this.#ends.end()
    else this.#enqueue({dueMs: this.#due(this.#lane.shape?.latencyMs ?? 0)})
    return true
  }

  /** The lane has changed: a cut drops the queued bytes, and a healed shape flushes them. */
  changed(): void {
    const {cut, shape} = this.#lane
    if (cut && this.#queue.length > 0) {
      this.#lane.swallowedBytes += this.#queuedBytes
      this.lost = true
      this.stop()
    } else if (!shape && this.#queue.length > 0) {
      for (const item of this.#queue) item.dueMs = 0
      this.#lastDueMs = 0
      this.#run()
    } else if (this.#queue.length > 0) this.#run()
  }

  /** The receiver has connected, or accepts bytes again. */
  drained(): void {
    this.#blocked = false
    this.#run()
  }

  stop(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#queue = []
    this.#queuedBytes = 0
  }

  #write(bytes: Buffer): void {
    this.#lane.passedBytes += bytes.length
    if (this.#ends.write(bytes)) return
    this.#blocked = true
    this.#ends.pause()
  }

  #shaped(bytes: Buffer, shape: LinkShape): void {
    const {latencyMs = 0, jitterMs = 0, lossPercent = 0, bytesPerSecond} = shape
    const rateBytes = bytesPerSecond
      ? Math.max(PIECE_BYTES_MIN, Math.floor(bytesPerSecond / PIECES_A_SECOND))
      : bytes.length
    const pieceBytes = lossPercent > 0 ? Math.min(SEGMENT_BYTES, rateBytes) : rateBytes
    for (let from = 0; from < bytes.length; from += pieceBytes) {
      const piece = bytes.subarray(from, from + pieceBytes)
      const late = this.#sentAgainMs(lossPercent)
      if (late === undefined) {
        this.lost = true
        this.#ends.broken()
        return
      }
      const jitter = jitterMs > 0 ? this.#random.below(Math.ceil(jitterMs) + 1) : 0
      const onTheWireMs = bytesPerSecond ? (piece.length / bytesPerSecond) * 1_000 : 0
      this.#enqueue({dueMs: this.#due(latencyMs + jitter + late, onTheWireMs), bytes: piece})
    }
    const room = Math.min(
      QUEUE_BYTES_MAX,
      bytesPerSecond ? QUEUE_BYTES_MIN + (bytesPerSecond * latencyMs) / 1_000 : QUEUE_BYTES_MAX,
    )
    if (this.#queuedBytes > room) this.#ends.pause()
  }

  /** The retransmission delay of a segment; undefined if the connection breaks. */
  #sentAgainMs(lossPercent: number): number | undefined {
    let late = 0
    for (let tries = 0, wait = RETRANSMIT_MS_FIRST; this.#random.below(1_000_000) < lossPercent * 10_000; tries++) {
      if (tries === LOST_IN_A_ROW_MAX) return undefined
      late += wait
      wait *= 2
    }
    return late
  }

  /** Bytes stay in order: nothing is due before what was sent before it. */
  #due(afterMs: number, onTheWireMs = 0): number {
    this.#lastDueMs = Math.max(performance.now() + afterMs, this.#lastDueMs) + onTheWireMs
    return this.#lastDueMs
  }

  #enqueue(item: Item): void {
    this.#queue.push(item)
    this.#queuedBytes += item.bytes?.length ?? 0
    if (this.#queue.length === 1) this.#run()
  }

  #run(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    if (this.#lane.onDelayed && this.#queue.length > 0) {
      if (!this.#blocked) this.#lane.onDelayed()
      return
    }
    let done = 0
    const now = performance.now()
    while (done < this.#queue.length && !this.#blocked && this.#queue[done].dueMs <= now) {
      const {bytes} = this.#queue[done++]
      if (!bytes) {
        if (this.#lane.hidesEnds) this.lost = true
        else this.#ends.end()
      } else {
        this.#queuedBytes -= bytes.length
        this.#write(bytes)
      }
    }
    this.#queue.splice(0, done)
    if (this.#blocked) return
    if (this.#queue.length > 0) {
      this.#timer = setTimeout(() => this.#run(), Math.max(1, this.#queue[0].dueMs - now))
      if (this.#queuedBytes < QUEUE_BYTES_MIN) this.#ends.resume()
    } else this.#ends.resume()
  }
}
