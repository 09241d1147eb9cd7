import net from 'node:net'
import {LOOPBACK} from '../../../base/contracts/node-config.ts'
import {systemCode} from '../../../base/errors.ts'
import type {Random} from '../../../base/random.ts'
import {type Flow, Interceptor, type Rule} from '../../faults/interceptor.ts'
import {Lane, Pipe, type PipeEnds} from './lane.ts'
import type {Entrance, Place} from './listener.ts'
import {interceptedAt} from './routes.ts'

/** The first retry delay for a running target that refuses connections; it doubles each time. */
const AGAIN_MS_FIRST = 50
const AGAIN_MS_MAX = 1_000
/** The retry delay for a target that is still starting. */
const STARTING_RETRY_MS = 50
/** A unix socket with a full backlog fails the connect instead of blocking it. */
const BUSY_MS = 20

/**
 * A proxy in front of one target. Each direction is a lane that can be cut or shaped, for open and new connections
 * alike. While the target is down, connections are refused, as the target would refuse them. While a lane is cut, they
 * are accepted and get no data, or refused if they are intercepted, so clients cannot tell whether the target is down.
 */
export class Relay {
  readonly #entrance: Entrance
  readonly #to: Place
  readonly #random: Random
  /** From the client to the target, and back. */
  readonly forth = new Lane()
  readonly back = new Lane()
  /** The request faults that are armed. */
  readonly rules = new Set<Rule>()
  readonly #pairs = new Set<Pair>()
  #target: 'down' | 'starting' | 'up' = 'down'
  #again: NodeJS.Timeout | undefined
  #againMs = AGAIN_MS_FIRST
  #closed = false
  #isRefusing = false

  /**
   * A refusal means that the target is still starting, so connections wait. For brokers that do not report when a port
   * is open.
   */
  readonly waitsForPeer: boolean

  constructor(entrance: Entrance, to: Place, random: Random, {waitsForPeer = false} = {}) {
    this.#entrance = entrance
    this.waitsForPeer = waitsForPeer
    this.#to = to
    this.#random = random
  }

  get connections(): number {
    return this.#pairs.size
  }

