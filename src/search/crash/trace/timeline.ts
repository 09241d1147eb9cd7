// A traced run of a program, and the moments at which it can crash.

import type {CrashFault} from '../../../base/contracts/crash-search.ts'
import type {Limit} from '../../../base/contracts/limits.ts'
import type {NodeId} from '../../../base/ids.ts'
import {DiskHistory, isChange, type Step} from '../../../disk/power-loss/states/disk-history.ts'
import type {Image} from '../../../disk/power-loss/states/image.ts'
import {imageAfter, type Loss, type Variant} from '../../../disk/power-loss/states/power-loss.ts'
import {SparseFile} from '../../../disk/power-loss/states/sparse-file.ts'
import type {FaultRule} from '../../../disk/tracer/control.ts'
import type {Failed} from '../violation.ts'
import type {TracedEvent} from './event.ts'

export const MAIN_SCRIPT = 'main'

/** A write that the program has promised to keep. */
export interface Acknowledgement {
  id: string
  atMs: number
}

/** A request and its response, as they are shown. */
export interface SentRequest {
  request: string
  /** Absent: it had none yet. */
  response?: string
  /** Present if it was sent while this request was in progress. */
  concurrentWith?: string
  /** The time of the last response before it was sent. */
  beganMs: number
  endedMs: number
}

/** One operation of one node. */
export interface NodeStep {
  node: NodeId
  step: Step
}

export interface Phase {
  name: string
  fromMs: number
  /** Its requests are meant to change several files, so each situation in them needs a crash. */
  isWide?: boolean
  /** Its few requests differ from those of the main script in their order or timing, so each crash point counts. */
  isDetailed?: boolean
  /** A recovery has had all its writes acknowledged, and now closes the store. */
  isClosing?: boolean
}

/** A fault for a new run, at the operation that corresponds to one of an earlier run. */
export interface Injection extends NodeStep {
  source: Timeline
  /** `error` is injected on one node. */
  fault: 'error' | 'all-nodes'
  /** It counts the operations from the start of the source. */
  rule: FaultRule
  /** A saved state of the source, from which the run continues its script. Default: it repeats all of the source. */
  from?: CrashState
  /** Any run in which the error hits an operation of the site is enough. The run need not hit this very operation. */
  isOneHitEnough?: true
  /** Earlier operations between the same sites get the same error, so its handling needs fewer crashes. */
  isRepetition?: boolean
  /** The rule is set on all nodes, because the node that reaches the site differs between runs. */
  isOnAnyNode?: true
  /** Its run has had other errors before the moment `from`, so nothing is reported about its timeline. */
  isInSeries?: true
}

/** All times are those of `monotonicMs`, which the traces of all nodes share. A subject adds what its clients saw. */
export abstract class Timeline {
  /** The state that it starts from. Undefined: the disks before the first start. */
  readonly origin: CrashState | undefined
  disks: ReadonlyMap<NodeId, DiskHistory>
  readonly phases: Phase[] = []
  /** The script that it has run, or that its origin has. */
  script: string
  /** How many replicas its topics have, if not as many as the subject's promise says. */
  replicas: number | undefined
  /** The moments of its saved states, in order: those from which a replay can continue the script. */
  savedAtMs: readonly number[] = []
  endedAtMs = Infinity
  injected: Injection | undefined
  /** Present if its script is that of one of Raft's events. */
  event: TracedEvent | undefined
  /** Present if the run has done harm without any fault. No crash is derived from it. */
  failure: (Failed & {repeats: {tried: number; failed: number}}) | undefined
  /** The attempts at its script that have a `failure`. If no attempt has succeeded, it is one of them. */
  failedRuns: readonly Timeline[] = []
  /** Present if the program may have made further operations after its end. */
  whyPartial: string | undefined
  /** Present if the program has misbehaved in a way that no crash state explains. The search then cannot pass. */
  whyUndecided: string | undefined
  /** For each kind of operation that the program is expected to make, in words: whether this run has made one. */
  implied: ReadonlyMap<string, boolean> = new Map()
  /** Observations about the run that do not limit a verdict. */
  readonly caveats = new Set<string>()
  /** What this run leaves untested, besides what `limitsOf` finds in its disks. */
  readonly limits: Limit[] = []
  readonly #firstSteps: ReadonlyMap<NodeId, number>

  constructor(disks: ReadonlyMap<NodeId, DiskHistory>, origin?: CrashState) {
    this.origin = origin
    this.script = origin?.timeline.script ?? MAIN_SCRIPT
    this.replicas = origin?.timeline.replicas
    this.disks = disks
    this.#firstSteps = new Map([...disks].map(([node, disk]) => [node, disk.steps.length]))
  }

