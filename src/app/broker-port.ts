import {once} from 'node:events'
import net from 'node:net'
import {EXIT, systemCode} from '../base/errors.ts'
import type {Address} from '../base/io/ports.ts'
import {cannotTest} from './spec.ts'

const HOST = '127.0.0.1'
const RETRY_MS = 30

/** The proxy's port for one broker. Like the broker's own, it refuses connections while the broker is down. */
export class BrokerPort {
  readonly #brokerOf: () => Address
  readonly #server: net.Server
  #at: Address = {host: HOST, port: 0}
  #again: NodeJS.Timeout | undefined
  #isClosed = false

  constructor(brokerOf: () => Address, taken: (program: net.Socket) => void) {
    this.#brokerOf = brokerOf
    this.#server = net.createServer({noDelay: true}, taken)
    // Another process holds the port for a moment.
    this.#server.on('error', () => this.#later())
  }

  get broker(): Address {
    return this.#brokerOf()
  }

  async open(): Promise<Address> {
    this.#server.listen(0, HOST)
    await once(this.#server, 'listening')
    this.#at = {host: HOST, port: (this.#server.address() as net.AddressInfo).port}
    return this.#at
  }

  /** The broker closed a connection and may be down: stop listening until it accepts one again. */
  brokerLeft(): void {
    if (this.#isClosed || !this.#server.listening) return
    this.#server.close()
    this.#look()
  }

  close(): void {
    this.#isClosed = true
    clearTimeout(this.#again)
    this.#server.close()
  }

  #look(): void {
    if (this.#isClosed) return
    const probe = net.connect(this.broker)
    probe.on('error', () => this.#later())
    probe.on('connect', () => {
      probe.destroy()
      if (!this.#isClosed) this.#server.listen(this.#at.port, HOST)
    })
  }

  #later(): void {
    clearTimeout(this.#again)
    this.#again = setTimeout(() => this.#look(), RETRY_MS)
  }
}

/** Listens on a fixed port at both addresses of `localhost`, so that the service cannot reach another broker there. */
export async function listenOnLocalhost(port: number, accept: (socket: net.Socket) => void): Promise<net.Server[]> {
  const servers: net.Server[] = []
  for (const host of port === 0 ? [HOST] : [HOST, '::1']) {
    const server = net.createServer({noDelay: true}, accept).listen(port, host)
    try {
      await once(server, 'listening')
      servers.push(server)
    } catch (error) {
      const isInUse = systemCode(error) === 'EADDRINUSE'
      // The machine may have no IPv6.
      if (host !== HOST && !isInUse) continue
      for (const open of servers) open.close()
      throw cannotTest(
        `--port ${port} ${isInUse ? 'is in use' : `cannot be opened (${systemCode(error)})`}`,
        EXIT.environment,
      )
    }
  }
  return servers
}
