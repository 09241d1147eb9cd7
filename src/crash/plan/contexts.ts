// Picks the operations of a timeline that are worth a crash: a few for each site and context.
import {createHash} from 'node:crypto'
import type {NodeId} from '../../base/ids.ts'
import type {FileSystemModel} from '../../contracts/power-loss.ts'
import {type Culprit, suspicionOf} from '../diagnosis/causes.ts'
import type {Step} from '../model/disk-history.ts'
import {nameOfSite, persistedAt} from '../model/power-loss.ts'
import {PAGE_BYTES} from '../model/sparse-file.ts'
import type {Occurrence, Timeline} from '../trace/timeline.ts'

/** The occurrences of a site with the same phase, neighbouring operations and unsynced changes. */
export interface Context {
  /** The same for equal contexts of different runs. */
  key: string
  phase: string
  /** The site just before it, and the two after it. They tell apart the writes that make up one record. */
  neighbours: string[]
  /** The most recent sites with changes that a power loss can still remove, the latest first. */
  unsyncedSites: string[]
  /** Some write was acknowledged before it, so a crash can do more harm. */
  hasRecords: boolean
  suspicion?: Culprit
  /** A sample from the whole run, in the order in which they are tried. */
  occurrences: Occurrence[]
}

/** The number of different sites on each side that belong to a context. */
const NEIGHBOURS = 3
const NEIGHBOURHOOD = 12
const UNSYNCED_SITES_MAX = 6
const OCCURRENCES_MAX = 8
export const CONTEXTS_MAX = 32
/** Concurrent threads give nearly every operation other neighbours, so only so many are kept in each phase. */
const CANDIDATES_MAX = 128

/** The contexts of each site, the most promising first. It takes time in proportion to the length of the trace. */
export function contextsOf(timeline: Timeline, fileSystem: FileSystemModel): Map<string, Context[]> {
  const sites = new Map<string, Map<string, Context>>()
  const counts = new Map<string, number>()
  for (const node of timeline.disks.keys())
    for (const context of eachContext(timeline, node, fileSystem)) {
      const [occurrence] = context.occurrences
      const site = nameOfSite(occurrence.step)
      const contexts = sites.get(site) ?? new Map<string, Context>()
      sites.set(site, contexts)
      const [known, group] = [contexts.get(context.key), `${site} ${context.phase} ${context.suspicion?.cause}`]
      if (known) known.occurrences.push(occurrence)
      else if (increment(counts, group) < CANDIDATES_MAX) contexts.set(context.key, context)
    }
  return new Map([...sites].map(([site, contexts]) => [site, ordered([...contexts.values()]).map(sampled)]))
}

/** Returns the count before. */
function increment(counts: Map<string, number>, key: string, by = 1): number {
  const before = counts.get(key) ?? 0
  counts.set(key, before + by)
  return before
}

function* eachContext(timeline: Timeline, node: NodeId, fileSystem: FileSystemModel): Generator<Context> {
  const disk = timeline.disk(node)
  const own = timeline.ownSteps(node)
  if (own.length === 0) return
  const names = own.map(nameOfSite)
  const firstRecordMs = timeline.acknowledgements()[0]?.atMs ?? Infinity
  const unsynced = new UnsyncedSites(fileSystem)
  for (const step of disk.unsyncedAt(own[0].index))
    if (persistedAt(step, fileSystem) >= own[0].index) unsynced.advance(step, nameOfSite(step))
  const distinct = (list: string[]): string[] => [...new Set(list)].slice(0, NEIGHBOURS)
  for (const [at, step] of own.entries()) {
    const unsyncedSites = unsynced.advance(step, names[at])
    const before = distinct(names.slice(Math.max(0, at - NEIGHBOURHOOD), at).reverse())
    const after = names.slice(at + 1, at + 1 + NEIGHBOURS)
    const {kind, length, endedMs} = step.operation
    const [phase, suspicion, hasRecords] = [timeline.phaseOf(step), suspicionOf(disk, step), firstRecordMs <= endedMs]
    const isLarge = kind === 'write' && length > PAGE_BYTES
    const key = [names[at], phase, hasRecords, isLarge, suspicion?.cause, before, after, unsyncedSites.toSorted()]
    const neighbours = [-1, 1, 2].map(offset => `${offset} ${names[at + offset]}`)
    yield {key: key.join('|'), phase, neighbours, unsyncedSites, hasRecords, suspicion, occurrences: [{node, step}]}
  }
}

/** Follows a trace, and knows the sites that have changes which are not yet persisted. */
class UnsyncedSites {
  readonly #fileSystem: FileSystemModel
  readonly #counts = new Map<string, number>()
  readonly #persistedBy = new Map<number, string[]>()
  readonly #latestFirst: string[] = []

  constructor(fileSystem: FileSystemModel) {
    this.#fileSystem = fileSystem
  }

  /** Returns the most recent ones just after this step. */
  advance(step: Step, site: string): string[] {
    for (const other of this.#persistedBy.get(step.index) ?? [])
      if (increment(this.#counts, other, -1) === 1) this.#remove(other)
    this.#persistedBy.delete(step.index)
    const until = persistedAt(step, this.#fileSystem)
    if (until > step.index) {
      if (increment(this.#counts, site) > 0) this.#remove(site)
      this.#latestFirst.unshift(site)
      if (!this.#persistedBy.get(until)?.push(site)) this.#persistedBy.set(until, [site])
    }
    return this.#latestFirst.slice(0, UNSYNCED_SITES_MAX)
  }

  #remove(site: string): void {
    this.#latestFirst.splice(this.#latestFirst.indexOf(site), 1)
  }
}

/** Each next context is the one that differs most from those before it. Among equals, the earlier disks are smaller. */
function ordered(contexts: Context[]): Context[] {
  const used = new Map<string, number>()
  const left = contexts.map(context => {
    const {phase, neighbours, suspicion, occurrences} = context
    const isLarge = occurrences[0].step.operation.length > PAGE_BYTES
    return {context, features: [phase, ...neighbours, `${suspicion?.cause} ${isLarge}`]}
  })
  const result: Context[] = []
  while (left.length > 0 && result.length < CONTEXTS_MAX) {
    const costs = left.map(({context, features}) =>
      features.reduce((sum, one) => sum + Math.log2(1 + (used.get(one) ?? 0)), context.hasRecords ? 0 : 0.5),
    )
    const [{context, features}] = left.splice(costs.indexOf(Math.min(...costs)), 1)
    for (const feature of features) increment(used, feature)
    result.push(context)
  }
  return result
}

/** The third occurrence comes first: by then some of the writes before it are acknowledged. Then the last one. */
function sampled(context: Context): Context {
  const {occurrences: all} = context
  const spread = Array.from({length: OCCURRENCES_MAX - 2}, (_, at) => (at * all.length) / (OCCURRENCES_MAX - 2))
  const positions = new Set([Math.min(2, all.length - 1), all.length - 1, ...spread.map(Math.floor)])
  const key = createHash('sha1').update(context.key).digest('base64')
  return {...context, key, occurrences: [...positions].map(at => all[at])}
}
