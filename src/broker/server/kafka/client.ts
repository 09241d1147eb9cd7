import {messageOf, systemCode} from '../../../base/errors.ts'
import type {Cancellable, Clock, Connection} from '../../../base/io/ports.ts'
import {WireError} from '../../../protocol/kafka/wire.ts'
import {ByteQueue} from '../../io/byte-queue.ts'
import type {Dispatch, Reply} from './dispatch.ts'
import type {ByteBudget, ServerLimits} from './limits.ts'
import type {Login} from './login.ts'

/** What a connection uses of its server. */
export interface ClientHost {
  clock: Clock
  limits: ServerLimits
  budget: ByteBudget
  dispatch: Dispatch
  log(line: string): void
  gone(client: Client): void
}

interface Slot extends Reply {
  done: boolean
}

const SIZE_BYTES = 4
/** A request header has an API key, a version and a correlation id. */
const FRAME_BYTES_MIN = 8

/**
 * One client connection: reads frames, and responds in request order, with bounded memory. It is closed if the client
 * sends an invalid frame, stalls in the middle of one, or does not read its responses.
 */
export class Client {
  readonly connection: Connection
  readonly address: string
  readonly #host: ClientHost
  readonly #login: Login
  readonly #queue = new ByteQueue()
  /** The share of the byte budget held by the frame being read. */
  #reserved = 0
  #slots: Slot[] = []
  /** Bytes of responses that wait for an earlier response. */
  #responseBytes = 0
  /** Unsent bytes of this connection that the budget counts. */
  #countedBytes = 0
  #writtenBytes = 0
  #frameTimer: Cancellable | undefined
  #unreadTimer: Cancellable | undefined
  #idleTimer: Cancellable
  #heardAt: number
  #isFlushScheduled = false
  #paused = false
  /** The client will send nothing more. */
  #ended = false
  /** Nothing more is read. The connection closes after the responses in `#slots`. */
  #closing = false
  #closed = false
  readonly #onBudgetFreed = (): void => this.#resume()

  constructor(host: ClientHost, connection: Connection) {
    this.#host = host
    this.connection = connection
    this.#login = host.dispatch.login()
    this.address = connection.remote.slice(0, connection.remote.lastIndexOf(':'))
    this.#heardAt = host.clock.monotonicMs()
    this.#idleTimer = host.clock.after(host.limits.idleMs, () => this.#idle())
    connection.on({
      data: bytes => this.#data(bytes),
      drain: () => this.#drained(),
      end: () => {
        // Its pending requests still get responses.
        this.#ended = true
        this.#maybeFinish()
      },
      closed: why => {
        if (isOfTls(why)) this.#host.log(`client ${this.connection.remote} closed: no TLS connection: ${why.message}`)
        this.#gone()
      },
    })
  }

