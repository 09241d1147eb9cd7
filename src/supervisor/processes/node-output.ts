import {closeSync, openSync, readSync, statSync} from 'node:fs'
import {stripVTControlCharacters} from 'node:util'

const READ_BYTES = 16_384
/** A line of a stack trace. The cause stands above them. */
const FRAME = /^\s+(at |\.\.\. \d+ more)/

/** What a process printed last into a log, in which its lines begin at `from`. */
export function lastLines(logFile: string, from: number, count: number): string[] {
  try {
    const {size} = statSync(logFile)
    const at = Math.max(from, size - READ_BYTES)
    const bytes = Buffer.alloc(size - at)
    const fd = openSync(logFile, 'r')
    const got = readSync(fd, bytes, 0, bytes.length, at)
    closeSync(fd)
    const lines = stripVTControlCharacters(bytes.toString('utf8', 0, got)).split('\n')
    return lines.filter(line => line !== '' && !FRAME.test(line)).slice(-count)
  } catch {
    return []
  }
}
