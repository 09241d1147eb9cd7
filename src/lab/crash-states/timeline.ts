// A traced execution of a cluster, and the crash states that it allows.
import type {NodeId} from '../../base/ids.ts'
import {DiskHistory, isChange, type Step} from '../../crash/model/disk-history.ts'
import type {Image} from '../../crash/model/image.ts'
import {imageAfter, type Loss, lossOf, type Variant} from '../../crash/model/power-loss.ts'
import {monotonicMs} from '../../io/node/file-trace/records.ts'
import type {Call, Operation} from '../../judge/evidence.ts'
import {callsAt} from '../../workload/calls/call-history.ts'
import {Recorder} from '../../workload/recorder.ts'
import type {CrashSelector} from './api.ts'

/** A term that a node had persisted by this time. */
export interface PersistedTerm {
  node: NodeId
  term: number
  vote: NodeId | undefined
  atMs: number
}

/** All times are those of `monotonicMs`, which the traces of all nodes share. */
export class Timeline {
  /** The state that it starts from. Undefined: the formatted disks of a new cluster. */
  readonly origin: CrashState | undefined
  readonly disks: ReadonlyMap<NodeId, DiskHistory>
  /** For each node, the first step that is not inherited from the origin. */
  readonly firstSteps: ReadonlyMap<NodeId, number>
  readonly history = new Recorder(monotonicMs)
  readonly calls: Call[] = []
  readonly phases: Array<{name: string; fromMs: number}> = []
  readonly terms: PersistedTerm[] = []
  /** When the creation of the topic was acknowledged. */
  topicCreatedAtMs = Infinity
  endedAtMs = Infinity
  /** Set if a fault was injected at a site. */
  injected: CrashSelector | undefined

  constructor(disks: ReadonlyMap<NodeId, DiskHistory>, origin?: CrashState) {
    this.origin = origin
    this.disks = disks
    this.firstSteps = new Map([...disks].map(([node, disk]) => [node, disk.steps.length]))
  }

  static ofNewCluster(images: ReadonlyMap<NodeId, Image>): Timeline {
    return new Timeline(new Map([...images].map(([node, image]) => [node, new DiskHistory(image.copy())])))
  }

  /** The timeline that continues from a crash state. */
  static after(state: CrashState): Timeline {
    const {timeline: parent, atMs} = state
    const timeline = new Timeline(new Map([...parent.disks.keys()].map(node => [node, diskAfter(state, node)])), state)
    for (const send of parent.history.operations.filter(o => o.do === 'send' && o.invokedAtMs <= atMs)) {
      const number = timeline.history.operations.length + 1
      const unknown = {result: 'info', offset: undefined, endedAtMs: atMs} as const
      timeline.history.operations.push({...send, number, ...((send.endedAtMs ?? Infinity) > atMs && unknown)})
    }
    for (const call of callsAt(parent.calls, atMs)) timeline.calls.push(call)
    timeline.terms.push(...parent.terms.filter(term => term.atMs <= atMs))
    if (parent.topicCreatedAtMs <= atMs) timeline.topicCreatedAtMs = parent.topicCreatedAtMs
    return timeline
  }

  disk(node: NodeId): DiskHistory {
    return this.disks.get(node) as DiskHistory
  }

  phaseOf({operation}: Step): string {
    return (this.phases.findLast(phase => phase.fromMs <= operation.endedMs) ?? this.phases[0]).name
  }

  acknowledgedBy(atMs: number): Operation[] {
    return this.history.operations.filter(o => o.do === 'send' && o.result === 'ok' && (o.endedAtMs ?? 0) <= atMs)
  }
}

/** All nodes stop at one moment, which makes the state consistent across nodes. */
export interface CrashState {
  timeline: Timeline
  atMs: number
  /** For each node, the number of steps that have happened. */
  cuts: ReadonlyMap<NodeId, number>
  /** The node whose site is tested, and its last step. Undefined: it has none. */
  node: NodeId
  step: Step | undefined
  /** The nodes that lose power. The others are killed. */
  losses: ReadonlyMap<NodeId, Loss>
  variant?: Variant
}

function diskAfter({timeline, cuts, losses}: CrashState, node: NodeId): DiskHistory {
  const [disk, cut, loss] = [timeline.disk(node), cuts.get(node) ?? 0, losses.get(node)]
  return loss ? new DiskHistory(imageAfter(disk, cut, loss)) : disk.killedAt(cut)
}

export function killAt(timeline: Timeline, node: NodeId, atMs: number): CrashState {
  const cuts = new Map([...timeline.disks].map(([id, disk]) => [id, disk.cutAt(atMs)]))
  return {timeline, atMs, cuts, node, step: timeline.disk(node).steps[(cuts.get(node) ?? 0) - 1], losses: new Map()}
}

const MOMENT_MS = 1e-5

/**
 * The last moment before a later step of the node completes, because by then the most writes are acknowledged. Syncs
 * make no difference to a kill, so by default it is the next change.
 */
export function killAfter(timeline: Timeline, node: NodeId, step: Step, isNext = isChange): CrashState {
  const next = timeline.disk(node).steps.find(other => other.index > step.index && isNext(other))
  return {...killAt(timeline, node, next ? next.operation.endedMs - MOMENT_MS : timeline.endedAtMs), step}
}

/** A kill while a write is in progress, with all of its bytes. A variant then makes the write incomplete. */
export function killDuring(timeline: Timeline, node: NodeId, step: Step): CrashState {
  const state = killAt(timeline, node, step.operation.endedMs - MOMENT_MS)
  return {...state, step, cuts: new Map(state.cuts).set(node, step.index + 1)}
}

/** The same crash as a power loss of these nodes. Undefined: the variant applies to none of them. */
export function withPowerLoss(
  state: CrashState,
  variant: Variant,
  nodes: readonly NodeId[],
  spares?: (disk: DiskHistory, cut: number, step: Step) => boolean,
): CrashState | undefined {
  const losses = new Map<NodeId, Loss>()
  for (const node of nodes) {
    const [disk, cut] = [state.timeline.disk(node), state.cuts.get(node) ?? 0]
    const loss = lossOf(disk, cut, variant, spares && (step => spares(disk, cut, step)))
    if (loss) losses.set(node, loss)
  }
  return losses.size > 0 ? {...state, variant, losses} : undefined
}
