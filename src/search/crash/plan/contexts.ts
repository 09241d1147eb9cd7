// Picks the operations of a timeline that are worth a crash: a few for each site and context.
import {createHash} from 'node:crypto'
import type {FileSystemModel} from '../../../base/contracts/power-loss.ts'
import type {NodeId} from '../../../base/ids.ts'
import {persistedAt} from '../../../disk/power-loss/states/loss.ts'
import {PAGE_BYTES} from '../../../disk/power-loss/states/sparse-file.ts'
import type {Step} from '../../../disk/power-loss/states/step.ts'
import {type Culprit, suspicionOf} from '../diagnosis/patterns.ts'
import type {NodeStep, Timeline} from '../trace/timeline.ts'
import {type Deviation, deviationsOf} from './deviations.ts'
import {recordsAtStake, replacesData} from './records-at-stake.ts'
import {UnsyncedSites} from './unsynced-sites.ts'

/**
 * The operations of one site that have the same phase, neighbouring operations and unsynced changes. For example, the
 * site `write of log` has one context for a record's header, which another write follows, and one for the record's
 * body, which an fsync follows.
 */
export interface SiteContext {
  /** A key that is the same for equal contexts of different runs. */
  key: string
  phase: string
  /**
   * The site before the operation, and the two sites after the operation. They distinguish the writes that make up one
   * record.
   */
  neighbours: string[]
  /** How many operations of the same site directly follow the operation, up to three. */
  place: number
  /** The operation writes more than a page. */
  isLarge: boolean
  /** The most recent sites with changes that a power loss can still remove, the latest first. */
  unsyncedSites: string[]
  /** Some write was acknowledged before the operation, so a crash can do more harm. */
  hasRecords: boolean
  /**
   * In a recovery that removes data from the operation's file: the number of acknowledged writes in that file, up to
   * two.
   */
  atStake: number
  /** In the run of a command or an adapter: the operation belongs to an update that replaces acknowledged data. */
  isReplacing: boolean
  suspicion?: Culprit
  /** Present in a run with an injected error. */
  deviation?: Deviation
  /** A sample of the context's operations from the whole run, in the order in which they are tried. */
  occurrences: NodeStep[]
}

/** The number of different sites on each side that belong to a context. */
const NEIGHBOURS = 3
const NEIGHBOURHOOD = 12
const OCCURRENCES_MAX = 8
export const CONTEXTS_MAX = 32
/**
 * Concurrent threads give nearly every operation other neighbours, so each site keeps at most this many contexts in a
 * phase.
 */
const CANDIDATES_MAX = 128

/**
 * Returns the contexts of each site, the most promising first. The time is proportional to the length of the trace. In
 * a run with an injected error, only the operations that deviate from the run without the error count.
 */
export function contextsOf(timeline: Timeline, fileSystem: FileSystemModel): Map<string, SiteContext[]> {
  const candidates = new Candidates()
  const {injected, failedStep} = timeline
  if (injected && failedStep) {
    const deviations = deviationsOf(timeline, failedStep, injected.source, fileSystem)
    candidates.addAll(timeline, failedStep.node, fileSystem, deviations)
  } else {
    for (const node of timeline.disks.keys()) candidates.addAll(timeline, node, fileSystem)
  }
  return new Map([...candidates.bySite].map(([site, all]) => [site, ordered(all).map(one => candidates.describe(one))]))
}

/** Stands for the name of a site, a phase or a cause. Names are long, and a context is computed for each step. */
type NameId = number
const NO_NAME: NameId = 0

interface Candidate
  extends Pick<
    SiteContext,
    'phase' | 'hasRecords' | 'atStake' | 'isReplacing' | 'suspicion' | 'deviation' | 'isLarge' | 'occurrences'
  > {
  /** The nearest first. */
  before: NameId[]
  after: NameId[]
  unsynced: NameId[]
}

/** Groups the steps of a timeline by their contexts. */
class Candidates {
  readonly bySite = new Map<string, Candidate[]>()
  readonly #byKey = new Map<string, Candidate>()
  readonly #counts = new Map<string, number>()
  readonly #names = ['']
  readonly #ids = new Map<string, NameId>([['', NO_NAME]])

  addAll(timeline: Timeline, node: NodeId, fileSystem: FileSystemModel, deviations?: Map<Step, Deviation>): void {
    const disk = timeline.disk(node)
    const own = timeline.ownSteps(node)
    if (own.length === 0) return
    const sites = own.map(step => this.#idOf(step.site))
    const firstRecordMs = timeline.acknowledgements()[0]?.atMs ?? Infinity
    const atStake = recordsAtStake(timeline, node)
    const unsynced = new UnsyncedSites(fileSystem, ({site}) => this.#idOf(site))
    for (const step of disk.unsyncedAt(own[0].index))
      if (persistedAt(step, fileSystem) >= own[0].index) unsynced.advance(step)
    for (const [at, step] of own.entries()) {
      const {kind, length, endedMs} = step.operation
      unsynced.advance(step)
      if (deviations && !deviations.has(step)) continue
      this.#add({
        phase: timeline.phaseOf(step),
        hasRecords: firstRecordMs <= endedMs,
        atStake: atStake[at],
        isReplacing: replacesData(timeline, {node, step}),
        suspicion: suspicionOf(disk, step),
        deviation: deviations?.get(step),
        isLarge: kind === 'write' && length > PAGE_BYTES,
        before: distinctBefore(sites, at),
        after: sites.slice(at + 1, at + 1 + NEIGHBOURS),
        unsynced: unsynced.latest,
        occurrences: [{node, step}],
      })
    }
  }