  /** In the order of their times, with those from before the origin. */
  abstract acknowledgements(): Acknowledgement[]

  /** The ids of the writes that these bytes contain verbatim. */
  abstract idsIn(data: Uint8Array): string[]

  /**
   * Present if its acknowledgements are output, which says nothing about the data that it stands for. A check then
   * gets only the disk and this output.
   */
  printedBy?(atMs: number): Uint8Array

  /**
   * Present if acknowledgements are of several kinds, such as `put` and `delete`. Undefined: the loss of these writes
   * has nothing to do with this acknowledgement.
   */
  requestOf?(acknowledgement: Acknowledgement, lost: readonly string[]): string | undefined

  /** Present if chronik chooses the values. Says whether the step stores a value of this acknowledgement verbatim. */
  hasValueOf?(id: string, step: Step): boolean

  /** Present if chronik sends the requests. It returns those of this run that had begun, without plain reads. */
  requestsBy?(atMs: number): SentRequest[]

  /** Says whether a check accepts more loss in this state than after a kill that leaves the same disk and output. */
  mayLoseMoreIn?(state: CrashState): boolean

  /** Returns the number that the request in progress at this step had in the original workload. */
  requestNumberOf?(step: Step): number | undefined

  /** Present if chronik sends the requests. It says whether the one in progress replaces acknowledged data. */
  replacesDataAt?(step: Step): boolean

  /** How many responses of any kind the program had given. With the disks, it determines what a check expects. */
  responsesBy(atMs: number): number {
    return this.acknowledgements().filter(one => one.atMs <= atMs).length
  }

  /** The operation that has met the injected error. */
  get failedStep(): NodeStep | undefined {
    if (this.injected?.fault !== 'error') return undefined
    const {node} = this.injected
    const step = this.ownSteps(node).find(({operation}) => operation.isInjected)
    return step && {node, step}
  }

  disk(node: NodeId): DiskHistory {
    return this.disks.get(node) as DiskHistory
  }

