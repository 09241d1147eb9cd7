// Reads a node's log, for the lines that explain why its process ended.

import {stripVTControlCharacters} from 'node:util'
import type {OutputExcerpt} from '../../../base/contracts/supervisor-protocol.ts'
import {type FileEnd, readFileEnd} from '../../../base/io/node/file-end.ts'
import {type Explanation, explainServer, LINE_READ_MAX} from '../../../base/program-output.ts'
import {withoutFrames} from '../../../base/stack-frames.ts'

/** Go prints the stack of every goroutine after the error. */
const READ_BYTES = 4 * 1024 * 1024

interface Line {
  at: number
  text: string
}

/** The error in what a process printed from byte `from` of its log, or else its last lines. */
export function errorExcerpt(logFile: string, from: number, options?: {hasExited: boolean}): OutputExcerpt {
  const lines = linesWithFrames(logFile, from)
  const {output, index, ...rest} = explainServer(textsOf(lines), options)
  return {...rest, at: lines[index]?.at ?? from, lines: output}
}

export function explanationIn({lines, error, traceback}: OutputExcerpt): Explanation {
  return {output: lines, ...(error && {error}), ...(traceback && {traceback})}
}

export function outputLines(logFile: string, from: number): string[] {
  return withoutFrames(textsOf(linesWithFrames(logFile, from)))
}

export function lastLine(logFile: string, from: number): string | undefined {
  return withoutFrames(textsOf(linesWithFrames(logFile, from, 16_384))).at(-1)
}

export function textsOf(lines: readonly Line[]): string[] {
  return lines.map(({text}) => text)
}

/** The end of a log, without colours and empty lines. */
export function linesWithFrames(logFile: string, from: number, bytesMax = READ_BYTES): Line[] {
  const {start, bytes} = readEnd(logFile, from, bytesMax)
  const lines: Line[] = []
  for (let at = 0; at < bytes.length; ) {
    const newline = bytes.indexOf('\n', at)
    const end = newline < 0 ? bytes.length : newline
    const text = stripVTControlCharacters(bytes.toString('utf8', at, Math.min(end, at + LINE_READ_MAX))).trimEnd()
    if (text !== '') lines.push({at: start + at, text})
    at = end + 1
  }
  return lines
}

function readEnd(logFile: string, from: number, bytesMax: number): FileEnd {
  try {
    return readFileEnd(logFile, bytesMax, from)
  } catch {
    // The log has been removed.
    return {start: from, bytes: Buffer.alloc(0)}
  }
}
