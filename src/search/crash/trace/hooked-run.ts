// Makes a run in which Python and Node.js log their stacks.
import type {NodeId} from '../../../base/ids.ts'
import {callersOf} from '../../../disk/source-lines/interpreters/callers.ts'
import type {InterpreterHooks} from '../../../disk/tracer/interpreter-hooks.ts'
import type {HookedRun} from '../subject.ts'
import type {Timeline} from './timeline.ts'

/**
 * `run` fills the timeline, ends all processes, and returns `reachedMs`. The monotonic clocks of those processes are
 * `aheadMs` ahead of the timeline's.
 */
export async function hookedRun(
  timeline: Timeline,
  hooks: ReadonlyMap<NodeId, InterpreterHooks>,
  run: () => Promise<number | undefined>,
  aheadMs = 0,
): Promise<HookedRun> {
  try {
    for (const ofNode of hooks.values()) ofNode.install()
    const reachedMs = await run()
    const callers = [...hooks].flatMap(([node, ofNode]) => {
      const operations = timeline.ownSteps(node).map(({operation}) => operation)
      return [...callersOf(operations, ofNode, aheadMs)]
    })
    return {timeline, callers: new Map(callers), reachedMs}
  } finally {
    for (const ofNode of hooks.values()) ofNode.remove()
  }
}
