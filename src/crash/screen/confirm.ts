// Finds out whether damage on a lone node does harm in a cluster.
import type {FullCheck} from '../check/full-check.ts'
import type {Diagnosis} from '../diagnosis/diagnose.ts'
import {fileSystemsAllowing} from '../model/crash-state.ts'
import {nameOfSite} from '../model/power-loss.ts'
import {killsAt} from '../plan/injections.ts'
import {occurrencesOf} from '../plan/regression.ts'
import {type Crash, type Series, stateOf} from '../plan/task.ts'
import {powerLossAt} from '../plan/tasks.ts'
import type {SearchState} from '../search-state.ts'
import type {Outcome, Subject} from '../subject.ts'
import {siteOf} from '../trace/sites.ts'
import {type CrashState, killAfter, type Timeline} from '../trace/timeline.ts'

export interface Cluster {
  subject: Subject
  search: SearchState
  full: FullCheck
  /** Traces a script, unless this subject has done so. */
  timelineOf(script: string): Promise<Timeline | undefined>
}

/**
 * Tries the reduced and the original state, then the same crash on all nodes, and then with one replica. A failure
 * becomes a suspect. Undefined: the lone node says nothing about such states.
 */
export async function confirmDamage(
  cluster: Cluster,
  damage: Diagnosis,
  crash: Crash,
  series: Series,
): Promise<Outcome['result'] | undefined> {
  const {subject, search, full} = cluster
  const {state, violation, repeats} = damage
  for (const one of [...sameLossOnAllNodes(damage, crash, series), {kill: state}, crash]) {
    const result = await full.try(one, series)
    if (result === 'fail' || result === 'unknown') return result
  }
  // The node has started among its peers, or the damage is not the same each time.
  if (violation.harm === 'exit' || violation.harm === 'unavailable' || repeats.failed < repeats.tried) {
    search.unconfirmed.push(violation.message)
    return undefined
  }
  if (!search.findings.isPossible(state)) return 'pass'
  // Without fsync, a program promises nothing for a power loss of all its copies.
  const isPromised = state.losses.size === 0 || search.options.powerLoss === 'all-nodes'
  const attempts = [() => onAllNodes(cluster, state, series), () => withOneReplica(cluster, state, series)]
  for (const attempt of isPromised ? attempts : []) {
    if (search.isOver || !search.budget.canDiagnose) {
      search.unknown.push(`${violation.message}, and there was no time to try that without intact replicas`)
      return 'unknown'
    }
    const suspects = new Set(search.findings.suspects)
    await attempt()
    if ([...search.findings.suspects].some(one => one.subject === subject && !suspects.has(one))) return 'fail'
  }
  search.findings.addRepaired({...damage, subject, scope: {skipped: []}, fileSystems: fileSystemsAllowing(state)})
  return 'pass'
}

/** Whether one damaged replica does harm depends on the election, so this state is the easier one to diagnose. */
function sameLossOnAllNodes({lost}: Diagnosis, crash: Crash, series: Series): Crash[] {
  const state = lost && crash.onAllNodes && stateOf(crash, series, ({step}) => step.site !== lost.site)
  return state ? [{kill: state}] : []
}

async function onAllNodes({full}: Cluster, state: CrashState, series: Series): Promise<void> {
  const {timeline, node, step} = state
  if (step && !step.operation.isMapped)
    await full.run({...series, fault: 'all-nodes'}, {key: '', action: killsAt(timeline, {node, step})})
}

async function withOneReplica({search, full, timelineOf}: Cluster, state: CrashState, series: Series): Promise<void> {
  const {step, variant, losses} = state
  const script = search.scripts.withOneReplica(state.timeline.script)
  const timeline = script !== undefined && step && (await timelineOf(script))
  if (!timeline) return
  const all = occurrencesOf(timeline, siteOf(step.operation))
  const next = state.timeline.disk(state.node).steps[step.index + 1]
  const alike = all.findLast(at => {
    const following = timeline.disk(at.node).steps[at.step.index + 1]
    return next && following && nameOfSite(following) === nameOfSite(next)
  })
  const at = alike ?? all.at(-1)
  if (!at) return
  const crash = variant && losses.size > 0 ? powerLossAt(timeline, at, variant) : {kill: killAfter(timeline, at)}
  await full.try(crash, {...series, timeline})
}
