// Crash states that no trace contains: the script is run again, with a fault at one site.
import {constants} from 'node:os'
import type {NodeId} from '../../base/ids.ts'
import {grows, isChange, type Step} from '../../crash/model/disk-history.ts'
import {isSync, pathMatcher, siteOf} from '../../crash/trace/sites.ts'
import type {FaultRule} from '../../io/node/file-trace/control.ts'
import {given} from '../../io/node/given-time.ts'
import type {CrashSelector} from './api.ts'
import type {Script} from './scenario.ts'
import {FaultReached, Harm, Session, type SessionOptions} from './session.ts'
import type {Timeline} from './timeline.ts'
import type {TracedCluster} from './traced-cluster.ts'

const SLOT = 14
/** How long the other nodes get to reach a site after the first. */
const OTHERS_MS = 3_000
const {EIO, ENOSPC} = constants.errno

/** One step of a timeline, which `script` has produced. */
export interface Target {
  timeline: Timeline
  script: Script
  node: NodeId
  step: Step
}

export type Injection = Pick<FaultRule, 'action' | 'value'>

/** The errors that an operation can meet. */
export function errorsFor(step: Step): Injection[] {
  const {kind} = step.operation
  const eio = {action: 'fail', value: EIO} as const
  if (grows(step)) return [{action: 'fill'}, eio]
  if (kind === 'create' || kind === 'mkdir' || kind === 'allocate') return [{action: 'fail', value: ENOSPC}]
  return kind === 'sync' ? [] : [eio]
}

/** Fails the target's operation once, and then writes more, before and after the disk has recovered. */
export function runWithError(
  cluster: TracedCluster,
  target: Target,
  error: Injection,
  options: SessionOptions,
): Promise<Timeline | undefined> {
  const nodes = cluster.nodes.filter(node => node.id === target.node)
  return replay(cluster, target, {nodes, injection: error, fault: 'error'}, options, async session => {
    const isRunning = (): boolean => cluster.lab.snapshot().nodes.some(n => n.id === target.node && n.state === 'up')
    const attempt = async (isLarge: boolean): Promise<unknown> => isRunning() && session.append({isLarge})
    await attempt(true)
    nodes[0].control.setFreeBytes(undefined)
    for (const isLarge of [true, false, false]) await attempt(isLarge)
  })
}

/** Kills each node when it reaches the target's site. */
export function runWithKills(
  cluster: TracedCluster,
  target: Target,
  options: SessionOptions,
): Promise<Timeline | undefined> {
  const {nodes} = cluster
  const injection = {action: isSync(target.step.operation) ? 'kill-before' : 'kill-after'} as const
  return replay(cluster, target, {nodes, injection, fault: 'all-nodes'}, options, async session => {
    const hasReached = async (): Promise<boolean> => {
      if (nodes.every(node => node.control.fired(SLOT) > 0)) return true
      await session.append()
      return false
    }
    await given.until(hasReached, {withinMs: OTHERS_MS, everyMs: 5})
  })
}

/** Undefined: the script did not reach the operation this time. */
async function replay(
  cluster: TracedCluster,
  target: Target,
  o: {nodes: TracedCluster['nodes']; injection: Injection; fault: CrashSelector['fault']},
  options: SessionOptions,
  afterwards: Script,
): Promise<Timeline | undefined> {
  const {timeline, script, step} = target
  const session = new Session(cluster, timeline.origin, options)
  const rule = {...o.injection, ...matcherOf(target), times: 1}
  for (const {control} of o.nodes) control.setRule(SLOT, rule)
  session.hasReachedFault = () => o.nodes.some(node => node.control.fired(SLOT) > 0)
  try {
    // A node may exit or stall after the fault. What counts is its recovery.
    await script(session).catch(error => {
      if (!(error instanceof FaultReached || error instanceof Harm || session.hasReachedFault())) throw error
    })
    if (!session.hasReachedFault()) return undefined
    await afterwards(session)
  } finally {
    await session.end()
  }
  const {call, file} = siteOf(step.operation)
  session.timeline.injected = {call, file, during: timeline.phaseOf(step), fault: o.fault}
  return session.timeline
}

/** Selects the same occurrence of the step's site in a replay. */
function matcherOf({timeline, node, step}: Target): Pick<FaultRule, 'kinds' | 'pattern' | 'skip'> {
  const {kind, file: pattern} = siteOf(step.operation)
  const matches = pathMatcher(pattern)
  const earlier = timeline.disk(node).steps.slice(timeline.firstSteps.get(node), step.index)
  const skip = earlier.filter(({operation}) => operation.kind === kind && matches(operation) && !operation.isMapped)
  return {kinds: [kind], pattern, skip: skip.length}
}

/** The steps after which an experiment is crashed: the injected error, the next few changes, and the last step. */
export function stepsAfterError(timeline: Timeline, node: NodeId): Step[] {
  const steps = timeline.disk(node).steps.slice(timeline.firstSteps.get(node))
  const at = steps.findIndex(step => step.operation.isInjected)
  return at < 0
    ? []
    : [
        ...new Set([
          steps[at],
          ...steps
            .slice(at + 1)
            .filter(isChange)
            .slice(0, 1),
          steps[steps.length - 1],
        ]),
      ]
}
