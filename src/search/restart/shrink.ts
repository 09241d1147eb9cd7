// Shrinks a sequence. Its smaller variants share a server, so one restart tests many of them. That rules out
// the shrinker of fast-check, which tries one variant at a time.
import type {CallStep} from '../../base/contracts/restart-case.ts'
import {type Simplification, simplified} from '../../workloads/generated/arguments.ts'
import type {Catalogue} from '../../workloads/generated/catalogue.ts'

type Steps = readonly CallStep[]

/** Removes these steps, or with `change` simplifies one. */
interface Edit {
  steps: readonly number[]
  change?: Simplification
}

/** Arguments are simplified once there are at most so many steps, or none can be removed. */
const FEW_STEPS = 8

export interface Shrinking {
  catalogue: Catalogue
  /** How many variants one server can test. */
  width: number
  /** Whether each variant still shows the difference. */
  fails(variants: readonly Steps[]): Promise<boolean[]>
  isOver(): boolean
}

/** Finds the edits that keep the difference by themselves, applies as many of them together as do, and repeats. */
export async function shrink(steps: Steps, shrinking: Shrinking): Promise<Steps> {
  const {catalogue, width, fails, isOver} = shrinking
  let best = steps
  for (let hasProgress = true; hasProgress; ) {
    const edits = editsOf(best, catalogue)
    const usable: Edit[] = []
    for (let from = 0; from < edits.length && usable.length === 0 && !isOver(); from += width) {
      const some = edits.slice(from, from + width)
      const results = await fails(some.map(edit => edited(best, [edit])))
      usable.push(...some.filter((_, at) => results[at]))
    }
    hasProgress = usable.length > 0
    if (!hasProgress) break
    const count = isOver() ? 0 : Math.min(width, usable.length - 1)
    const lengths = Array.from({length: count}, (_, at) =>
      Math.ceil(usable.length - (at * (usable.length - 1)) / count),
    )
    const together = lengths.map(length => edited(best, usable.slice(0, length)))
    const results = count > 0 ? await fails(together) : []
    best = together[results.indexOf(true)] ?? edited(best, [usable[0]])
  }
  return best
}

/** The largest come first. */
function editsOf(steps: Steps, catalogue: Catalogue): Edit[] {
  const all = steps.map((_, at) => at)
  const singles = all.map(at => ({steps: [at]}))
  const changes = steps.flatMap((step, at) => catalogue.simplificationsOf(step).map(change => ({steps: [at], change})))
  if (steps.length <= FEW_STEPS) return [...singles, ...changes]
  const ofOneCall = [...new Set(steps.map(({call}) => call))].map(call => all.filter(at => steps[at].call === call))
  const runs = [2, 4].flatMap(parts => {
    const length = Math.ceil((steps.length - 1) / parts)
    return Array.from({length: parts}, (_, part) => all.slice(1 + part * length, 1 + (part + 1) * length)).reverse()
  })
  const groups = [...runs, ...ofOneCall].filter(group => group.length > 1).sort((a, b) => b.length - a.length)
  return [...groups.map(group => ({steps: group})), ...singles, ...changes]
}

function edited(steps: Steps, edits: readonly Edit[]): Steps {
  return steps.flatMap((step, at) => {
    let {args} = step
    for (const {change} of edits.filter(edit => edit.steps.includes(at))) {
      if (!change) return []
      args = simplified(args, change)
    }
    return {...step, args}
  })
}
