import type net from 'node:net'
import type {NodeId} from '../../../base/ids.ts'
import {type Entrance, OwnAddress, type Place} from './listener.ts'
import {interceptedAt} from './routes.ts'

/** The origin of a connection: a node, the supervisor, or a client. */
export type Dialler = NodeId | 'lab' | 'clients'

/**
 * One address with a separate relay behind it for each origin. For brokers that advertise the same address to all
 * peers, so that the address alone does not identify the link.
 */
export class SharedProxy {
  /** The origins that have connected, apart from probes. */
  readonly origins = new Set<Dialler>()
  readonly #address: OwnAddress
  readonly #whoDials: (from: number) => Promise<Dialler | undefined>
  readonly #entrances = new Map<Dialler, (socket: net.Socket) => void>()
  /** The supervisor's probe connections, by local port, with the origin that each stands for. */
  readonly #onBehalfOf = new Map<number, Dialler>()
  readonly #dialling = new Set<Promise<void>>()

  /** `whoDials` identifies the origin of a connection by its source port. */
  constructor(at: Place, whoDials: (from: number) => Promise<Dialler | undefined>) {
    this.#address = new OwnAddress(at)
    this.#whoDials = whoDials
  }

  /** The entrance for one origin. `intercepted`: further addresses, at which its intercepted connections arrive. */
  for(who: Dialler, intercepted: readonly Place[] = []): Entrance {
    const own = intercepted.map(at => new OwnAddress(at))
    let isRefused = false
    return {
      open: async take => {
        this.#entrances.set(who, take)
        const addresses = [this.#address, ...(isRefused ? [] : own)]
        await Promise.all(addresses.map(address => address.open(socket => void this.#accept(socket))))
      },
      close: () => {
        for (const address of own) address.close()
        this.#entrances.delete(who)
        if (this.#entrances.size === 0) this.#address.close()
      },
      refuseIntercepted: is => {
        isRefused = is
        if (is) for (const address of own) address.close()
      },
      dial: () => this.#dialAs(who),
    }
  }

  async #accept(socket: net.Socket): Promise<void> {
    // The connection may break before a relay has taken it.
    socket.on('error', () => undefined)
    const {who, isProbe} = await this.#originOf(socket)
    if (who !== undefined && !isProbe) this.origins.add(who)
    const take = who === undefined ? undefined : this.#entrances.get(who)
    if (socket.destroyed) return
    if (take) take(socket)
    else socket.resetAndDestroy()
  }

  async #originOf(socket: net.Socket): Promise<{who: Dialler | undefined; isProbe?: boolean}> {
    const {localAddress, remoteAddress, remotePort = 0} = socket
    const intercepted = interceptedAt(localAddress)
    if (intercepted) return {who: intercepted.from}
    await Promise.all(this.#dialling)
    // A port of another host, or of a container, says nothing about the local process that has the same one.
    if (!remoteAddress?.startsWith('127.') && remoteAddress !== localAddress) return {who: 'clients'}
    const probed = this.#onBehalfOf.get(remotePort)
    return probed === undefined ? {who: await this.#whoDials(remotePort)} : {who: probed, isProbe: true}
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
