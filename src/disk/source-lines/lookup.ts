// Turns a recorded stack into source lines. docs/internals/interception.md has the limits.
import {statSync} from 'node:fs'
import {basename} from 'node:path'
import type {CallStack, CodeAddress, SourceFrame, SourceLines} from '../../base/contracts/source-lines.ts'
import {oneLine} from '../../base/one-line.ts'
import {attempt} from './attempt.ts'
import {addressFrame, Binary} from './binary.ts'
import {Elf, identityOf} from './elf.ts'
import type {OwnFrame} from './frame.ts'
import {ownNamedFrame} from './named-frames.ts'
import {isRuntimeLibrary, runsScripts, servesInterpreter} from './runtimes.ts'

const TEXT_MAX = 200
const BINARIES_MAX = 16

const results = new WeakMap<CallStack, SourceLines>()
const sourcePaths = new WeakMap<SourceFrame, string>()
/** By path and identity, the most recently used last. */
const binaries = new Map<string, Binary>()

/** All of the program's own frames, with inlined calls. It never throws. */
export function linesOf(stack: CallStack): SourceLines {
  const lines = results.get(stack) ?? attempt(() => lookUp(stack)) ?? {frames: []}
  results.set(stack, lines)
  return lines
}

/** Returns the path of the source file of a frame that `linesOf` has returned, if that is known. */
export function sourcePathOf(frame: SourceFrame): string | undefined {
  return sourcePaths.get(frame)
}

function lookUp({frames, firstSeenMs = Number.POSITIVE_INFINITY}: CallStack): SourceLines {
  const isScript = frames.some(frame => 'module' in frame && isInterpreter(frame.module))
  const own = frames.flatMap(frame => {
    if (!('module' in frame)) return attempt(() => ownNamedFrame(frame)) ?? []
    if (isRuntimeLibrary(frame.module) || isInterpreter(frame.module)) return []
    if (!isScript) return ownFramesAt(frame, firstSeenMs)
    // The functions of a library, such as SQLite's, mean something to the author of a script. Its addresses do not.
    return servesInterpreter(frame.module) ? [] : ownFramesAt(frame, firstSeenMs).filter(it => it.file || !it.isAddress)
  })
  const advice = own[0]?.advice
  return {frames: own.map(shownFrame), ...(advice && {advice: oneLine(advice)})}
}

function isInterpreter(module: string): boolean {
  // A program under test may well have this name too.
  if (basename(module) === 'node') return attempt(() => binaryAt(module)?.isNodeJs()) ?? true
  return runsScripts(module)
}

function ownFramesAt({module, address}: CodeAddress, seenMs: number): OwnFrame[] {
  const binary = attempt(() => binaryAt(module, seenMs))
  if (binary) return binary.framesAt(address)
  const advice = `For source lines, ${basename(module)} must stay in place and unchanged until the search ends.`
  return [{...addressFrame(module, address), advice}]
}

function binaryAt(path: string, seenMs = Number.POSITIVE_INFINITY): Binary | undefined {
  const stats = statSync(path)
  // Unlike the time of modification, this also shows that an older file was moved or copied here.
  if (stats.ctimeMs > seenMs) return undefined
  const key = `${identityOf(stats)}:${path}`
  const binary = binaries.get(key) ?? new Binary(new Elf(path))
  binaries.delete(key)
  binaries.set(key, binary)
  if (binaries.size > BINARIES_MAX) binaries.delete(binaries.keys().next().value!)
  return binary
}

export function shownFrame({function: name, file, line, path, package: owner}: OwnFrame): SourceFrame {
  const frame = {
    function: safe(name || '<unknown>'),
    ...(file && {file: safe(file)}),
    ...(file && line && line > 0 && {line}),
    ...(owner && {package: {name: safe(owner.name), ...(owner.version && {version: safe(owner.version)})}}),
  }
  if (path !== undefined) sourcePaths.set(frame, path)
  return frame
}

/** Keeps the end of a long text, which has the function's or the file's own name. */
function safe(text: string): string {
  return oneLine(text.length > TEXT_MAX ? `…${text.slice(1 - TEXT_MAX)}` : text)
}