  get #cut(): boolean {
    return this.forth.hidesEnds || this.back.hidesEnds
  }

  /** Connects as one of its regular clients would. */
  dial(): net.Socket {
    return this.#entrance.dial()
  }

  get isTargetDown(): boolean {
    return this.#target === 'down'
  }

  /** Sends a byte through both lanes without involving the target. Returns a function that cancels it. */
  echo(received: () => void): () => void {
    const ignore = (): void => undefined
    const pipe = (lane: Lane, take: (bytes: Buffer) => void): Pipe => {
      const write = (bytes: Buffer): boolean => {
        take(bytes)
        return true
      }
      return new Pipe(lane, this.#random, {write, end: ignore, broken: ignore, pause: ignore, resume: ignore}, true)
    }
    const back = pipe(this.back, received)
    const forth = pipe(this.forth, bytes => back.push(bytes))
    forth.push(Buffer.of(0))
    return () => {
      forth.stop()
      back.stop()
    }
  }

  /** The target is starting: connections are accepted, and wait. */
  starting(): Promise<void> {
    if (this.waitsForPeer) return this.up()
    this.#target = 'starting'
    return this.#open()
  }

  /** The target accepts connections; the waiting ones proceed. */
  async up(): Promise<void> {
    this.#target = 'up'
    this.#againMs = AGAIN_MS_FIRST
    await this.#open()
    for (const pair of [...this.#pairs]) pair.dial(this.#to)
  }

  /** The target's process has exited. */
  down(): void {
    this.#target = 'down'
    clearTimeout(this.#again)
    if (!this.#cut) this.#entrance.close()
    for (const pair of [...this.#pairs]) pair.targetGone()
  }

  /** Makes intercepted connects fail, as a firewall that rejects them does. Open connections stay. */
  async refuseIntercepted(isRefused: boolean): Promise<void> {
    if (isRefused === this.#isRefusing) return
    this.#isRefusing = isRefused
    this.#entrance.refuseIntercepted?.(isRefused)
    if (!isRefused && (this.#cut || this.#target !== 'down')) await this.#open()
  }

  /** Called after a change of `forth` or `back`. Once nothing is cut, connections that lost bytes are reset. */
  async changed(): Promise<void> {
    for (const pair of [...this.#pairs]) pair.changed()
    if (this.#cut) await this.#open()
    else if (this.#target === 'down') this.#entrance.close()
    else if (this.#target === 'up') for (const pair of [...this.#pairs]) pair.dial(this.#to)
  }

  /** Sets `Lane.onDelayed` of one direction. Without it, the bytes that have waited are delivered. */
  delay(lane: 'forth' | 'back', onDelayed: (() => void) | undefined): void {
    this[lane].onDelayed = onDelayed
    if (!onDelayed) for (const pair of [...this.#pairs]) pair.flush()
  }

  /** Closes the open connections, and goes on accepting new ones. */
  reset(): void {
    for (const pair of [...this.#pairs]) pair.destroy()
  }

  /** Closes the relay permanently. */
  close(): void {
    this.#closed = true
    clearTimeout(this.#again)
    this.#entrance.close()
    this.reset()
  }

  #open(): Promise<void> {
    return this.#closed ? Promise.resolve() : this.#entrance.open(socket => this.#accept(socket))
  }

  #accept(socket: net.Socket): void {
    const pair: Pair = new Pair(socket, this, this.#random, {
      closed: () => this.#pairs.delete(pair),
      refused: () => this.#refused(),
    })
    this.#pairs.add(pair)
    if (this.#target === 'up') pair.dial(this.#to)
  }

  /** The target may be exiting. Later connections are refused too, so that clients notice. */
  #refused(): void {
    if (this.#target !== 'up' || this.#cut) return
    this.#entrance.close()
    this.#openLater()
  }

  /** Retries until it is open: a taken port or a lack of descriptors may be temporary. */
  #openLater(): void {
    clearTimeout(this.#again)
    this.#again = setTimeout(() => {
      if (this.#target === 'up') this.#open().catch(() => this.#openLater())
    }, this.#againMs)
    this.#againMs = Math.min(this.#againMs * 2, AGAIN_MS_MAX)
  }
}

/** An incoming connection, and the corresponding one to the target. */
class Pair {
  readonly #near: net.Socket
  #far: net.Socket | undefined
  readonly #relay: Relay
  readonly #random: Random
  readonly #events: {closed(): void; refused(): void}
  readonly #forth: Pipe
  #back: Pipe | undefined
  readonly #interceptor: Interceptor
  #over = false
  #dialling = false
  /** One side has closed, and a cut hides that from the other. */
  #hidden = false

  constructor(near: net.Socket, relay: Relay, random: Random, events: {closed(): void; refused(): void}) {
    this.#near = near
    this.#relay = relay
    this.#random = random
    this.#events = events
    near.setNoDelay(true)
    const ends: PipeEnds = {
      write: bytes => this.#far?.write(bytes) ?? false,
      end: () => this.#far?.end(),
      broken: () => this.destroy(),
      pause: () => near.pause(),
      resume: () => near.resume(),
    }
    this.#forth = new Pipe(relay.forth, random, ends, false)
    this.#interceptor = new Interceptor(relay.rules, this.#flows(), () => this.destroy())
    near.on('data', (bytes: Buffer) => this.#interceptor.fromClient(bytes))
    near.on('error', () => undefined)
    near.on('close', broken => this.#interceptor.clientClosed(() => this.#nearClosed(broken)))
    near.on('end', () => this.#interceptor.clientClosed(() => this.#nearEnded()))
    near.on('drain', () => this.#back?.drained())
    // Nothing is read until the target is connected, except during a cut or while a slow target starts: reading then
    // shows when the client gives up.
    if (relay.forth.cut) this.#forth.lost = true
    if (relay.forth.cut || relay.waitsForPeer) near.resume()
  }

  #flows(): Record<Rule['side'], Flow> {
    return {
      request: {
        send: bytes => this.#forth.push(bytes),
        isCut: () => this.#relay.forth.cut || this.#forth.lost,
        pause: () => this.#near.pause(),
        resume: () => this.#near.resume(),
      },
      response: {
        send: bytes => {
          // A write to a closed socket would pause the target before it has responded to a held request.
          if (!this.#near.destroyed) this.#back?.push(bytes)
        },
        isCut: () => this.#relay.back.cut || this.#back?.lost === true,
        pause: () => this.#far?.pause(),
        resume: () => this.#far?.resume(),
      },
    }
  }

  dial(to: Place): void {
    if (this.#far || this.#over || this.#dialling || this.#relay.forth.cut || this.#forth.lost) return
    this.#dialling = true
    const far = new net.Socket({allowHalfOpen: true})
    far.connect({...to, ...this.#sourceFor(to)}).setNoDelay(true)
    const failed = (error: Error): void => {
      this.#dialling = false
      if (this.#over) return
      const isBusy = systemCode(error) === 'EAGAIN'
      if (isBusy || this.#relay.waitsForPeer) {
        setTimeout(() => this.dial(this.#nextAfter(to)), isBusy ? BUSY_MS : STARTING_RETRY_MS)
        return
      }
      this.#events.refused()
      this.targetGone()
    }
    far.once('error', failed)
    far.once('connect', () => {
      far.removeListener('error', failed)
      far.on('error', () => undefined)
      this.#dialling = false
      if (this.#over) far.destroy()
      else this.#join(far)
    })
  }

  /** A node may know its peers by the loopback address that each has bound. */
  #sourceFor(to: Place): {localAddress: string} | undefined {
    const {remoteAddress: source = '', localAddress} = this.#near
    const isBound = source.startsWith('127.') && source !== LOOPBACK && source !== localAddress
    return isBound && 'host' in to && to.host === LOOPBACK ? {localAddress: source} : undefined
  }

  /** If a connection to ::1 was intercepted, its target may listen on either loopback address. */
  #nextAfter(to: Place): Place {
    if (!('host' in to) || !interceptedAt(this.#near.localAddress)?.isIpv6) return to
    return {...to, host: to.host === LOOPBACK ? '::1' : LOOPBACK}
  }

  #join(far: net.Socket): void {
    this.#far = far
    const ends: PipeEnds = {
      write: bytes => this.#near.write(bytes),
      end: () => this.#near.end(),
      broken: () => this.destroy(),
      pause: () => far.pause(),
      resume: () => far.resume(),
    }
    const back = new Pipe(this.#relay.back, this.#random, ends, true)
    this.#back = back
    far.on('data', (bytes: Buffer) => this.#interceptor.fromNode(bytes))
    far.on('end', () => this.#interceptor.nodeClosed(() => back.end()))
    far.on('drain', () => this.#forth.drained())
    // An orderly close of both halves: the last forwarded bytes may still be in flight.
    far.on('close', broken => {
      if (broken) this.targetGone()
    })
    this.#forth.drained()
    this.#near.resume()
  }

  flush(): void {
    this.#forth.changed()
    this.#back?.changed()
  }

  changed(): void {
    const {forth, back} = this.#relay
    this.flush()
    if (forth.cut) {
      if (!this.#far) {
        // It was accepted while its target was starting; from now on, its bytes are dropped.
        this.#forth.lost = true
        this.#near.resume()
      }
    } else if (!back.hidesEnds && (this.#hidden || this.#forth.lost || this.#back?.lost)) this.destroy()
  }

  #nearEnded(): void {
    // The client gave up waiting for a target that may take minutes, or never start.
    if (this.#relay.waitsForPeer && !this.#far) this.destroy()
    else if (!this.#forth.end() && !this.#far) this.destroy()
  }

  /** The client has closed; the target sees that unless this direction is cut. */
  #nearClosed(broken: boolean): void {
    const reported = this.#far?.writableEnded && !broken
    if (this.#relay.forth.hidesEnds && this.#far && !this.#far.destroyed) this.#hidden = true
    else if (reported && !this.#far?.closed) this.#far?.once('close', () => this.destroy())
    else this.destroy()
  }

  /** The target has closed; the client sees that unless the return direction is cut. */
  targetGone(): void {
    if (this.#relay.back.hidesEnds && !this.#near.destroyed) {
      this.#hidden = true
      this.#forth.lost = true
      this.#near.resume()
    } else this.destroy()
  }

  destroy(): void {
    if (this.#over) return
    this.#over = true
    this.#forth.stop()
    this.#back?.stop()
    this.#near.destroy()
    this.#far?.destroy()
    this.#interceptor.closed()
    this.#events.closed()
  }
}
