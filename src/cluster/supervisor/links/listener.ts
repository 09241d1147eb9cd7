import {rmSync} from 'node:fs'
import net from 'node:net'
import {ChronikError, EXIT, systemCode} from '../../../base/errors.ts'
import {PORT_IN_USE_MS_MAX, PORT_IN_USE_RETRY_MS} from '../../../base/io/node/network.ts'

export type Place = {host: string; port: number} | {path: string}

/** The source of a relay's incoming connections. */
export interface Entrance {
  /** Resolves once it is open. Until `close`, each connection is passed to `take` before anything is read. */
  open(take: (socket: net.Socket) => void): Promise<void>
  /** Refuses new connections. Open ones stay. */
  close(): void
  /** While it is set, connects fail at the addresses that only intercepted connections use. */
  refuseIntercepted?(isRefused: boolean): void
  /** Connects as one of its regular clients would. */
  dial(): net.Socket
}

const BACKLOG = 512

/** An address that belongs to a single relay. */
export class OwnAddress implements Entrance {
  readonly #at: Place
  #server: net.Server | undefined
  #opening: Promise<void> = Promise.resolve()

  constructor(at: Place) {
    this.#at = at
  }

  open(take: (socket: net.Socket) => void): Promise<void> {
    if (!this.#server) this.#opening = this.#listen(take)
    return this.#opening
  }

  close(): void {
    this.#server?.close()
    this.#server = undefined
  }

  dial(): net.Socket {
    const at = this.#at
    return 'path' in at ? net.connect(at.path) : net.connect({host: at.host, port: at.port, noDelay: true})
  }

  #listen(take: (socket: net.Socket) => void): Promise<void> {
    return new Promise((done, refuse) => {
      const server = net.createServer({allowHalfOpen: true, noDelay: true, pauseOnConnect: true}, take)
      this.#server = server
      const begunMs = performance.now()
      // If it is closed before it listens, neither of the other events is emitted.
      server.once('close', done)
      server.once('listening', () => {
        server.removeListener('error', failed)
        // Later errors, such as running out of descriptors, affect only single connections.
        server.on('error', () => undefined)
        if (this.#server !== server) server.close()
        done()
      })
      const failed = (error: Error): void => {
        if (systemCode(error) === 'EADDRINUSE' && performance.now() - begunMs < PORT_IN_USE_MS_MAX) {
          setTimeout(listen, PORT_IN_USE_RETRY_MS)
          return
        }
        if (this.#server === server) this.#server = undefined
        refuse(taken(this.#at, error))
      }
      const listen = (): void => {
        // Closed meanwhile.
        if (this.#server !== server) done()
        else if ('port' in this.#at) server.listen(this.#at.port, this.#at.host, BACKLOG)
        else {
          rmSync(this.#at.path, {force: true})
          const mask = process.umask(0o177)
          server.listen(this.#at.path, BACKLOG)
          process.umask(mask)
        }
      }
      server.on('error', failed)
      listen()
    })
  }
}

function taken(at: Place, error: Error): Error {
  if (!('port' in at) || systemCode(error) !== 'EADDRINUSE') return error
  return new ChronikError('CHRONIK_PORT_IN_USE', EXIT.environment, `Port ${at.port} is in use.`, {
    next: 'chronik doctor',
  })
}
