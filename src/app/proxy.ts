import net from 'node:net'
import {viewOf} from '../base/bytes.ts'
import {FrameSplitter, LENGTH_BYTES} from '../base/frame-splitter.ts'
import type {Address} from '../io/ports.ts'
import {BrokerPort, listenOnLocalhost} from './broker-port.ts'
import {Conversation, type Listener} from './conversation.ts'
import {PRODUCE} from './protocol.ts'

export interface Brokers {
  nodes: readonly number[]
  addressOf(node: number): Address
  isUp(node: number): boolean
}

/** The proxy between one instance and the brokers. It reports each request, and injects network faults. */
export class InstanceProxy implements Listener {
  readonly #addresses = new Map<number, Address>()
  readonly #ports: Array<{close(): unknown}> = []
  readonly #sockets = new Set<net.Socket>()
  /** The functions that forward the held requests, by connection. */
  readonly #held = new Map<net.Socket, Array<() => void>>()
  readonly asked: Listener['asked']
  #isCut = false
  #delayMs = 0
  /** Produce requests get NOT_ENOUGH_REPLICAS. */
  refusesWrites = false
  /** A connection holds its next produce request and all that follow it, until `releaseWrites`. */
  holdsWrites = false
  /** The next produce response is dropped and its connection closed; then this is called, once. */
  onResponseLost: (() => void) | undefined

  constructor(asked: Listener['asked']) {
    this.asked = asked
  }

  /** `fixedPort` is one more bootstrap address, which leads to any running broker. */
  async open(brokers: Brokers, fixedPort?: number): Promise<void> {
    if (fixedPort !== undefined) {
      let turn = 0
      const servers = await listenOnLocalhost(fixedPort, client => {
        const up = brokers.nodes.filter(node => brokers.isUp(node))
        if (up.length === 0) client.destroy()
        else this.#connect(client, brokers.addressOf(up[turn++ % up.length]))
      })
      this.#ports.push(...servers)
    }
    for (const node of brokers.nodes) {
      const port: BrokerPort = new BrokerPort(
        () => brokers.addressOf(node),
        client => this.#connect(client, port.broker, port),
      )
      this.#ports.push(port)
      this.#addresses.set(node, await port.open())
    }
  }

  addressFor(node: number): Address | undefined {
    return this.#addresses.get(node)
  }

  /** `127.0.0.1:41001,127.0.0.1:41002` */
  get bootstrap(): string {
    return [...this.#addresses.values()].map(({host, port}) => `${host}:${port}`).join(',')
  }

  /** Nothing passes in either direction, including a frame that is being reported. No connection is closed. */
  cut(): void {
    this.#isCut = true
    for (const socket of this.#sockets) socket.pause()
  }

  /** Delays every request and every response. */
  slow(delayMs: number): void {
    this.#delayMs = delayMs
  }

  get hasHeldWrites(): boolean {
    return this.#held.size > 0
  }

  /** Forwards the requests that are held now. Later writes are held again. */
  releaseWrites(): void {
    for (const requests of this.#held.values()) for (const forward of requests) forward()
    this.#held.clear()
  }

  /** Ends every fault. Connections that may have lost a frame are closed. */
  heal(): void {
    if (this.#isCut) for (const socket of this.#sockets) socket.destroy()
    this.releaseWrites()
    this.#isCut = false
    this.#delayMs = 0
    this.refusesWrites = false
    this.holdsWrites = false
    this.onResponseLost = undefined
  }

  close(): void {
    for (const port of this.#ports) port.close()
    for (const socket of this.#sockets) socket.destroy()
  }

  #connect(client: net.Socket, address: Address, port?: BrokerPort): void {
    const broker = net.connect({...address, noDelay: true})
    const conversation = new Conversation(this)
    this.#pass(client, broker, frame => {
      if (this.holdsWrites && viewOf(frame).getInt16(0) === PRODUCE && !this.#held.has(client))
        this.#held.set(client, [])
      return understood(frame, () => conversation.request(frame))
    })
    this.#pass(broker, client, frame => {
      if (!this.onResponseLost || !conversation.answersWrite(frame))
        return understood(frame, () => conversation.answer(frame))
      client.destroy()
      this.onResponseLost()
      this.onResponseLost = undefined
      return undefined
    })
    broker.on('close', () => {
      if (!client.destroyed && !this.#isCut) port?.brokerLeft()
    })
    for (const socket of [client, broker]) {
      this.#sockets.add(socket)
      // An error is followed by 'close'.
      socket.on('error', () => undefined)
      socket.on('close', () => {
        this.#sockets.delete(socket)
        if (!this.#isCut) for (const other of [client, broker]) other.destroy()
      })
      if (this.#isCut) socket.pause()
    }
  }

  /** `read` returns the frame to forward, or undefined to drop it. */
  #pass(from: net.Socket, to: net.Socket, read: (frame: Uint8Array) => Uint8Array | undefined): void {
    const delayed: Array<() => void> = []
    const splitter = new FrameSplitter({
      frame: whole => {
        // Too short for a correlation id.
        if (whole.length < LENGTH_BYTES + 4) from.destroy()
        if (this.#isCut || from.destroyed || to.destroyed) return
        const frame = read(whole.subarray(LENGTH_BYTES))
        if (!frame || this.#isCut) return
        const held = this.#held.get(from)
        if (held) held.push(() => this.#send(from, to, frame, delayed))
        else this.#send(from, to, frame, delayed)
      },
      bytes: () => from.destroy(),
    })
    from.on('data', (bytes: Buffer) => splitter.push(bytes))
    from.on('end', () => to.end())
  }

  /** `delayed` holds the frames of this direction that wait. They leave in order, whichever timer fires first. */
  #send(from: net.Socket, to: net.Socket, frame: Uint8Array, delayed: Array<() => void>): void {
    const write = (): void => {
      if (to.destroyed) return
      const length = Buffer.alloc(4)
      length.writeInt32BE(frame.length)
      to.cork()
      to.write(length)
      if (!to.write(frame)) {
        from.pause()
        to.once('drain', () => {
          if (!this.#isCut) from.resume()
        })
      }
      to.uncork()
    }
    if (this.#delayMs === 0 && delayed.length === 0) write()
    else {
      delayed.push(write)
      setTimeout(() => delayed.shift()?.(), this.#delayMs)
    }
  }
}

/** What cannot be read passes as it came: the broker says itself what is wrong with it. */
function understood(frame: Uint8Array, read: (frame: Uint8Array) => Uint8Array): Uint8Array {
  try {
    return read(frame)
  } catch {
    return frame
  }
}
