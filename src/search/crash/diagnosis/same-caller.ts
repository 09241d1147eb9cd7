// Finds the caller of an operation in another run of the same script. Two runs need not make the same operations.

import type {NamedFrame} from '../../../base/contracts/source-lines.ts'
import type {NodeId} from '../../../base/ids.ts'
import type {Step} from '../../../disk/power-loss/states/step.ts'
import {type Caller, commonFrames} from '../../../disk/source-lines/interpreters/frames.ts'
import type {FileOperation} from '../../../disk/tracer/records.ts'
import type {HookedRun} from '../subject.ts'
import type {Timeline} from '../trace/timeline.ts'

/** So many operations on each side are part of the narrow description. */
const NEIGHBOURS = 2

interface Description {
  operation: FileOperation
  /** The site and the length. */
  call: string
  /** The site, the phase, and the sites of the previous and the next operation on its file. */
  wide: string
  /** The same, with the length and the sites of its neighbours. */
  narrow: string
}

export class SameCaller {
  readonly #callers: HookedRun['callers']
  /** For each operation of the original, those of the other run that may correspond to it, the best matches first. */
  readonly #candidates = new Map<FileOperation, Array<readonly FileOperation[]>>()
  readonly #frames = new Map<readonly FileOperation[], readonly NamedFrame[] | undefined>()

  constructor(original: Timeline, {timeline, callers, reachedMs}: HookedRun) {
    this.#callers = callers
    const theirs = new Map([...timeline.disks.keys()].map(node => [node, describe(timeline, node)]))
    const alike = new Map<string, FileOperation[]>()
    for (const {operation, wide, narrow} of [...theirs.values()].flat())
      for (const key of [wide, narrow]) (alike.get(key) ?? alike.set(key, []).get(key))?.push(operation)
    for (const node of original.disks.keys()) {
      const ours = describe(original, node, reachedMs)
      const others = theirs.get(node) ?? []
      const differsAt = ours.findIndex(({call}, at) => call !== others[at]?.call)
      for (const [at, {operation, wide, narrow}] of ours.entries()) {
        const isInStep = differsAt < 0 || at + NEIGHBOURS < differsAt
        const same = isInStep && others[at].wide === wide ? [others[at].operation] : []
        // A run that has failed may lack the line of a later operation, and have a similar one.
        const similar = reachedMs === undefined ? [] : [alike.get(narrow) ?? [], alike.get(wide) ?? []]
        this.#candidates.set(operation, [same, ...similar])
      }
    }
  }

  /** The innermost frames on which its best matches agree. None: its caller is not certain. */
  framesOf(operation: FileOperation): readonly NamedFrame[] {
    for (const candidates of this.#candidates.get(operation) ?? []) {
      if (!this.#frames.has(candidates)) this.#frames.set(candidates, this.#agreedBy(candidates))
      const frames = this.#frames.get(candidates)
      if (frames) return frames
    }
    return []
  }

  /**
   * Undefined: these cannot tell. Python writes no stack while another thread writes its own. Such an operation counts
   * as one more of those that its thread has made.
   */
  #agreedBy(candidates: readonly FileOperation[]): readonly NamedFrame[] | undefined {
    const callers = candidates.map((one): Caller => this.#callers.get(one) ?? {frames: []})
    const known = callers.filter(({frames}) => frames.length > 0)
    const threads = new Set(known.flatMap(({thread}) => thread ?? []))
    const isExplained = ({frames, thread}: Caller): boolean => frames.length > 0 || threads.has(thread ?? 0)
    return known.length > 0 && callers.every(isExplained) ? commonFrames(known.map(({frames}) => frames)) : undefined
  }
}

function describe(timeline: Timeline, node: NodeId, untilMs = Infinity): Description[] {
  const steps = timeline.ownSteps(node).filter(({operation}) => operation.endedMs <= untilMs)
  const nameOf = (step: Step | undefined): string => `${step?.site}${step?.operation.isInjected ? ' fails' : ''}`
  const before = previousOnFile(steps)
  const after = previousOnFile(steps.toReversed())
  return steps.map((step, at) => {
    const {operation} = step
    const wide = [nameOf(step), timeline.phaseOf(step), nameOf(before.get(step)), nameOf(after.get(step))].join('\n')
    const around = steps.slice(Math.max(0, at - NEIGHBOURS), at + NEIGHBOURS + 1).map(nameOf)
    const call = `${nameOf(step)} ${operation.length}`
    return {operation, call, wide, narrow: [wide, call, ...around].join('\n')}
  })
}

function previousOnFile(steps: readonly Step[]): Map<Step, Step | undefined> {
  const last = new Map<Step['inode'], Step>()
  return new Map(
    steps.map(step => {
      const previous = last.get(step.inode)
      last.set(step.inode, step)
      return [step, previous]
    }),
  )
}
