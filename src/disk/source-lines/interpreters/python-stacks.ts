// Reads the file that native/python.h describes.
import {existsSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import type {NamedFrame} from '../../../base/contracts/source-lines.ts'
import {PYTHON_STACKS} from '../../tracer/interpreter-hooks.ts'
import type {Caller} from './frames.ts'

const HEAD_BYTES = 16
const FRAME = /^ {2}File "(.*)", line (\d+|\?+) in (.*)$/
/** faulthandler writes only ASCII. */
const ESCAPE = /\\(?:x([\da-f]{2})|u([\da-f]{4})|U(00(?:0[\da-f]|10)[\da-f]{4}))/g

/**
 * Returns the callers, keyed by the time at which each operation began. Threads that have never written a stack are
 * left out, because they do not run Python code.
 */
export function pythonCallers(dir: string): Map<number, Caller> {
  const path = join(dir, PYTHON_STACKS)
  const bytes = existsSync(path) ? readFileSync(path) : Buffer.alloc(0)
  const asked: Array<{thread: number; beganMs: number; text: string}> = []
  const lastOf = new Map<number, {text: string}>()
  for (let at = 0; at + HEAD_BYTES <= bytes.length; ) {
    const [thread, length] = [bytes.readUInt32LE(at), bytes.readUInt32LE(at + 4)]
    const last = lastOf.get(thread)
    if (length === 0) {
      asked.push({thread, beganMs: Number(bytes.readBigUInt64LE(at + 8)) / 1e6, text: ''})
      lastOf.set(thread, asked[asked.length - 1])
    } else if (last) last.text += bytes.toString('latin1', at + HEAD_BYTES, at + HEAD_BYTES + length)
    at += HEAD_BYTES + length
  }
  const ofPython = new Set(asked.flatMap(({thread, text}) => (text === '' ? [] : thread)))
  return new Map(
    asked
      .filter(({thread}) => ofPython.has(thread))
      .map(({thread, beganMs, text}) => [beganMs, {thread, frames: framesIn(text)}]),
  )
}

/** A kill may have cut the last line short. */
function framesIn(text: string): NamedFrame[] {
  const lines = text.split('\n').slice(1, -1)
  const matches = lines.map(line => FRAME.exec(line))
  const end = matches.indexOf(null)
  return matches.slice(0, end < 0 ? undefined : end).map(match => {
    const [, file, line, name] = match as RegExpExecArray
    return {runtime: 'python', function: unescaped(name), file: unescaped(file), ...(+line > 0 && {line: +line})}
  })
}

function unescaped(text: string): string {
  return text.replace(ESCAPE, (_, x, u, U) => String.fromCodePoint(Number.parseInt(x ?? u ?? U, 16)))
}
