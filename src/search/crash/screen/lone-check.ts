// Checks a crash state on the crashed node alone.

import type {LoneRecovery} from '../../../base/contracts/lone-node.ts'
import type {NodeId} from '../../../base/ids.ts'
import type {DiskHistory} from '../../../disk/power-loss/states/disk-history.ts'
import type {Image} from '../../../disk/power-loss/states/image.ts'
import {digestOf as digestOfImage} from '../../../disk/power-loss/states/image-digest.ts'
import type {CheckOutcome, LoneNodes, Violation} from '../subject.ts'
import {type CrashState, cutOf, imageOf, type Timeline} from '../trace/timeline.ts'
import {canShowLoss, deviationOf, type Expectation} from './compare.ts'
import {type Reading, readingOf} from './reading.ts'
import {acknowledgedBefore, lastIntactCut, quietCuts} from './references.ts'

type Recovered = Exclude<LoneRecovery, {result: 'recovered'}> | {result: 'recovered'; reading: Reading}

/** The readings that are kept have at most so many items together. Each reading counts as some more. */
const KEPT_ITEMS = {max: 200_000, perReading: 200}
/** So many references are tried on each side, if the node does not start from the nearest. */
const REFERENCE_ATTEMPTS = 3

/** `hasEvidence`: a loss in this state would have shown. */
export type LoneOutcome = Exclude<CheckOutcome, {result: 'pass'}> | {result: 'pass'; hasEvidence: boolean}

export interface LoneCheckOptions {
  /** The program acknowledges a write only after its fsync. */
  fsyncs: boolean
  /** A power loss may take any of its data, so after one the node only has to start. */
  hasUnsyncedMetadata?: boolean
  /** The most references for the trace of one node. */
  references(): number
  /** The node has been started for a state whose disk is new. */
  onNewDisk(): void
}

export class LoneCheck {
  /** Some reading has shown a write of the workload. Until then, a pass says little more than that the node starts. */
  seesWrites = false
  readonly #nodes: LoneNodes
  readonly #options: LoneCheckOptions
  /** By the digest of the disk, the least recently used first. */
  readonly #kept = new Map<string, Recovered>()
  readonly #digests = new WeakMap<DiskHistory, Map<number, string>>()
  readonly #quietCuts = new WeakMap<DiskHistory, {most: number; cuts: number[]}>()
  #keptItems = 0

  constructor(nodes: LoneNodes, options: LoneCheckOptions) {
    this.#nodes = nodes
    this.#options = options
  }

