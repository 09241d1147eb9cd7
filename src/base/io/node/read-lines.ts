import type {Readable} from 'node:stream'
import {LineReader} from '../../line-reader.ts'

/** Calls `line` for each line of a socket. The connection is closed when a line is too long, or `line` throws. */
export function readLines(socket: Readable, line: (line: string) => void, max: number): void {
  const reader = new LineReader(line, max)
  socket.on('data', (chunk: Buffer) => {
    try {
      if (reader.push(chunk)) return
    } catch {
      // The line is invalid in this protocol.
    }
    socket.destroy()
  })
}
