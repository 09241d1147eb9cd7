// Finds out whether damage on a lone node does harm in a cluster.
import type {Ending} from '../../../base/contracts/work.ts'
import {canMeetFault, siteName, siteOf} from '../../../disk/tracer/sites.ts'
import type {FullCheck} from '../check/full-check.ts'
import type {Diagnosis} from '../diagnosis/diagnose.ts'
import {withInterpreterStacks} from '../diagnosis/interpreter-stacks.ts'
import {powerLossAt} from '../plan/crashes.ts'
import {killsAt} from '../plan/injections.ts'
import {neighboursOf, occurrencesOf} from '../plan/regression.ts'
import {type Crash, stateOf, type TaskGroup} from '../plan/task.ts'
import type {SearchState} from '../search-state.ts'
import type {CheckOutcome, Subject} from '../subject.ts'
import {fileSystemsAllowing} from '../trace/state-losses.ts'
import {type CrashState, killAfter, type Timeline} from '../trace/timeline.ts'

export interface Cluster {
  subject: Subject
  search: SearchState
  full: FullCheck
  /** Traces a script, unless this subject has done so. */
  timelineOf(script: string): Promise<Timeline | undefined>
}

/** `missed`: the crash is possible without intact replicas, but no run has got there. */
type Attempt = CheckOutcome['result'] | 'missed' | 'no time' | 'not applicable'

/**
 * Tries the reduced and the original state, then the same crash on all nodes, and then with one replica. A failure
 * becomes a suspect. Undefined: the lone node says nothing about such states.
 */
export async function confirmDamage(
  cluster: Cluster,
  damage: Diagnosis,
  crash: Crash,
  group: TaskGroup,
): Promise<CheckOutcome['result'] | undefined> {
  const {subject, search, full} = cluster
  const {state, violation, repeats} = damage
  for (const one of [...sameLossOnAllNodes(damage, crash), {kill: state}, crash]) {
    const {result} = await full.outcomeOf({...one, group})
    if (result === 'fail' || result === 'unknown') return result
  }
  const startsOnlyAmongPeers = violation.harm === 'exit' || violation.harm === 'unavailable'
  if (startsOnlyAmongPeers || repeats.failed < repeats.tried) {
    const {unconfirmed, unrepeatable} = search.localDamage
    const messages = startsOnlyAmongPeers || !search.severity.isPossible(state) ? unconfirmed : unrepeatable
    messages.push(violation.message)
    return undefined
  }
  if (!search.severity.isPossible(state)) return 'pass'
  // Without fsync, a program promises nothing for a power loss of all its copies.
  const isPromised = state.losses.size === 0 || search.options.powerLoss === 'all-nodes'
  const attempts = isPromised ? [onAllNodes, withOneReplica] : []
  const results = new Set<Attempt>()
  for (const attempt of attempts) {
    const hasTime = !search.isOver && search.budget.canDiagnose
    if (results.add(hasTime ? await attempt(cluster, state, group) : 'no time').has('fail')) return 'fail'
  }
  if (results.has('unknown')) return 'unknown'
  if (results.has('no time') || (isPromised && !results.has('pass'))) {
    const [reason, why] = results.has('no time')
      ? (['out of time', 'there was no time to try that'] as const)
      : (['not reached', 'no run reached that crash'] as const)
    const detail = `${violation.message}, and ${why} without intact replicas`
    const item = {kind: 'state', name: siteName(group.site), isEssential: true} as const
    search.ledger.note(`damage ${item.name}`, item, {result: 'open', reason, detail})
    return 'unknown'
  }
  const repaired = {...damage, subject, scope: {skipped: []}, fileSystems: fileSystemsAllowing(state)}
  search.findings.addRepaired(await withInterpreterStacks(repaired, search.budget))
  return 'pass'
}

/** Whether one damaged replica does harm depends on the election, so this state is the easier one to diagnose. */
function sameLossOnAllNodes({lost}: Diagnosis, crash: Crash): Crash[] {
  const state = lost && crash.onAllNodes && stateOf(crash, ({step}) => step.site !== lost.site)
  return state && state.losses.size > 0 ? [{kill: state}] : []
}

async function onAllNodes({full}: Cluster, {timeline, node, step}: CrashState, group: TaskGroup): Promise<Attempt> {
  if (!step || !canMeetFault(step.operation)) return 'not applicable'
  return attemptOf(await full.errors.run(killsAt(timeline, {node, step}), {group: {...group, fault: 'all-nodes'}}))
}

async function withOneReplica(
  {search, full, timelineOf}: Cluster,
  state: CrashState,
  group: TaskGroup,
): Promise<Attempt> {
  const {node, step, variant, losses} = state
  const script = search.plan.work.scripts.find(one => one.oneReplicaOf === state.timeline.script)?.name
  if (script === undefined || !step) return 'not applicable'
  const timeline = await timelineOf(script)
  if (!timeline) return 'missed'
  const all = occurrencesOf(timeline, siteOf(step.operation))
  const [, next] = neighboursOf(state.timeline, {node, step})
  const at = all.findLast(one => neighboursOf(timeline, one)[1] === next) ?? all.at(-1)
  // Some files, such as a Raft log, exist only with replication.
  if (!at) return 'not applicable'
  const crash = variant && losses.size > 0 ? powerLossAt(timeline, at, variant) : {kill: killAfter(timeline, at)}
  return attemptOf(await full.check({...crash, group: {...group, timeline}}))
}

function attemptOf(ending: Ending): Attempt {
  if (ending.result !== 'open') return ending.result
  return ending.reason === 'no verdict' ? 'unknown' : 'missed'
}
