import type net from 'node:net'
import type {NodeId} from '../../base/ids.ts'
import {type Entrance, OwnAddress, type Place} from './listener.ts'

/** Who dials: a node, the lab itself, or anybody else. */
export type Dialler = NodeId | 'lab' | 'clients'

/**
 * One address that everybody dials, with a relay behind it for each who does. For brokers that tell all others the same
 * address of theirs: by that alone nobody could say on which link a connection runs.
 */
export class SharedProxy {
  readonly #address: OwnAddress
  readonly #whoDials: (from: number) => Promise<Dialler | undefined>
  readonly #entrances = new Map<Dialler, (socket: net.Socket) => void>()
  /** Connections of the lab that stand for those of somebody else, by their own port. */
  readonly #onBehalfOf = new Map<number, Dialler>()
  readonly #dialling = new Set<Promise<void>>()

  /** `whoDials` tells whose connection it is that comes from this port. */
  constructor(at: Place, whoDials: (from: number) => Promise<Dialler | undefined>) {
    this.#address = new OwnAddress(at)
    this.#whoDials = whoDials
  }

  /** The way in for one of them. */
  for(who: Dialler): Entrance {
    return {
      open: take => {
        this.#entrances.set(who, take)
        return this.#address.open(socket => void this.#accept(socket))
      },
      close: () => {
        this.#entrances.delete(who)
        if (this.#entrances.size === 0) this.#address.close()
      },
      dial: () => this.#dialAs(who),
    }
  }

  async #accept(socket: net.Socket): Promise<void> {
    // It may break off before anybody has it.
    socket.on('error', () => undefined)
    const from = socket.remotePort ?? 0
    await Promise.all(this.#dialling)
    // A port of another host, or of a container, says nothing about the local process that has the same one.
    const isLocal = socket.remoteAddress?.startsWith('127.') || socket.remoteAddress === socket.localAddress
    const who = isLocal ? (this.#onBehalfOf.get(from) ?? (await this.#whoDials(from))) : 'clients'
    const take = who === undefined ? undefined : this.#entrances.get(who)
    if (socket.destroyed) return
    if (take) take(socket)
    else socket.resetAndDestroy()
  }

  #dialAs(who: Dialler): net.Socket {
    const socket = this.#address.dial()
    const connected = new Promise<void>(done => {
      socket.once('connect', () => {
        const {localPort = 0} = socket
        this.#onBehalfOf.set(localPort, who)
        socket.once('close', () => this.#onBehalfOf.delete(localPort))
        done()
      })
      socket.once('close', () => done())
    })
    this.#dialling.add(connected)
    void connected.then(() => this.#dialling.delete(connected))
    return socket
  }
}
