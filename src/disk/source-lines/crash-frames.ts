// Reads the place at which a program has crashed from its panic or its uncaught exception.
import {CALLER_SEPARATOR} from '../../base/contracts/accepted-findings.ts'
import type {NamedFrame, SourceFrame} from '../../base/contracts/source-lines.ts'
import type {OwnFrame, RawFrame} from './frame.ts'
import {ownGoFrames} from './go-frames.ts'
import {shownFrame} from './lookup.ts'
import {ownNamedFrame} from './named-frames.ts'
import {sourceFileOf} from './source-file.ts'

const GO_PLACE = /^\s*(\S+\.go):(\d+)(?: \+0x[\da-f]+.*)?$/
const GO_ARGUMENTS = /\([^()]*\)$/
const PYTHON_FRAME = /^\s*File "(?<file>.+)", line (?<line>\d+), in (?<name>.+)$/
const JVM_FRAME = /^\s*at (?:\S+\/)?(?<name>[\w.$<>]+)\((?<file>[\w$]+\.\w+):(?<line>\d+)\)/
const NODE_FRAME = /^\s*at (?:(?<name>.+) \()?(?<file>[^\s()]+):(?<line>\d+):\d+\)?(?: \{)?$/
const RUST_PANIC = /\bpanicked at (?:'.*', )?(\S+\.rs):(\d+):\d+/
const CAUSED_BY = /^\s*(Caused by|\[cause\]): /

const CALL_PATH_DEPTH = 8
/** Compilers and the JVM number anonymous functions. */
const GENERATED_NUMBER = /0x[\da-f]+|(?<=\$|\.func)\d+/g

/** Returns the program's own frames, the innermost first. Of nested exceptions, the first to be thrown counts. */
export function crashFramesIn(traceback: readonly string[]): SourceFrame[] {
  const formats = [goFrames, rustFrames, pythonFrames, jvmOrNodeFrames]
  return (formats.map(read => read(traceback)).find(frames => frames.length > 0) ?? []).map(shownFrame)
}

/** The names of the innermost of those frames, which are the same in every build. */
export function crashCallPath(traceback: readonly string[]): string | undefined {
  const names = new Set(crashFramesIn(traceback).map(frame => stableName(frame.function)))
  return [...names].filter(Boolean).slice(0, CALL_PATH_DEPTH).join(CALLER_SEPARATOR) || undefined
}

export function stableName(name: string): string {
  return name.replace(GENERATED_NUMBER, '')
}

function goFrames(lines: readonly string[]): OwnFrame[] {
  const frames = lines.flatMap((text, at): RawFrame[] => {
    const [, file, line] = GO_PLACE.exec(text) ?? []
    const name = lines[at - 1]?.trim().replace(GO_ARGUMENTS, '')
    return file && name && !name.startsWith('created by ') ? [{name, file, line: Number(line)}] : []
  })
  return ownGoFrames(frames, {standardLibraryRoot: frames.map(standardLibraryOf).find(Boolean) ?? '', modules: []})
}

/** A file of Go's standard library is in `src`, below an import path that has no domain. */
function standardLibraryOf({name, file = ''}: RawFrame): string | undefined {
  const importPath = name === 'panic' ? 'runtime' : /^[a-z\d/]+(?=\.)(?!.*\/)/.exec(name)?.[0]
  const at = importPath && importPath !== 'main' ? file.lastIndexOf(`/src/${importPath}/`) : -1
  return at < 0 ? undefined : `${file.slice(0, at)}/src/`
}

/** Without RUST_BACKTRACE, a panic has only its own place. */
function rustFrames(lines: readonly string[]): OwnFrame[] {
  const [, path, line] = RUST_PANIC.exec(lines[0] ?? '') ?? []
  return path && !path.startsWith('/rustc/')
    ? [{function: 'panic', ...sourceFileOf(path), line: Number(line), path}]
    : []
}

function pythonFrames(lines: readonly string[]): OwnFrame[] {
  const second = lines.findIndex((line, at) => at > 0 && line.startsWith('Traceback '))
  return namedFrames(second < 0 ? lines : lines.slice(0, second), PYTHON_FRAME, 'python').reverse()
}

function jvmOrNodeFrames(lines: readonly string[]): OwnFrame[] {
  const cause = lines.findLastIndex(line => CAUSED_BY.test(line))
  const framesIn = (part: readonly string[]): OwnFrame[] => [
    ...namedFrames(part, JVM_FRAME, 'jvm'),
    ...namedFrames(part, NODE_FRAME, 'node'),
  ]
  const ofCause = framesIn(lines.slice(cause + 1))
  return ofCause.length > 0 ? ofCause : framesIn(lines)
}

function namedFrames(lines: readonly string[], format: RegExp, runtime: NamedFrame['runtime']): OwnFrame[] {
  return lines.flatMap(text => {
    const {name = '', file, line} = format.exec(text)?.groups ?? {}
    return (file && ownNamedFrame({runtime, function: name, file, line: Number(line)})) || []
  })
}