  describe(candidate: Candidate): SiteContext {
    const {phase, hasRecords, atStake, isReplacing, suspicion, deviation, isLarge, occurrences} = candidate
    const [before, after, unsyncedSites] = [candidate.before, candidate.after, candidate.unsynced].map(all =>
      all.map(id => this.#names[id]),
    )
    const {site} = occurrences[0].step
    const stakes = [hasRecords, atStake, isReplacing]
    const parts = [site, phase, stakes, isLarge, suspicion?.pattern, before, after, unsyncedSites.toSorted()]
    const key = createHash('sha1').update(parts.join('|')).digest('base64')
    const neighbours = [`-1 ${before[0]}`, `1 ${after[0]}`, `2 ${after[1]}`]
    const place = [...after, undefined].findIndex(other => other !== site)
    return {
      key,
      phase,
      neighbours,
      place,
      isLarge,
      unsyncedSites,
      hasRecords,
      atStake,
      isReplacing,
      suspicion,
      deviation,
      occurrences: sampled(occurrences),
    }
  }

  #add(candidate: Candidate): void {
    const {phase, hasRecords, atStake, suspicion, deviation, isLarge, before, after, unsynced, occurrences} = candidate
    const {site} = occurrences[0].step
    const group = [site, phase, suspicion?.pattern ?? '', deviation ?? ''].map(name => this.#idOf(name))
    const flags = 4 * Number(candidate.isReplacing) + 2 * Number(hasRecords) + Number(isLarge)
    const key = String.fromCodePoint(
      ...group,
      flags,
      atStake,
      ...before,
      NO_NAME,
      ...after,
      NO_NAME,
      ...unsynced.toSorted((a, b) => a - b),
    )
    if (this.#byKey.get(key)?.occurrences.push(occurrences[0])) return
    const groupKey = String.fromCodePoint(...group)
    const count = this.#counts.get(groupKey) ?? 0
    if (count === CANDIDATES_MAX) return
    this.#counts.set(groupKey, count + 1)
    this.#byKey.set(key, candidate)
    if (!this.bySite.get(site)?.push(candidate)) this.bySite.set(site, [candidate])
  }

  #idOf(name: string): NameId {
    const known = this.#ids.get(name)
    if (known !== undefined) return known
    this.#ids.set(name, this.#names.length)
    return this.#names.push(name) - 1
  }
}

function distinctBefore(sites: readonly NameId[], end: number): NameId[] {
  const distinct: NameId[] = []
  for (let at = end - 1; at >= Math.max(0, end - NEIGHBOURHOOD) && distinct.length < NEIGHBOURS; at--)
    if (!distinct.includes(sites[at])) distinct.push(sites[at])
  return distinct
}

/**
 * A property that contexts can share, such as their phase. Its cost grows with each chosen context that has the
 * property.
 */
interface Feature {
  uses: number
  cost: number
}

/**
 * Orders contexts so that each differs most from the contexts before it. Among equal contexts, the earliest comes
 * first, because its disk is the smallest.
 */
function ordered(candidates: readonly Candidate[]): Candidate[] {
  const known: Array<Map<unknown, Feature>> = []
  const featureOf = (value: unknown, position: number): Feature => {
    known[position] ??= new Map()
    if (!known[position].has(value)) known[position].set(value, {uses: 0, cost: 0})
    return known[position].get(value) as Feature
  }
  const left = candidates.map(candidate => {
    const {phase, before, after, suspicion, deviation, isReplacing, occurrences} = candidate
    const isLarge = occurrences[0].step.operation.length > PAGE_BYTES
    const kind = [suspicion?.pattern, isLarge, isReplacing].join()
    return {candidate, features: [deviation ?? phase, before[0], after[0], after[1], kind].map(featureOf)}
  })
  const result: Candidate[] = []
  while (left.length > 0 && result.length < CONTEXTS_MAX) {
    let best = 0
    let lowest = Infinity
    for (let at = 0; at < left.length; at++) {
      let cost = left[at].candidate.hasRecords ? 0 : 0.5
      for (const feature of left[at].features) cost += feature.cost
      if (cost < lowest) [best, lowest] = [at, cost]
    }
    const [{candidate, features}] = left.splice(best, 1)
    for (const feature of features) feature.cost = Math.log2(1 + ++feature.uses)
    result.push(candidate)
  }
  return result
}

/**
 * The third operation comes first, because some writes have been acknowledged by then. The last operation comes second.
 */
function sampled(all: readonly NodeStep[]): NodeStep[] {
  const spread = Array.from({length: OCCURRENCES_MAX - 2}, (_, at) => (at * all.length) / (OCCURRENCES_MAX - 2))
  const positions = new Set([Math.min(2, all.length - 1), all.length - 1, ...spread.map(Math.floor)])
  return [...positions].map(at => all[at])
}
