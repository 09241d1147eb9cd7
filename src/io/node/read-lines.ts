import type net from 'node:net'
import {LineReader} from '../../base/line-reader.ts'

/** Calls `line` for each line of a socket. The connection is closed when a line is too long, or `line` throws. */
export function readLines(socket: net.Socket, line: (line: string) => void, max: number): void {
  socket.on('data', lineCutter(socket, line, max))
}

/** For a socket that emits no `data`: returns the function that takes its bytes, which may be overwritten later. */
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
