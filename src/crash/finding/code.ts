// The source lines of a finding: where the program made the guilty operation, and the lost one.
import type {OperationCode} from '../../contracts/crash-search.ts'
import type {SourceFrame, SourceLines} from '../../contracts/source-lines.ts'
import {linesOf} from '../../source-lines/lookup.ts'
import {injectedStep} from '../diagnosis/error.ts'
import type {Step} from '../model/step.ts'
import {siteOf} from '../trace/sites.ts'
import type {Finding} from './finding.ts'

const FRAMES_MAX = 3
/** Many packages have these files. */
const COMMON_FILE = /^((src|lib|dist)\/)?(index|lib|mod|main|utils?)\.\w+$/
/** What an I/O layer calls the functions that lead to each system call. */
const IO_NAMES: ReadonlyArray<[calls: RegExp, names: RegExp]> = [
  [/^write/, /^(posix\w*|p?(write|flush|append)_?(v|n|at|all|full\w*|string|bytes|buffer\w*|pending|direct)?)$/i],
  [/^mmap/, /^m?map$/i],
  [/sync/, /^f?(data)?sync_?(all|data|file|internal)?$/i],
  [/^(create|open|mkdir)/, /^((create|open)_?(file)?|mkdir_?(all)?|new\w*file)$/i],
  [/^rename/, /^rename_?(file)?$/i],
  [/^(unlink|rmdir)/, /^(unlink|remove|delete)_?(file|all)?$/i],
  [/^(truncate|allocate)/, /^(f?truncate|(f|pre)?allocate)$/i],
]

type Located = Pick<Finding, 'state' | 'culprit' | 'lost' | 'stacks'>

/** With all of the program's frames. An operation about which nothing is known is left out. */
export function wholeCodeOf(finding: Located): OperationCode[] {
  const {state, culprit, lost} = finding
  const guilty = culprit?.step ?? injectedStep(state)
  const losses = [...(state.losses.get(state.node)?.keys() ?? [])]
  const lostStep = guilty && losses.includes(guilty) ? undefined : losses.find(({site}) => site === lost?.site)
  const roles = [['guilty', guilty] as const, ['lost', lostStep] as const]
  return roles.flatMap(([role, step]) => {
    const lines = step && linesAt(finding, step)
    return step && lines && (lines.frames.length > 0 || lines.advice)
      ? {role, call: step.operation.isMapped ? 'mmap' : siteOf(step.operation).call, ...lines}
      : []
  })
}

export function codeOf(finding: Located): OperationCode[] {
  return wholeCodeOf(finding).map(code => ({...code, frames: shownFrames(code)}))
}

/** Equal for findings with the same guilty line. Without lines, the callers must be equal too. Undefined: not known. */
export function guiltyLineOf(finding: Located): string | undefined {
  const [guilty] = finding.culprit ? wholeCodeOf(finding).filter(({role}) => role === 'guilty') : []
  const frames = guilty?.frames.slice(ioLayerDepth(guilty.call, guilty.frames)) ?? []
  if (frames.length === 0) return undefined
  return JSON.stringify(frames[0].line === undefined ? frames.slice(0, FRAMES_MAX) : frames[0])
}

/** `rename at store.go:88 in save`, `from store.go:40 in Put` */
export function codeLines(all: readonly OperationCode[]): string[] {
  const lines = all.flatMap(({role, call, frames}) => {
    const first = `${role === 'lost' ? 'lost ' : ''}${call === 'mmap' ? 'write through the mapping' : call} at`
    const texts = frames.map((frame, at) => `${at > 0 ? 'from' : first} ${frameText(frame)}`)
    return texts.length > 0 && frames.every(({file}) => file === undefined) ? texts.join(', ') : texts
  })
  return [...lines, ...new Set(all.flatMap(({advice}) => advice ?? []))]
}

function frameText({function: name, file, line, package: owner}: SourceFrame): string {
  if (file === undefined) return name
  const isOfAnyPackage = owner?.version !== undefined && COMMON_FILE.test(file)
  return `${file}${line === undefined ? '' : `:${line}`} in ${name}${isOfAnyPackage ? ` (${owner.name})` : ''}`
}

function linesAt({stacks}: Located, step: Step): SourceLines | undefined {
  const stack = stacks?.get(step) ?? step.operation.stack ?? step.operation.mappedBy
  return stack && linesOf(stack)
}

/** Below a deep I/O layer, it begins with the outermost function of that layer. */
function shownFrames({call, frames}: OperationCode): SourceFrame[] {
  const depth = ioLayerDepth(call, frames)
  const first = depth < FRAMES_MAX ? 0 : depth - 1
  return frames.slice(first, first + FRAMES_MAX)
}

/**
 * The number of innermost frames that only pass the call on: they are named after it, and their last one is called
 * from another source file. All files of a program go through them, so they do not tell its bugs apart.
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
