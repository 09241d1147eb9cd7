import {concat} from '../../base/bytes.ts'
import {systemError} from '../../base/errors.ts'
import type {Connection, ConnectionHandlers} from '../../base/io/ports.ts'
import type {EventLoop, Micros, Owner} from './event-loop.ts'

/** How much a real OS buffers when the receiver does not read. */
const SOCKET_BYTES = 256 * 1024

/** The network calls at which a node can crash. `accept` and `data` are callbacks. */
export type NetCallName = 'connect' | 'accept' | 'write' | 'data'

/** Called before each such call. Says how much of it still happens, and what to do then. */
export type Gate = (call: NetCallName, about: string) => {when: 'before' | 'inside' | 'after'; die(): void} | undefined

/** Called with every message that a node writes, before it can arrive. */
export type Sniffer = (from: Owner, bytes: Uint8Array, toHost: string) => void

/** Transports the bytes of connections, and applies the faults of links. */
export interface Carrier {
  sniffer: Sniffer | undefined
  torn(): void
  tears(from: string, to: string): boolean
  /** What the host receives of the bytes that a client sends. */
  receivedBytes(to: string, bytes: Uint8Array): Uint8Array
  partOf(from: string, bytes: number): number
  carry(
    from: string,
    to: string,
    sender: Socket,
    bytes: number,
    kind: string,
    arrive: () => void,
    receiver?: Owner,
  ): void
  fate(from: string, to: string): 'lost' | 'doubled' | 'overtaken' | 'whole'
  cutAt(from: string, to: string, bytes: number): number
  lateMicros(from: string, to: string): Micros
  forget(socket: Socket): void
  isOn(host: string): boolean
}

/** One end of a connection. */
export class Socket implements Connection {
  readonly remote: string
  readonly owner: Owner
  readonly from: string
  readonly to: string
  readonly peers: boolean
  readonly #gate: Gate | undefined
  readonly #net: Carrier
  readonly #loop: EventLoop
  #handlers: ConnectionHandlers | undefined
  #other: Socket | undefined
  #open = false
  /** The connection is closed on this side. */
  over = false
  #ended = false
  #otherEnded = false
  #paused = false
  #inbox: Array<() => void> = []
  #inFlight = 0
  #written = 0
  /** Something was written, but the other end had disappeared silently. */
  isPeerGone = false
  lastArrival: Micros = 0
  readonly link: string
  /** The sender's name in the receiver's trace. */
  readonly heardAs: string

  constructor(
    net: Carrier,
    loop: EventLoop,
    owner: Owner,
    from: string,
    to: string,
    remote: string,
    peers: boolean,
    gate: Gate | undefined,
  ) {
    this.#net = net
    this.#loop = loop
    this.owner = owner
    this.from = from
    this.to = to
    this.remote = remote
    this.peers = peers
    this.link = `${from}>${to}`
    this.heardAs = `from ${from}`
    this.#gate = gate
  }

  /** Its name for crash points. */
  get about(): string {
    return this.peers ? 'peer' : 'client'
  }

  joins(other: Socket): void {
    this.#other = other
    other.#other = this
    this.#open = true
  }

