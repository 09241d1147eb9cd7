// Repeats a run of a cluster with the hooks of Python and Node.js.
import type {HookedRun, HookedRunLimits} from '../../crash/subject.ts'
import {hookedRun} from '../../crash/trace/hooked-run.ts'
import {InterpreterHooks} from '../../io/node/file-trace/interpreter-hooks.ts'
import {given} from '../../io/node/given-time.ts'
import type {ClusterTimeline} from './cluster-timeline.ts'
import {type ClusterInjection, ClusterReplay} from './replay.ts'
import type {Stage} from './scenario.ts'
import type {Session} from './session.ts'
import {killStarting} from './traced-cluster.ts'

/** `session`: a new one, from the origin of the original. */
export function repeatWithHooks(
  session: Session,
  original: ClusterTimeline,
  stages: readonly Stage[],
  {withinMs, untilMs}: HookedRunLimits,
): Promise<HookedRun> {
  const {cluster, timeline} = session
  const hooks = new Map(cluster.nodes.map(({id, journalDir}) => [id, new InterpreterHooks(journalDir)]))
  return hookedRun(timeline, hooks, async () => {
    const cancel = given.after(withinMs, () => {
      session.isLate = () => true
      killStarting(cluster.lab)
    })
    const run = cluster.withoutLearning(() => runStages(session, original, stages, untilMs))
    return run.catch(() => undefined).finally(cancel)
  })
}

async function runStages(
  session: Session,
  original: ClusterTimeline,
  stages: readonly Stage[],
  untilMs: number,
): Promise<number | undefined> {
  const injection = original.injected as ClusterInjection | undefined
  if (injection) return 'missed' in (await new ClusterReplay(session, injection).run(stages)) ? undefined : Infinity
  try {
    for (const [at, stage] of stages.entries()) {
      if (original.stagesFromMs[at] > untilMs) return original.stagesFromMs[at]
      await stage(session, original)
    }
    return Infinity
  } finally {
    await session.end()
  }
}
