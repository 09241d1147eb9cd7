import type {ActionResult} from '../base/contracts/action.ts'
import type {Lacks} from '../base/contracts/capabilities.ts'
import type {NodeId} from '../base/ids.ts'
import {type NemesisSpec, nemesis as run} from '../cluster/faults/nemesis.ts'
import type {Driver} from '../cluster/faults/runner.ts'

type NemesisContext<R extends ActionResult> = Pick<Driver<R>, 'act' | 'now'> & {
  nodes: readonly NodeId[]
  cannot: Lacks
  pause(ms: number): Promise<void>
  over(): boolean
}

export function nemesis<R extends ActionResult>(spec: NemesisSpec, seed: string, w: NemesisContext<R>) {
  const signal = Object.defineProperty(new AbortController().signal, 'aborted', {get: w.over})
  // Only elections need the CPU time that a busy machine withholds.
  const now = w.nodes.length > 1 ? w.now : () => performance.now()
  return run(spec, {seed, nodes: w.nodes, lacks: w.cannot}, {act: w.act, now, sleep: w.pause, signal})
}