  opens(): void {
    if (this.over || this.#open) return
    this.#report('open', 0, () => {
      this.#open = true
      this.#handlers?.open?.()
    })
  }

  fails(code: string): void {
    if (this.over) return
    this.over = true
    this.#net.forget(this)
    this.#report('fails', 0, () => this.#handlers?.closed(systemError(code, this.remote)))
  }

  write(chunks: readonly Uint8Array[]): void {
    if (this.over || this.#ended || !this.owner.alive) return
    const written = concat(chunks as Uint8Array[])
    const whole = this.peers ? written : this.#net.receivedBytes(this.to, written)
    const point = this.#gate?.('write', this.about)
    if (point?.when === 'before') {
      point.die()
      return
    }
    const tears = this.peers && whole.length > 1 && this.#net.tears(this.from, this.to)
    const cut = tears || point?.when === 'inside'
    this.#send(cut ? whole.subarray(0, this.#net.partOf(this.from, whole.length)) : whole, cut)
    if (tears) {
      this.#net.torn()
      this.#net.carry(this.from, this.to, this, 0, 'torn', () => this.break())
    }
    point?.die()
  }

  /** `part`: the message is not sent completely. */
  #send(bytes: Uint8Array, part: boolean): void {
    const opens = this.#written === 0
    this.#written += bytes.length
    this.#inFlight += bytes.length
    if (this.peers && !part) this.#net.sniffer?.(this.owner, bytes, this.to)
    const other = this.#other
    if (!other || other.over) {
      this.isPeerGone = true
      this.#net.carry(this.from, this.to, this, bytes.length, 'to nobody', () => this.notifyGone())
      return
    }
    const fate = this.peers && !opens && !part ? this.#net.fate(this.from, this.to) : 'whole'
    if (fate === 'lost') {
      this.#inFlight -= bytes.length
      return
    }
    if (fate === 'overtaken' || fate === 'doubled') {
      const late = this.#net.lateMicros(this.from, this.to)
      this.#loop.schedule(late, other.owner, fate, this.heardAs, bytes.length, () => other.#hears(bytes))
      if (fate === 'overtaken') {
        this.#inFlight -= bytes.length
        return
      }
    }
    // The messages of peers must not be cut, because others may overtake them.
    const cut = this.peers ? 0 : this.#net.cutAt(this.from, this.to, bytes.length)
    const pieces = cut > 0 ? [bytes.subarray(0, cut), bytes.subarray(cut)] : [bytes]
    for (const piece of pieces) {
      const arrive = (): void => {
        this.#inFlight = Math.max(0, this.#inFlight - piece.length)
        other.#hears(piece)
      }
      this.#net.carry(this.from, this.to, this, piece.length, 'data', arrive, other.owner)
    }
  }

  #hears(bytes: Uint8Array): void {
    if (this.over) return
    if (this.#paused)
      this.#inbox.push(() =>
        this.#loop.schedule(0, this.owner, 'data', this.remote, bytes.length, () => this.#hears(bytes)),
      )
    else {
      const point = this.#gate?.('data', this.about)
      if (point?.when !== 'before') this.#handlers?.data(bytes)
      point?.die()
    }
  }

  /** Calls a handler as its own event, after everything that came before it. */
  #report(kind: string, bytes: number, run: () => void): void {
    this.#loop.schedule(0, this.owner, kind, this.remote, bytes, run)
  }

  bufferedBytes(): number {
    return Math.max(0, this.#inFlight - SOCKET_BYTES)
  }

  pause(): void {
    this.#paused = true
  }

  resume(): void {
    this.#paused = false
    for (const later of this.#inbox.splice(0)) later()
  }

  /** Closes after flushing. The other end is notified, and closes too unless it supports half-open connections. */
  close(): void {
    if (this.over || this.#ended || !this.owner.alive) return
    this.#ended = true
    const other = this.#other
    if (!other) {
      this.over = true
      this.#net.forget(this)
      this.#report('closed', 0, () => this.#handlers?.closed())
      return
    }
    this.#net.carry(this.from, this.to, this, 0, 'end', () => other.#hearsEnd())
    this.#overWhenBothEnded()
  }

  #hearsEnd(): void {
    if (this.over) return
    this.#report('end', 0, () => {
      if (this.over) return
      this.#otherEnded = true
      if (this.#handlers?.end) this.#handlers.end()
      else this.close()
      this.#overWhenBothEnded()
    })
  }

  #overWhenBothEnded(): void {
    if (!this.#ended || !this.#otherEnded || this.over) return
    this.over = true
    this.#net.forget(this)
    this.#report('closed', 0, () => this.#handlers?.closed())
  }

  reset(): void {
    if (this.over || !this.owner.alive) return
    this.over = true
    this.#net.forget(this)
    const other = this.#other
    if (other) this.#net.carry(this.from, this.to, this, 0, 'reset', () => other.#broken())
    this.#report('closed', 0, () => this.#handlers?.closed())
  }

  /** The network breaks the connection. Each end is notified after a delay. */
  break(): void {
    this.#broken()
    const other = this.#other
    if (other) other.#broken()
  }

  #broken(): void {
    if (this.over) return
    this.over = true
    this.#net.forget(this)
    this.#report('reset', 0, () => this.#handlers?.closed(systemError('ECONNRESET', this.remote)))
  }

  ownerDied(quiet: boolean): void {
    this.over = true
    this.#net.forget(this)
    const other = this.#other
    if (!other) return
    if (quiet) {
      if (other.#inFlight > 0) other.isPeerGone = true
      return
    }
    this.#net.carry(this.from, this.to, this, 0, 'reset', () => other.#broken())
  }

  /** Data was sent to an end that no longer exists. Its machine resets the connection, if it is on. */
  notifyGone(): void {
    if (this.over || !this.#net.isOn(this.to)) return
    this.#net.carry(this.to, this.from, this, 0, 'reset', () => this.#broken())
  }

  on(handlers: ConnectionHandlers): void {
    this.#handlers = handlers
  }
}
