// Matches file operations with the calls of `node:fs` that hooks/node-calls.cjs has logged.
import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import type {NamedFrame} from '../../../base/contracts/source-lines.ts'
import type {FileOperation, OperationKind} from '../../tracer/records.ts'
import {commonFrames} from './frames.ts'

/** `open` also stands for the truncation by O_TRUNC. */
type Effect = OperationKind

const WRITES_FILE: readonly Effect[] = ['create', 'open', 'write', 'fsync']
const COPIES: readonly Effect[] = ['create', 'open', 'truncate', 'chmod', 'write', 'unlink']
/** The operations that each function can make. */
const EFFECTS: Readonly<Record<string, readonly Effect[]>> = {
  open: ['create', 'open'],
  opendir: ['open'],
  readdir: ['open'],
  read: ['read'],
  readv: ['read'],
  readFile: ['open', 'read'],
  write: ['write'],
  writev: ['write'],
  writeFile: WRITES_FILE,
  appendFile: WRITES_FILE,
  truncate: ['truncate'],
  ftruncate: ['truncate'],
  chmod: ['chmod'],
  fchmod: ['chmod'],
  fsync: ['fsync'],
  sync: ['fsync'],
  fdatasync: ['fdatasync'],
  datasync: ['fdatasync'],
  mkdir: ['mkdir'],
  mkdtemp: ['mkdir'],
  unlink: ['unlink'],
  rmdir: ['rmdir', 'unlink'],
  rm: ['rmdir', 'unlink'],
  rename: ['rename'],
  link: ['link'],
  symlink: ['symlink'],
  copyFile: COPIES,
  cp: [...COPIES, 'mkdir', 'symlink'],
}
const ON_TREES = ['rm', 'rmdir', 'cp']

interface Call {
  call: string
  /** Relative to the traced directory. */
  path: string
  frames: NamedFrame[]
  beganMs: number
  endedMs: number
}

/**
 * A line of a hook's log. Each call has two lines with the same id: the first names the call, and the second marks its
 * end.
 */
interface Entry extends Partial<Pick<Call, 'call' | 'path' | 'frames'>> {
  id: number
  ms: number
}

/**
 * Finds the stack of each operation. If several calls were in progress that can have made the operation, the operation
 * gets only the innermost frames that the stacks of all those calls share. The times in the logs are `aheadMs` ahead
 * of those of the operations.
 */
export function nodeFrames(
  dir: string,
  operations: readonly FileOperation[],
  aheadMs: number,
): Map<FileOperation, readonly NamedFrame[]> {
  const logs = readdirSync(dir).filter(name => name.endsWith('.jsonl'))
  const later = logs.flatMap(name => callsIn(join(dir, name), aheadMs)).sort((a, b) => b.beganMs - a.beganMs)
  const frames = new Map<FileOperation, readonly NamedFrame[]>()
  let running: Call[] = []
  for (const operation of operations.toSorted((a, b) => a.beganMs - b.beganMs)) {
    while ((later.at(-1)?.beganMs ?? Infinity) <= operation.beganMs) running.push(later.pop() as Call)
    running = running.filter(({endedMs}) => endedMs >= operation.beganMs)
    const possible = running.filter(call => call.endedMs >= operation.endedMs && canMake(call, operation))
    frames.set(operation, commonFrames(withoutParts(possible).map(call => call.frames)))
  }
  return frames
}

/**
 * Leaves out the calls that Node.js has made by itself. For example, `writeFile` calls `open` and `write` later, when
 * the program has no frame on the stack.
 */
function withoutParts(calls: readonly Call[]): Call[] {
  const isCompound = ({call}: Call): boolean => EFFECTS[call].length > 1
  const isPart = (part: Call): boolean =>
    part.frames.length === 0 && calls.some(one => one !== part && isCompound(one) && one.beganMs < part.beganMs)
  return calls.filter(call => !isPart(call))
}

function canMake({call, path}: Call, operation: FileOperation): boolean {
  const {kind, byOpen, isMapped, to} = operation
  if (isMapped || !EFFECTS[call]?.includes(byOpen ? 'open' : kind)) return false
  const changed = kind === 'symlink' ? operation.path : to || operation.path
  if (call === 'mkdtemp') return changed.startsWith(path)
  if (changed === path) return true
  // A recursive call also creates the parents.
  return (kind === 'mkdir' && isBelow(path, changed)) || (ON_TREES.includes(call) && isBelow(changed, path))
}

function isBelow(path: string, directory: string): boolean {
  return path.startsWith(`${directory}/`)
}

/** A kill may have cut the last line short. A call that the kill has interrupted has no end. */
function callsIn(log: string, aheadMs: number): Call[] {
  const calls: Call[] = []
  const byId = new Map<number, Call>()
  for (const line of readFileSync(log, 'utf8').split('\n').slice(0, -1)) {
    const {id, ms, call, path = '', frames = []}: Entry = JSON.parse(line)
    const begun = byId.get(id)
    if (call) {
      const named = frames.map(frame => ({...frame, runtime: 'node' as const}))
      calls.push({call, path, frames: named, beganMs: ms - aheadMs, endedMs: Infinity})
      byId.set(id, calls[calls.length - 1])
    } else if (begun) begun.endedMs = ms - aheadMs
  }
  return calls
}
