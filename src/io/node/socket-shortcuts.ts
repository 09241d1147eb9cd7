// For a message of a hundred bytes, the streams of Node.js cost more than the system call: a new buffer of 64 KiB for
// each read, a request object for each write, and a callback after both. These functions go past the streams where
// nothing waits. They are for plain sockets only, not for TLS.
//
// Node.js does not document `_handle`, and no other file uses it. A socket that has none uses its stream.
import {writeSync, writevSync} from 'node:fs'
import net from 'node:net'
import {bytesAfter} from '../../base/bytes.ts'

type WithHandle = net.Socket & {_handle?: {fd?: number} | null}

/** Gets the bytes of one read. The next read of any socket overwrites them, so whoever keeps them makes a copy. */
export type Borrower = (bytes: Buffer) => void

const READ_BUFFER = Buffer.allocUnsafeSlow(256 * 1024)

/** A socket that is not connected yet, and calls `borrow` instead of emitting `data`. */
export function lendingSocket(options: net.SocketConstructorOpts, borrow: Borrower): net.Socket {
  const callback = (length: number): boolean => {
    borrow(READ_BUFFER.subarray(0, length))
    return !socket.isPaused()
  }
  const reading = {...options, onread: {buffer: READ_BUFFER, callback}}
  const socket = new net.Socket(reading)
  return socket
}

/**
 * The same for a connection that a server has accepted with `pauseOnConnect`. A server has no option `onread`, so the
 * connection moves to a new socket, and `accepted` must not be used any more.
 */
export function asLendingSocket(accepted: WithHandle, borrow: Borrower): net.Socket {
  const options = {handle: accepted._handle, allowHalfOpen: accepted.allowHalfOpen}
  if (!options.handle) return accepted.on('data', borrow).resume()
  accepted._handle = null
  accepted.destroy()
  return lendingSocket(options, borrow)
}

/** Hands to the system what it takes without waiting. Returns the rest, which the caller writes to the stream. */
export function writeAtOnce(socket: WithHandle, chunks: readonly Uint8Array[]): readonly Uint8Array[] {
  const fd = socket._handle?.fd ?? -1
  if (fd < 0 || socket.connecting || socket.writableLength > 0 || !socket.writable) return chunks
  try {
    return bytesAfter(chunks, chunks.length === 1 ? writeSync(fd, chunks[0]) : writevSync(fd, chunks))
  } catch {
    // The socket is full or broken. The stream waits for the one, and reports the other.
    return chunks
  }
}

/** As `socket.write(text)`. */
export function writeText(socket: net.Socket, text: string): void {
  for (const rest of writeAtOnce(socket, [Buffer.from(text)])) socket.write(rest)
}
