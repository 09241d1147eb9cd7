import type net from 'node:net'
import {LineReader} from '../../base/line-reader.ts'

/** Calls `line` for each line of a socket. The connection is closed when a line is too long, or `line` throws. */
export function readLines(socket: net.Socket, line: (line: string) => void, max: number): void {
  socket.on('data', lineCutter(socket, line, max))
}

/** The same as a function that is given the bytes of the socket. It keeps none of them without a copy. */
export function lineCutter(socket: net.Socket, line: (line: string) => void, max: number): (bytes: Uint8Array) => void {
  const reader = new LineReader(line, max)
  return chunk => {
    try {
      if (reader.push(chunk)) return
    } catch {
      // Not a line of this protocol.
    }
    socket.destroy()
  }
}