  #gone(): void {
    if (this.#closed) return
    this.#closed = true
    this.#frameTimer?.cancel()
    this.#unreadTimer?.cancel()
    this.#idleTimer.cancel()
    const {budget} = this.#host
    budget.forget(this.#onBudgetFreed)
    budget.release(this.#reserved + this.#countedBytes)
    this.#reserved = 0
    this.#countedBytes = 0
    this.#host.gone(this)
  }

  /** Closes the connection, with a reason for the log. */
  drop(why: string): void {
    if (this.#closed) return
    this.#host.log(`client ${this.connection.remote} closed: ${why}`)
    this.connection.reset()
    this.#gone()
  }

  #idle(): void {
    const {clock, limits} = this.#host
    const left = this.#heardAt + limits.idleMs - clock.monotonicMs()
    if (left <= 0 && this.#slots.length === 0) {
      this.connection.reset()
      this.#gone()
    } else this.#idleTimer = clock.after(Math.max(left, 1_000), () => this.#idle())
  }

  #data(bytes: Uint8Array): void {
    if (this.#closed || this.#closing) return
    this.#queue.push(bytes)
    this.#heardAt = this.#host.clock.monotonicMs()
    this.#frames()
  }

  #resume(): void {
    if (this.#closed || !this.#paused || this.#unsentBytes() > this.#host.limits.unreadPauseBytes) return
    if (this.#slots.length >= this.#host.limits.pipelineMax) return
    this.#paused = false
    this.connection.resume()
    this.#frames()
    this.#maybeFinish()
  }

  /** Stops reading for now; the time limit for a frame pauses, too. */
  #pause(): void {
    this.#frameTimer?.cancel()
    this.#frameTimer = undefined
    if (this.#paused) return
    this.#paused = true
    this.connection.pause()
  }

  #frames(): void {
    const {limits, budget} = this.#host
    while (!this.#closed && !this.#closing) {
      const head = this.#queue.peek(SIZE_BYTES)
      if (!head) {
        if (this.#queue.length > 0) this.#expectRest()
        return
      }
      if (this.#slots.length >= limits.pipelineMax || this.#unsentBytes() > limits.unreadPauseBytes) {
        this.#pause()
        return
      }
      const size = new DataView(head.buffer, head.byteOffset).getInt32(0)
      if (size < FRAME_BYTES_MIN || size > limits.frameBytesMax) {
        this.#respondAndClose({close: whyBadSize(head, size)})
        return
      }
      const small = size <= limits.smallFrameBytes
      const whole = this.#queue.length >= SIZE_BYTES + size
      if (this.#reserved === 0 && (whole || !small)) {
        if (!budget.fits(small)) {
          budget.wait(this.#onBudgetFreed)
          this.#pause()
          return
        }
        this.#reserved = size
        budget.take(size)
      }
      const frame = this.#queue.take(SIZE_BYTES + size)
      if (!frame) {
        this.#expectRest()
        return
      }
      this.#frameTimer?.cancel()
      this.#frameTimer = undefined
      this.#reserved = 0
      this.#request(frame.subarray(SIZE_BYTES))
    }
  }

  #expectRest(): void {
    const {clock, limits} = this.#host
    this.#frameTimer ??= clock.after(limits.frameMs, () => this.drop('a frame that was never finished'))
  }

  #request(frame: Uint8Array): void {
    const slot: Slot = {done: false}
    this.#slots.push(slot)
    const settled = (reply: Reply): void => {
      this.#host.budget.release(frame.length)
      if (this.#closed) return
      Object.assign(slot, reply)
      slot.done = true
      this.#responseBytes += slot.bytes?.length ?? 0
      this.#scheduleFlush()
    }
    this.#host.dispatch
      .handle(frame, this.connection.remote, this.#login)
      .then(settled, error =>
        settled({close: error instanceof WireError ? error.message : `a request failed: ${messageOf(error)}`}),
      )
  }

  /** Sends a final response after those to earlier requests, then closes the connection. */
  #respondAndClose(reply: Reply): void {
    this.#closing = true
    this.#slots.push({done: true, ...reply})
    this.#respond()
  }

  /** One commit often completes several requests, whose responses then share one write. */
  #scheduleFlush(): void {
    if (this.#isFlushScheduled) return
    this.#isFlushScheduled = true
    void Promise.resolve().then(() => {
      this.#isFlushScheduled = false
      if (!this.#closed) this.#respond()
    })
  }

  #respond(): void {
    const ready: Uint8Array[] = []
    let why: string | undefined
    while (why === undefined && this.#slots[0]?.done) {
      const {bytes, close} = this.#slots.shift() as Slot
      if (bytes) {
        ready.push(bytes)
        this.#responseBytes -= bytes.length
        this.#writtenBytes += bytes.length
      }
      why = close
    }
    if (ready.length > 0) this.connection.write(ready)
    if (why !== undefined) {
      this.#finish(why, ready.length > 0)
      return
    }
    this.#account()
    if (this.#unsentBytes() > this.#host.limits.unreadBytesMax) this.drop('its responses are not read')
    else if (this.#paused) this.#resume()
    this.#maybeFinish()
  }

  #finish(why: string, responded: boolean): void {
    this.#closing = true
    if (!responded && this.connection.bufferedBytes() === 0) {
      this.drop(why)
      return
    }
    this.#host.log(`client ${this.connection.remote} closed: ${why}`)
    this.#closeGently()
  }

  /** Closes the connection when all responses are sent and the client has ended its side. */
  #maybeFinish(): void {
    if (!this.#ended || this.#closed || this.#closing || this.#slots.length > 0) return
    // A complete frame may still be waiting for budget; an incomplete one will never complete.
    if (this.#paused && this.#queue.length >= SIZE_BYTES) return
    this.#closing = true
    this.#closeGently()
  }

  /** Closes after flushing, but does not wait forever for a client that does not read or keeps its side open. */
  #closeGently(): void {
    const {clock, limits} = this.#host
    this.connection.close()
    this.#frameTimer?.cancel()
    this.#frameTimer = clock.after(limits.unreadMs, () => {
      this.connection.reset()
      this.#gone()
    })
  }

  #unsentBytes(): number {
    return this.#responseBytes + this.connection.bufferedBytes()
  }

  #account(): void {
    if (this.#closed) return
    const {budget} = this.#host
    const unsent = this.#unsentBytes()
    const more = unsent - this.#countedBytes
    this.#countedBytes = unsent
    if (more > 0) budget.take(more)
    else if (more < 0) budget.release(-more)
    if (this.#unreadTimer === undefined && this.connection.bufferedBytes() > 0) this.#watchUnread()
  }

  #watchUnread(): void {
    const {clock, limits} = this.#host
    const taken = this.#writtenBytes - this.connection.bufferedBytes()
    this.#unreadTimer = clock.after(limits.unreadMs, () => {
      this.#unreadTimer = undefined
      const buffered = this.connection.bufferedBytes()
      if (buffered > 0 && this.#writtenBytes - buffered <= taken) this.drop('its responses are not read')
      else this.#account()
    })
  }

  #drained(): void {
    if (this.#closed) return
    this.#account()
    this.#resume()
  }
}

/** An error from a client that does not speak TLS, or does not trust this node. */
function isOfTls(why: Error | undefined): why is Error {
  return /^(EPROTO|ERR_SSL_.*)$/.test(systemCode(why) ?? '')
}

const HTTP = /^(GET |POST|PUT |HEAD|OPTI|DELE|PATC|CONN|TRAC|PRI )/
const TLS_HANDSHAKE = 0x16
const TLS_ALERT = 0x15

/** The log names the other protocol: its first bytes read as an absurd size (KIP-498). */
function whyBadSize(bytes: Uint8Array, size: number): string {
  if ((bytes[0] === TLS_HANDSHAKE || bytes[0] === TLS_ALERT) && bytes[1] === 3) return 'TLS on plaintext port'
  if (HTTP.test(String.fromCharCode(...bytes.subarray(0, SIZE_BYTES)))) return 'HTTP on the Kafka port'
  return `a frame of ${size} bytes`
}
