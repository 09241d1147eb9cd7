// Makes the plan of each trace once, divides it among the shards, and remembers which recoveries have been planned.
import {utf8} from '../../../base/bytes.ts'
import {crc32} from '../../../base/crc32.ts'
import {siteName} from '../../../disk/tracer/sites.ts'
import {firstCrashOf, type Timeline} from '../trace/timeline.ts'
import {CONTEXTS_MAX, contextsOf, type SiteContext} from './contexts.ts'
import type {WorkPolicy} from './search-plan.ts'
import type {TaskGroup, TimelinePlan} from './task.ts'
import type {PlanRequest} from './whole-search.ts'

export interface Planned extends TimelinePlan {
  /** The groups that belong to other shards. */
  ofOthers: TaskGroup[]
  contexts: SiteContext[][]
}

export class TimelinePlans {
  readonly #work: WorkPolicy
  readonly #request: PlanRequest
  readonly #plans = new WeakMap<Timeline, Planned>()
  /** For each site, the contexts of the recoveries that have optional work. */
  readonly #seen = new Map<string, Set<string>>()

  constructor(work: WorkPolicy, request: PlanRequest) {
    this.#work = work
    this.#request = request
  }

  of(timeline: Timeline): Planned {
    const planned = this.#plans.get(timeline) ?? this.#make(timeline)
    this.#plans.set(timeline, planned)
    return planned
  }

  /** Says whether second crashes in this recovery would differ from the second crashes that are already planned. */
  hasNewContexts(recovery: Timeline): boolean {
    const {groups, contexts} = this.of(recovery)
    return (
      groups.some(one => one.optional) &&
      contexts.some(all => {
        const seen = this.#seen.get(siteOfContexts(all)) ?? new Set()
        return seen.size < CONTEXTS_MAX && all.some(({key}) => !seen.has(key))
      })
    )
  }

  markSeen(recovery: Timeline): void {
    for (const all of this.of(recovery).contexts) {
      const site = siteOfContexts(all)
      this.#seen.set(site, new Set([...(this.#seen.get(site) ?? []), ...all.map(({key}) => key)]))
    }
  }

  #make(timeline: Timeline): Planned {
    const {shard, fileSystem} = this.#request
    // Suspicious operations come first, and then rare operations, which the program's own tests cover less.
    const isUsual = (all: SiteContext[]): number => Number(!all.some(one => one.suspicion))
    const contexts = [...contextsOf(timeline, fileSystem).values()]
      .map(ofSite => this.#work.contextsToTry(timeline, ofSite))
      .sort((a, b) => isUsual(a) - isUsual(b) || occurrencesIn(a) - occurrencesIn(b))
    const {groups, extent} = this.#work.tasksOf(timeline, contexts)
    // Only the shard of a crash sees its recovery, so that shard has all of its second crashes.
    if (!shard || firstCrashOf({timeline})) return {groups, ofOthers: [], extent, contexts}
    const isOwn = ({site}: TaskGroup): boolean => crc32(utf8(siteName(site))) % shard.count === shard.index - 1
    return {groups: groups.filter(isOwn), ofOthers: groups.filter(one => !isOwn(one)), extent, contexts}
  }
}

function siteOfContexts([{occurrences}]: readonly SiteContext[]): string {
  return occurrences[0].step.site
}

function occurrencesIn(contexts: readonly SiteContext[]): number {
  return contexts.reduce((sum, {occurrences}) => sum + occurrences.length, 0)
}