  /** The steps of a node before the cut, without those that it has inherited from the origin. */
  ownSteps(node: NodeId, cut?: number): Step[] {
    return this.disk(node).steps.slice(this.#firstSteps.get(node), cut)
  }

  /** The own calls of a node at one site, in order. They are steps, or else reads that have not failed. */
  callsAt(node: NodeId, site: string): Step[] {
    return [...this.ownSteps(node), ...this.disk(node).reads].filter(step => step.site === site)
  }

  /** The number of a node's steps that had completed at this time. It includes all those of the origin. */
  cutAt(node: NodeId, atMs: number): number {
    const inherited = this.origin && this.#firstSteps.get(node)
    return Math.max(this.disk(node).cutAt(atMs), inherited ?? 0)
  }

  /** Makes it the timeline of a run that was killed at this earlier moment. */
  endAt(atMs: number): void {
    this.disks = new Map([...this.disks].map(([node, disk]) => [node, disk.endedAt(atMs)]))
    this.endedAtMs = atMs
  }

  phaseOf({operation}: Step): string {
    return (this.phases.findLast(phase => phase.fromMs <= operation.endedMs) ?? this.phases[0]).name
  }
}

/** All nodes stop at one moment, which makes the state consistent across nodes. */
export interface CrashState<T extends Timeline = Timeline> {
  timeline: T
  atMs: number
  /** For each node, the number of steps that have happened. */
  cuts: ReadonlyMap<NodeId, number>
  /** The node whose site is tested, and its last step. Undefined: it has none. */
  node: NodeId
  step: Step | undefined
  /** The nodes that lose power. The others are killed. */
  losses: ReadonlyMap<NodeId, Loss>
  /** What the losses were derived from. */
  variant?: Variant
  /** For a kill: writes to unobserved files that the trace shows later, and that count as made already. */
  mappedWrites?: readonly NodeStep[]
  /** Every file is empty. No crash does that; it shows whether a check notices a loss. */
  isEmptied?: true
  /** The disk of one node, as the test of a cause has altered it. No crash needs to be able to leave it. */
  alteredDisk?: {node: NodeId; image: Image}
}

/** An adapter prints too, but only in response to requests. */
export function isOfCommand({printedBy, requestsBy}: Timeline): boolean {
  return printedBy !== undefined && !requestsBy
}

export function cutOf({cuts}: CrashState, node: NodeId): number {
  return cuts.get(node) ?? 0
}

export function imageOf(state: CrashState, node: NodeId): Image {
  if (state.alteredDisk?.node === node) return state.alteredDisk.image.copy()
  const disk = state.timeline.disk(node)
  const cut = cutOf(state, node)
  const loss = state.losses.get(node)
  const image = loss ? imageAfter(disk, cut, loss) : disk.imageAt(cut)
  if (state.isEmptied) for (const {content} of image.walk()) if (content instanceof SparseFile) content.truncate(0)
  return image
}

/** The disks on which a recovery starts. */
export function disksAfter(state: CrashState): Map<NodeId, DiskHistory> {
  return new Map(
    [...state.timeline.disks].map(([node, disk]) => {
      if (state.alteredDisk?.node === node) return [node, new DiskHistory(imageOf(state, node))]
      const cut = cutOf(state, node)
      const early = state.mappedWrites?.flatMap(write => (write.node === node ? write.step : [])) ?? []
      if (early.length > 0) return [node, new DiskHistory(withMappedWrites(disk.imageAt(cut), early))]
      return [
        node,
        state.losses.has(node) || state.isEmptied ? new DiskHistory(imageOf(state, node)) : disk.killedAt(cut),
      ]
    }),
  )
}

/** A write through a mapping cannot extend its file. */
function withMappedWrites(image: Image, writes: readonly Step[]): Image {
  for (const {inode, operation} of writes) {
    const file = image.file(inode)
    const {at, data} = operation
    if (data && at < file.size) file.write(at, data.subarray(0, file.size - at))
  }
  return image
}

/** A moment before the origin means the start of the run, because it has the origin's steps and acknowledgements. */
export function killAt(timeline: Timeline, node: NodeId, wantedMs: number): CrashState {
  const atMs = Math.max(wantedMs, timeline.origin?.atMs ?? -Infinity)
  const cuts = new Map([...timeline.disks.keys()].map(id => [id, timeline.cutAt(id, atMs)]))
  return {timeline, atMs, cuts, node, step: timeline.disk(node).steps[(cuts.get(node) ?? 0) - 1], losses: new Map()}
}

/** Less than the time between any two events. */
export const MOMENT_MS = 1e-5

/** The last moment before a step completes. */
export function killBefore(timeline: Timeline, {node, step}: NodeStep): CrashState {
  return killAt(timeline, node, step.operation.endedMs - MOMENT_MS)
}

/**
 * The last moment before a later step of the node completes, because by then the most writes are acknowledged. Syncs
 * make no difference to a kill, so by default it is the next change.
 */
export function killAfter(timeline: Timeline, {node, step}: NodeStep, isNext = isChange): CrashState {
  const {steps} = timeline.disk(node)
  let next = step.index + 1
  // The writes that are found by one comparison of the mapped files all have the same time.
  while (next < steps.length && (!isNext(steps[next]) || steps[next].operation.endedMs <= step.operation.endedMs))
    next++
  const atMs = next < steps.length ? steps[next].operation.endedMs - MOMENT_MS : timeline.endedAtMs
  return {...killAt(timeline, node, atMs), step}
}

/** A kill while a write is in progress, with all of its bytes. A variant then makes the write incomplete. */
export function killDuring(timeline: Timeline, {node, step}: NodeStep): CrashState {
  const state = killBefore(timeline, {node, step})
  const cut = step.operation.isMapped ? timeline.disk(node).cutAt(step.operation.endedMs) : step.index + 1
  return {...state, step, cuts: new Map(state.cuts).set(node, cut)}
}

/** The disks at the end of a run. */
export function endOf(timeline: Timeline, node = [...timeline.disks.keys()][0]): CrashState {
  return killAt(timeline, node, timeline.endedAtMs)
}

export function faultOf({timeline, losses}: CrashState): CrashFault {
  return timeline.injected?.fault ?? (losses.size > 0 ? 'power-loss' : 'kill')
}

export function isCleanStop({timeline, atMs, losses}: CrashState): boolean {
  return atMs === timeline.endedAtMs && losses.size === 0 && !timeline.injected && !timeline.origin
}

/** The crash from which the program was recovering. Undefined: this is the first one. */
export function firstCrashOf({timeline: {origin, injected}}: Pick<CrashState, 'timeline'>): CrashState | undefined {
  return origin && !injected?.from && !isCleanStop(origin) ? origin : undefined
}

/** The last saved state of the source before the planned operation. Undefined: a run has to begin at the start. */
export function savedStateOf({source, node, step}: Injection): CrashState | undefined {
  const atMs = source.savedAtMs.findLast(ms => ms <= step.operation.endedMs)
  return atMs === undefined ? undefined : killAt(source, node, atMs)
}

/** Only the recoveries of a run from the first start get second crashes. An error in a series may stand for one. */
export function getsSecondCrashes({origin, injected}: Timeline): boolean {
  return !origin || (injected?.isInSeries === true && savedStateOf(injected) === undefined)
}
