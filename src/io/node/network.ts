import {lstatSync, unlinkSync} from 'node:fs'
import net from 'node:net'
import {systemCode} from '../../base/errors.ts'
import type {Address, Connection, ConnectionHandlers, Listener, Network} from '../ports.ts'

const ACCEPT_AGAIN_MS_FIRST = 50
const ACCEPT_AGAIN_MS_MAX = 1_000
/**
 * How long a port that is taken is tried again: whoever looks for free ports holds each of them for a moment, also the
 * port of a node that is down.
 */
export const TAKEN_MS_MAX = 1_000
export const TAKEN_AGAIN_MS = 20

/** Gets the bytes that a socket has read, and may keep them. */
type Take = (bytes: Uint8Array) => void

/** What becomes of a socket before it is a connection. */
export interface Layer {
  accept(socket: net.Socket, take: Take): net.Socket
  dial(to: Address | {path: string}, take: Take): net.Socket
  /** The event after which bytes can be sent. */
  opened: 'connect' | 'secureConnect'
}

/** TCP and unix sockets. Only the owner can connect to a unix socket. */
export function networkOf(layer: Layer): Network {
  return {
    listen: (at, onConnection, trouble) =>
      listening(at, socket => onConnection(new NodeConnection(layer, take => layer.accept(socket, take))), trouble),
    connect: to => new NodeConnection(layer, take => layer.dial(to, take)),
  }
}

/** Without anything between the socket and its user. */
export const nodeNetwork: Network = networkOf({
  accept: (socket, take) => reading(socket, take),
  dial: (to, take) => reading(net.connect(to), take),
  opened: 'connect',
})

/** Delivers plain Uint8Arrays, as the simulator does: `slice` of a Buffer would not copy. */
function reading(socket: net.Socket, take: Take): net.Socket {
  return socket
    .on('data', (bytes: Buffer) => take(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length)))
    .resume()
}

function listening(
  at: Address | {path: string},
  take: (socket: net.Socket) => void,
  trouble: ((why: Error) => void) | undefined,
): Promise<Listener> {
  return new Promise((done, refuse) => {
    let bound: Address | {path: string} | undefined
    let again: NodeJS.Timeout | undefined
    let againMs = ACCEPT_AGAIN_MS_FIRST
    const begunMs = performance.now()
    const server = net.createServer({allowHalfOpen: true, pauseOnConnect: true}, socket => {
      againMs = ACCEPT_AGAIN_MS_FIRST
      take(socket)
    })
    const close = (): void => {
      if (again) clearTimeout(again)
      bound = undefined
      server.close()
    }
    server.on('error', error => {
      if (!bound) {
        if (systemCode(error) === 'EADDRINUSE' && performance.now() - begunMs < TAKEN_MS_MAX)
          setTimeout(() => listen(server, at), TAKEN_AGAIN_MS)
        else refuse(error)
        return
      }
      // File descriptors ran out: the waiting connection would be reported again at once, for ever. So nothing is
      // accepted for a while, while open connections and files go on.
      trouble?.(error)
      server.close()
      if (again) clearTimeout(again)
      again = setTimeout(() => listen(server, bound ?? at), againMs)
      againMs = Math.min(againMs * 2, ACCEPT_AGAIN_MS_MAX)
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
  // With a chmod after bind, anybody could connect in between.
  const mask = process.umask(0o177)
  try {
    server.listen(at.path)
  } finally {
    process.umask(mask)
  }
}

/** Removes the socket file of an earlier process. The caller made sure that it is not alive. */
function removeStale(path: string): void {
  try {
    if (lstatSync(path).isSocket()) unlinkSync(path)
  } catch {
    // Nothing there.
  }
}

class NodeConnection implements Connection {
  readonly #socket: net.Socket
  readonly remote: string
  #handlers: ConnectionHandlers | undefined
  #error: Error | undefined
  #early: Uint8Array[] = []

  constructor(layer: Layer, open: (take: Take) => net.Socket) {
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