  /** A disk that equals an earlier one is not started again, unless that one has failed. */
  async check(state: CrashState): Promise<LoneOutcome> {
    const {timeline, node} = state
    const image = imageOf(state, node)
    const loss = state.losses.get(node)
    const digest = digestOf(node, image)
    const isNew = !this.#kept.has(digest)
    const recovered = await this.#recover(timeline, node, digest, () => image)
    if (recovered.result === 'not applicable') return {result: 'unknown', because: `n${node} cannot start alone`}
    if (isNew) this.#options.onNewDisk()
    let deviation: Violation | undefined
    if (recovered.result === 'recovered') {
      if (loss && this.#options.hasUnsyncedMetadata) return {result: 'pass', hasEvidence: true}
      const {expectation, isComplete} = await this.#expectationOf(state)
      deviation = deviationOf(recovered.reading, expectation)
      const hasEvidence = isComplete && this.seesWrites && canShowLoss(recovered.reading, expectation)
      if (!deviation) return {result: 'pass', hasEvidence}
    } else {
      const {result, ...said} = recovered
      deviation = {harm: result, ...said}
    }
    this.#forget(digest)
    const violation = {...deviation, message: `started alone, n${node} ${deviation.message}`, nodes: [node]}
    return {result: 'fail', violations: [{...violation, isLocal: true}], evidence: noEvidence}
  }

  /** False: the node exits or hangs. */
  async starts(state: CrashState): Promise<boolean> {
    const image = imageOf(state, state.node)
    const digest = digestOf(state.node, image)
    if (!this.#kept.has(digest)) this.#options.onNewDisk()
    const {result} = await this.#recover(state.timeline, state.node, digest, () => image)
    return result === 'recovered' || result === 'not applicable'
  }

  /** Reads the end of a trace, which shows whether a lone node shows the writes at all. */
  async readEnd(timeline: Timeline): Promise<void> {
    for (const [node, {steps}] of timeline.disks)
      if (!this.seesWrites) await this.#reference({timeline, node}, [steps.length])
  }

  /** `isComplete`: it has a later reference, and an earlier one unless the node could not have started alone yet. */
  async #expectationOf(state: CrashState): Promise<{expectation: Expectation; isComplete: boolean}> {
    const {timeline, node} = state
    const disk = timeline.disk(node)
    const intact = lastIntactCut(state, this.#options.fsyncs)
    // A recovery is short, and what it starts from has passed already.
    const cuts = timeline.origin
      ? [disk.steps.length - timeline.ownSteps(node).length, disk.steps.length]
      : this.#quietCutsOf(disk)
    const before = cuts.filter(cut => cut <= intact).reverse()
    const earlier = await this.#reference(state, before)
    const later = await this.#reference(
      state,
      cuts.filter(cut => cut > cutOf(state, node) || cut === disk.steps.length),
    )
    const last = await this.#reference(state, [disk.steps.length])
    const readings = {earlier: earlier.reading, later: later.reading, last: last.reading}
    const isComplete = later.reading !== undefined && (earlier.reading !== undefined || !earlier.hasFailed)
    return {expectation: {...readings, acknowledged: acknowledgedBefore(state)}, isComplete}
  }

  #quietCutsOf(disk: DiskHistory): number[] {
    const most = this.#options.references()
    const known = this.#quietCuts.get(disk)
    const cuts = known?.most === most ? known.cuts : quietCuts(disk, most)
    this.#quietCuts.set(disk, {most, cuts})
    return cuts
  }

  async #reference(
    {timeline, node}: Pick<CrashState, 'timeline' | 'node'>,
    cuts: number[],
  ): Promise<{reading?: Reading; hasFailed?: boolean}> {
    const disk = timeline.disk(node)
    let hasFailed = false
    const digests = this.#digests.get(disk) ?? new Map<number, string>()
    this.#digests.set(disk, digests)
    for (const cut of cuts.slice(0, REFERENCE_ATTEMPTS)) {
      const digest = digests.get(cut) ?? digestOf(node, disk.imageAt(cut))
      digests.set(cut, digest)
      const recovered = await this.#recover(timeline, node, digest, () => disk.imageAt(cut))
      if (recovered.result === 'recovered') return {reading: recovered.reading}
      hasFailed ||= recovered.result !== 'not applicable'
    }
    return {hasFailed}
  }

  async #recover(timeline: Timeline, node: NodeId, digest: string, image: () => Image): Promise<Recovered> {
    const recovered = this.#forget(digest) ?? (await this.#start(timeline, node, image()))
    for (const oldest of this.#kept.keys()) if (this.#keptItems > KEPT_ITEMS.max) this.#forget(oldest)
    this.#kept.set(digest, recovered)
    this.#keptItems += itemsOf(recovered)
    return recovered
  }

  async #start(timeline: Timeline, node: NodeId, image: Image): Promise<Recovered> {
    const recovery = await this.#nodes.recover(node, image, timeline)
    if (recovery.result !== 'recovered') return recovery
    const reading = readingOf(recovery.logs, timeline)
    this.seesWrites ||= reading.ids.size > 0
    return {result: 'recovered', reading}
  }

  #forget(digest: string): Recovered | undefined {
    const recovered = this.#kept.get(digest)
    this.#kept.delete(digest)
    if (recovered) this.#keptItems -= itemsOf(recovered)
    return recovered
  }
}

function noEvidence(): Record<string, string> {
  return {}
}

function itemsOf(recovered: Recovered): number {
  return KEPT_ITEMS.perReading + (recovered.result === 'recovered' ? recovered.reading.size : 0)
}

function digestOf(node: NodeId, image: Image): string {
  return `${node} ${digestOfImage(image)}`
}
