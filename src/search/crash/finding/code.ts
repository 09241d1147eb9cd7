// The source lines of a finding: where the program made the operation that caused it, and the operation that was lost.

import type {OperationCode} from '../../../base/contracts/crash-search.ts'
import type {SourceFrame, SourceLines} from '../../../base/contracts/source-lines.ts'
import type {Step} from '../../../disk/power-loss/states/step.ts'
import {crashFramesIn} from '../../../disk/source-lines/crash-frames.ts'
import {excerptOf} from '../../../disk/source-lines/excerpt.ts'
import {frameText} from '../../../disk/source-lines/frame-text.ts'
import {linesOf} from '../../../disk/source-lines/lookup.ts'
import {siteOf} from '../../../disk/tracer/sites.ts'
import {injectedStep} from '../diagnosis/error.ts'
import {isOfCommand} from '../trace/timeline.ts'
import {operationWords} from './code-words.ts'
import {shownCulpritOf} from './describe.ts'
import type {Finding} from './finding.ts'

const FRAMES_MAX = 3
/** For each system call, the usual names of the functions that only wrap it, such as `write_all` for `write`. */
const IO_NAMES: ReadonlyArray<[calls: RegExp, names: RegExp]> = [
  [/^write/, /^(posix\w*|p?(write|flush|append)_?(v|n|at|all|full\w*|string|bytes|buffer\w*|pending|direct)?)$/i],
  [/^mmap/, /^m?map$/i],
  [/sync/, /^f?(data)?sync_?(all|data|file|internal)?$/i],
  [/^(create|open|mkdir)/, /^((create|open)_?(file)?|mkdir_?(all)?|new\w*file)$/i],
  [/^rename/, /^rename_?(file)?$/i],
  [/^(unlink|rmdir)/, /^(unlink|remove|delete)_?(file|all)?$/i],
  [/^(truncate|allocate)/, /^(f?truncate|(f|pre)?allocate)$/i],
]
/** A package with more frames than this on the stack is not treated as a mere helper of its caller. */
const HELPER_FRAMES_MAX = 4

type Located = Pick<Finding, 'state' | 'violation' | 'culprit' | 'cause' | 'lost' | 'stacks' | 'recovery'>

/** Returns the places of a finding with all of the program's frames. The place that is probably wrong comes first. */
export function wholeCodeOf(finding: Located): OperationCode[] {
  const {state, violation, cause} = finding
  const frames = crashFramesIn(violation.traceback ?? [])
  const crash: OperationCode[] = frames.length > 0 ? [{role: 'crash', call: 'crash', frames}] : []
  const operations = operationsOf(finding)
  const isOfRecovery = ({role}: OperationCode): boolean => role === 'recovery' && cause?.fault !== 'either'
  const others = [...operations.filter(isOfRecovery), ...operations.filter(code => !isOfRecovery(code))]
  // The check of a command may throw only to say that the writer has lost data.
  const isCommand = isOfCommand(state.timeline)
  return isCommand && cause && !cause.fault ? [...others, ...crash] : [...crash, ...others]
}

/** An operation without a stack is left out. */
function operationsOf(finding: Located): OperationCode[] {
  const {state, culprit, lost, recovery} = finding
  const failed = injectedStep(state)
  const guilty = shownCulpritOf(finding)?.step ?? failed
  const losses = [...(state.losses.get(state.node)?.keys() ?? [])]
  const steps: Partial<Record<OperationCode['role'], Step>> = {
    guilty,
    lost: guilty && losses.includes(guilty) ? undefined : losses.find(({site}) => site === lost?.site),
    error: failed === guilty ? undefined : failed,
    handler: culprit?.inHandler,
    recovery: recovery?.step,
  }
  return (Object.keys(steps) as Array<OperationCode['role']>).flatMap(role => {
    const step = steps[role]
    const lines = step && linesAt(finding, step)
    return step && lines && (lines.frames.length > 0 || lines.advice)
      ? {role, call: step.operation.isMapped ? 'mmap' : siteOf(step.operation).call, ...lines}
      : []
  })
}

export function codeOf(finding: Located): OperationCode[] {
  return wholeCodeOf(finding).map(code => {
    const frames = shownFrames(code)
    const frame = helperDepth(code.frames) > 0 ? code.frames.at(skippedDepth(code)) : frames.at(0)
    const source = frame && excerptOf(frame)
    return {...code, frames, ...(source && {source})}
  })
}

/** Returns the frames of one operation, without the innermost frames that only pass the call on. */
export function ownFramesOf(finding: Located, role: OperationCode['role']): SourceFrame[] {
  const code = wholeCodeOf(finding).find(one => one.role === role)
  return code ? code.frames.slice(skippedDepth(code)) : []
}

/** `rename at store.go:88 in save`, `from store.go:40 in Put` */
export function codeLines(all: readonly OperationCode[]): string[] {
  const lines = all.flatMap(code => {
    const {frames} = code
    const texts = frames.map((frame, at) => `${at > 0 ? 'from' : `${operationWords(code)} at`} ${frameText(frame)}`)
    return texts.length > 0 && frames.every(({file}) => file === undefined) ? texts.join(', ') : texts
  })
  return [...lines, ...new Set(all.flatMap(({advice}) => advice ?? []))]
}

function linesAt({stacks}: Located, step: Step): SourceLines | undefined {
  const stack = stacks?.get(step) ?? step.operation.stack ?? step.operation.mappedBy
  return stack && linesOf(stack)
}

/**
 * Returns the frames that are printed. If the innermost frames belong to a deep I/O layer or a helper package, the
 * result begins with the outermost function of that layer or package.
 */
function shownFrames(code: OperationCode): SourceFrame[] {
  const depth = skippedDepth(code)
  const first = depth < FRAMES_MAX - 1 || (depth < FRAMES_MAX && helperDepth(code.frames) === 0) ? 0 : depth - 1
  return code.frames.slice(first, first + FRAMES_MAX)
}

function skippedDepth({call, frames}: OperationCode): number {
  return Math.max(ioLayerDepth(call, frames), helperDepth(frames))
}

/**
 * Counts the innermost frames that belong to a helper package. For example, if an adapter calls lowdb, and lowdb calls
 * steno to write a file, steno is the helper. The library under test is the package that the outermost file calls; that
 * file is the adapter or the main program.
 */
function helperDepth(frames: readonly SourceFrame[]): number {
  const outermost = frames.at(-1)
  const library = frames.findLast(({file}) => file !== undefined && file !== outermost?.file)
  const helper = frames.at(0)?.package
  if (!library || helper?.version === undefined) return 0
  if ([library, outermost].some(frame => frame?.package?.name === helper.name)) return 0
  const depth = frames.findIndex(frame => frame.package?.name !== helper.name)
  return depth <= HELPER_FRAMES_MAX && frames[0].file !== undefined ? depth : 0
}

/**
 * Counts the innermost frames that only pass the system call on, such as `PosixWritableFile::Sync`. Such frames are
 * named after the call, and the outermost of them is called from another source file. A program accesses all its files
 * through these frames, so the frames do not tell its bugs apart.
 */
function ioLayerDepth(call: string, frames: readonly SourceFrame[]): number {
  const names = IO_NAMES.find(([calls]) => calls.test(call))?.[1]
  const nameOf = (frame: SourceFrame): string => /\w+(?=\W*$)/.exec(frame.function)?.[0] ?? ''
  let depth = Math.max(
    0,
    frames.findIndex(frame => !names?.test(nameOf(frame))),
  )
  while (depth > 0 && frames[depth].file !== undefined && frames[depth].file === frames[depth - 1].file) depth--
  return depth
}
