// The crashes that are tried during one of Raft's events, the most likely to fail first.
import type {NodeId} from '../../../base/ids.ts'
import {majorityOf} from '../../../base/majority.ts'
import {isChange} from '../../../disk/power-loss/states/disk-history.ts'
import type {Variant} from '../../../disk/power-loss/states/power-loss.ts'
import type {TracedEvent} from '../trace/event.ts'
import {withPowerLoss} from '../trace/state-losses.ts'
import {killAfter, killAt, type NodeStep, type Timeline} from '../trace/timeline.ts'
import {crashBeforeStop, momentAfter, powerLossAt, singleChange} from './crashes.ts'
import {isOnlyOnXfs} from './file-systems.ts'
import {neighboursOf} from './regression.ts'
import type {Crash, PlanOptions} from './task.ts'

const OPERATIONS = {required: 6, max: 24}
/**
 * How often each replica starts first. After the minimum, only the replicas that have not won an election get further
 * rounds.
 */
const ROUNDS = {min: 3, max: 8}

export interface EventCrash extends Crash {
  isRequired: boolean
  /** The crash is at an operation of one node, so a lone node can check the state. */
  isLocal?: true
}

/**
 * Returns the crashes of an event, the required ones first. The moments that the script has marked are required. If the
 * script has marked none, the required crashes are the end of the script, the operations nearest to the event, and one
 * restart with each replica first.
 *
 * `firstLeaders` has the replicas that have become the first leader after one of the crashes so far.
 */
export function* crashesDuring(
  timeline: Timeline,
  {moments, operations, correlated}: TracedEvent,
  options: PlanOptions,
  firstLeaders: ReadonlySet<NodeId>,
): Generator<EventCrash> {
  // While one replica is away, a program that acknowledges before its fsync promises nothing after a power loss.
  const variant: Variant | undefined =
    options.powerLoss === 'all-nodes' ? {loses: 'everything', fileSystem: options.fileSystem} : undefined
  const onEach = (crash: EventCrash): EventCrash[] => {
    const onXfs = variant && options.addsXfs && {...crash, variant: {...variant, fileSystem: 'xfs'} as const}
    return onXfs && isOnlyOnXfs(onXfs) ? [crash, onXfs] : [crash]
  }
  for (const {node, atMs} of moments) yield* onEach({kill: killAt(timeline, node, atMs), variant, isRequired: true})
  yield {...crashBeforeStop(timeline, options), isRequired: moments.length === 0}
  for (const [nth, at] of (operations ? distinctOperations(timeline, operations) : []).entries()) {
    const marks = {isRequired: moments.length === 0 && nth < OPERATIONS.required, isLocal: true} as const
    if (isChange(at.step)) yield {kill: killAfter(timeline, at), ...marks}
    if (!variant) continue
    yield* onEach({...powerLossAt(timeline, at, variant), ...marks})
    if (at.step.entries.length > 0)
      yield {
        ...singleChange(momentAfter(timeline, at), 'others', {step: at.step}, options),
        onAllNodes: false,
        ...marks,
      }
  }
  if (correlated) yield* correlatedCrashes(timeline, correlated, variant, firstLeaders)
}

function distinctOperations(
  timeline: Timeline,
  {node, fromMs, toMs = timeline.phases.at(-1)?.fromMs ?? Infinity, nearMs}: NonNullable<TracedEvent['operations']>,
): NodeStep[] {
  const steps = timeline.ownSteps(node).filter(({operation: {endedMs}}) => fromMs <= endedMs && endedMs <= toMs)
  const near = steps.find(({operation}) => operation.endedMs >= nearMs)?.index ?? 0
  const distinct = new Map<string, NodeStep>()
  // Operations long before the event belong to the node's start, which other scripts cover. So they count as further
  // away.
  const distance = (index: number): number => (index < near ? 3 * (near - index) : index - near)
  for (const step of steps.sort((a, b) => distance(a.index) - distance(b.index))) {
    const key = [step.site, ...neighboursOf(timeline, {node, step})].join('|')
    if (!distinct.has(key)) distinct.set(key, {node, step})
  }
  return [...distinct.values()].slice(0, OPERATIONS.max)
}

/**
 * In the first round, all replicas lose power. In the second, only the majority that restarts first loses power, and in
 * the third only the node that restarts first. The replicas that keep their power are killed.
 */
function* correlatedCrashes(
  timeline: Timeline,
  {replicas, fromMs}: NonNullable<TracedEvent['correlated']>,
  variant: Variant | undefined,
  firstLeaders: ReadonlySet<NodeId>,
): Generator<EventCrash> {
  const moments = timeline.acknowledgements().filter(({atMs}) => atMs > fromMs)
  for (let round = 0; round < ROUNDS.max; round++)
    for (const [at, node] of replicas.entries()) {
      if (round >= ROUNDS.min && firstLeaders.has(node)) continue
      const others = [...replicas.slice(at + 1), ...replicas.slice(0, at)]
      const startsFirst = [node, ...(round % 2 === 0 ? others : others.reverse())].slice(0, majorityOf(replicas.length))
      const kill = killAt(timeline, node, moments[(round + at) % moments.length].atMs)
      const subsets = [replicas, startsFirst, [node]]
      const state = (variant && withPowerLoss(kill, variant, subsets[round % subsets.length])) ?? kill
      yield {kill: state, startsFirst, isRequired: round === 0}
    }
}
