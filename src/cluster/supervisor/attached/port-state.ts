import net from 'node:net'
import {within} from '../../../base/io/node/within.ts'
import type {Address} from '../../../base/io/ports.ts'

/** A proxy accepts a connection even if its broker is down, but closes it again within this time. */
const OBSERVE_MS = 1_000

/**
 * - `open`: a process listens, and keeps a connection open. The kernel does that even for a process that is frozen.
 * - `closed`: the connection was refused, failed, or was closed again.
 * - `silent`: nothing came back. Either the host is down, or the backlog of a frozen process is full.
 */
export type PortState = 'open' | 'closed' | 'silent'

/** Connects to the port without sending anything. */
export async function portState({host, port}: Address): Promise<PortState> {
  const socket = net.connect(port, host).resume()
  // A `close` event follows every error.
  socket.on('error', () => undefined)
  const closed = new Promise<boolean>(resolve => socket.once('close', () => resolve(true)))
  try {
    if (await within(closed, OBSERVE_MS)) return 'closed'
    return socket.connecting ? 'silent' : 'open'
  } finally {
    socket.destroy()
  }
}
