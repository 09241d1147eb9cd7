import {lstatSync, unlinkSync} from 'node:fs'
import net from 'node:net'
import {systemCode} from '../../errors.ts'
import type {Address, Connection, ConnectionHandlers, Listener, Network} from '../ports.ts'

const ACCEPT_RETRY_MS_FIRST = 50
const ACCEPT_RETRY_MS_MAX = 1_000
/**
 * How long to retry a port that is in use. A search for free ports binds each one briefly, including that of a stopped
 * node.
 */
export const PORT_IN_USE_MS_MAX = 1_000
export const PORT_IN_USE_RETRY_MS = 20

/** Receives the bytes read from a socket, and may keep them. */
type OnData = (bytes: Uint8Array) => void

/** The transport under a connection: plain or TLS. */
export interface Layer {
  accept(socket: net.Socket, onData: OnData): net.Socket
  dial(to: Address | {path: string}, onData: OnData): net.Socket
  /** The event after which bytes can be sent. */
  opened: 'connect' | 'secureConnect'
}

/** TCP and unix sockets. Only the owner can connect to a unix socket. */
export function networkOf(layer: Layer): Network {
  return {
    listen: (at, onConnection, onError) =>
      listening(at, socket => onConnection(new NodeConnection(layer, onData => layer.accept(socket, onData))), onError),
    connect: to => new NodeConnection(layer, onData => layer.dial(to, onData)),
  }
}

/** Without TLS. */
export const nodeNetwork: Network = networkOf({
  accept: (socket, onData) => reading(socket, onData),
  dial: (to, onData) => reading(net.connect(to), onData),
  opened: 'connect',
})

/** Delivers plain Uint8Arrays, as the simulator does: `slice` of a Buffer would not copy. */
function reading(socket: net.Socket, onData: OnData): net.Socket {
  return socket
    .on('data', (bytes: Buffer) => onData(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length)))
    .resume()
}

function listening(
  at: Address | {path: string},
  onData: (socket: net.Socket) => void,
  onError: ((why: Error) => void) | undefined,
): Promise<Listener> {
  return new Promise((done, reject) => {
    let bound: Address | {path: string} | undefined
    let again: NodeJS.Timeout | undefined
    let retryMs = ACCEPT_RETRY_MS_FIRST
    const begunMs = performance.now()
    const server = net.createServer({allowHalfOpen: true, pauseOnConnect: true}, socket => {
      retryMs = ACCEPT_RETRY_MS_FIRST
      onData(socket)
    })
    const close = (): void => {
      if (again) clearTimeout(again)
      bound = undefined
      server.close()
    }
    server.on('error', error => {
      if (!bound) {
        if (systemCode(error) === 'EADDRINUSE' && performance.now() - begunMs < PORT_IN_USE_MS_MAX)
          setTimeout(() => listen(server, at), PORT_IN_USE_RETRY_MS)
        else reject(error)
        return
      }
      // Out of file descriptors: the pending connection would be reported again in a busy loop. Accepting pauses for a
      // while; open connections and files keep working.
      onError?.(error)
      server.close()
      if (again) clearTimeout(again)
      again = setTimeout(() => listen(server, bound ?? at), retryMs)
      retryMs = Math.min(retryMs * 2, ACCEPT_RETRY_MS_MAX)
    })
    server.on('listening', () => {
      if (bound) return
      const found = server.address()
      bound =
        found !== null && typeof found === 'object' ? {host: found.address, port: found.port} : (at as {path: string})
      done({address: bound, close})
    })
    listen(server, at)
  })
}

function listen(server: net.Server, at: Address | {path: string}): void {
  if (!('path' in at)) {
    server.listen(at.port, at.host, 512)
    return
  }
  removeStale(at.path)
  // A chmod after bind would leave a window in which any user could connect.
  const mask = process.umask(0o177)
  try {
    server.listen(at.path)
  } finally {
    process.umask(mask)
  }
}

/** Removes the socket file of an earlier process. The caller has checked that it is dead. */
function removeStale(path: string): void {
  try {
    if (lstatSync(path).isSocket()) unlinkSync(path)
  } catch {
    // It does not exist.
  }
}

class NodeConnection implements Connection {
  readonly #socket: net.Socket
  readonly remote: string
  #handlers: ConnectionHandlers | undefined
  #error: Error | undefined
  #early: Uint8Array[] = []

  constructor(layer: Layer, open: (onData: OnData) => net.Socket) {
    const socket = open(bytes => {
      if (this.#handlers) this.#handlers.data(bytes)
      else this.#early.push(bytes)
    })
    this.#socket = socket
    this.remote = `${socket.remoteAddress ?? 'unix'}:${socket.remotePort ?? 0}`
    socket.setNoDelay(true)
    socket.on(layer.opened, () => this.#handlers?.open?.())
    socket.on('drain', () => this.#handlers?.drain?.())
    socket.on('end', () => {
      if (this.#handlers?.end) this.#handlers.end()
      else socket.end()
    })
    socket.on('error', error => {
      this.#error = error
    })
    socket.on('close', () => this.#handlers?.closed(this.#error))
  }

  write(chunks: readonly Uint8Array[]): void {
    const socket = this.#socket
    if (socket.destroyed || socket.writableEnded) return
    socket.cork()
    for (const chunk of chunks) socket.write(chunk)
    socket.uncork()
  }

  bufferedBytes(): number {
    return this.#socket.writableLength
  }

  pause(): void {
    this.#socket.pause()
  }

  resume(): void {
    this.#socket.resume()
  }

  close(): void {
    if (!this.#socket.destroyed) this.#socket.end()
  }

  reset(): void {
    this.#socket.destroy()
  }

  on(handlers: ConnectionHandlers): void {
    this.#handlers = handlers
    const early = this.#early
    this.#early = []
    for (const bytes of early) handlers.data(bytes)
  }
}

export type {Address}
