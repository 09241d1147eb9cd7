// Repeats a run of a cluster with the hooks of Python and Node.js.

import {timeoutClock} from '../../../../base/io/node/timeout-clock.ts'
import {InterpreterHooks} from '../../../../disk/tracer/interpreter-hooks.ts'
import type {HookedRun, HookedRunLimits} from '../../subject.ts'
import {hookedRun} from '../../trace/hooked-run.ts'
import type {ClusterTimeline} from './cluster-timeline.ts'
import {type ClusterInjection, ClusterReplay} from './replay.ts'
import type {Stage} from './scenario.ts'
import type {Session} from './session.ts'
import {killStarting} from './traced-cluster.ts'

/** A single node is stopped once it has repeated so many operations beyond those that are needed. */
const FURTHER_STEPS = 20

/** `session`: a new one, from the origin of the original. */
export async function repeatWithHooks(
  session: Session,
  original: ClusterTimeline,
  stages: readonly Stage[],
  {withinMs, untilMs}: HookedRunLimits,
): Promise<HookedRun> {
  const {cluster, timeline} = session
  const hooks = new Map(cluster.nodes.map(({id, journalDir}) => [id, new InterpreterHooks(journalDir)]))
  // The hook of Node.js logs the time of its node, which must keep its distance from the time of the trace.
  session.options.keepsRealTime = true
  const injection = original.injected as ClusterInjection | undefined
  const run = async (): Promise<number | undefined> => {
    if (!injection) return runStages(session, original, stages, untilMs)
    return 'missed' in (await new ClusterReplay(session, injection).run(stages)) ? undefined : Infinity
  }
  const cancel = timeoutClock.after(withinMs, () => {
    session.isLate = () => true
    killStarting(cluster.lab)
  })
  const attempt = (): Promise<number | undefined> => cluster.withoutLearning(run).catch(() => undefined)
  return hookedRun(timeline, hooks, attempt, cluster.clock.skippedMs()).finally(cancel)
}

/** It ends before the first stage that is not needed. */
async function runStages(
  session: Session,
  original: ClusterTimeline,
  stages: readonly Stage[],
  untilMs: number,
): Promise<number | undefined> {
  const [{id}, ...others] = session.cluster.nodes
  const steps = original.ownSteps(id)
  const count = steps.findIndex(({operation}) => operation.endedMs > untilMs) + FURTHER_STEPS
  let hasRepeated: boolean | undefined
  // One stage can have thousands of operations, and a finding is mostly at the first ones.
  if (others.length === 0 && steps[count]?.operation.endedMs > untilMs)
    session.isLate = () => {
      session.cluster.collect(session.timeline)
      const own = hasRepeated === undefined ? session.timeline.ownSteps(id) : []
      if (own.length > count) hasRepeated = own.every(({site}, at) => site === steps[at]?.site)
      return hasRepeated === true
    }
  try {
    for (const [at, stage] of stages.entries()) {
      if (original.stagesFromMs[at] > untilMs) return original.stagesFromMs[at]
      await stage(session, original)
    }
    return Infinity
  } catch (error) {
    if (!hasRepeated) throw error
  } finally {
    await session.end()
  }
  return steps[session.timeline.ownSteps(id).length - 1]?.operation.endedMs
}
