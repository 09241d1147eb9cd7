// Applies the user's selector and shard to the plan of a subject, and decides which recoveries get second crashes.
import {utf8} from '../../base/bytes.ts'
import {crc32} from '../../base/crc32.ts'
import type {CrashCoverage, CrashSelector} from '../../contracts/crash-search.ts'
import {matchesSite, siteName} from '../trace/sites.ts'
import {firstCrashOf, type Timeline} from '../trace/timeline.ts'
import {CONTEXTS_MAX, type Context, contextsOf} from './contexts.ts'
import {regressionGroups} from './regression.ts'
import type {Cell, Planner, PlanOptions, TaskGroup, TimelinePlan} from './task.ts'

export interface Selection {
  only?: CrashSelector
  shard?: CrashCoverage['shard']
  /** The user's time limit. */
  forMs?: number
}

export interface Planned extends TimelinePlan {
  /** The group of other shards. */
  ofOthers: TaskGroup[]
  contexts: Context[][]
}

export class Plan {
  readonly #planner: Planner
  readonly #options: PlanOptions & Selection
  readonly #plans = new WeakMap<Timeline, Planned>()
  /** For each site, the contexts of the recoveries that have optional work. */
  readonly #seen = new Map<string, Set<string>>()

  constructor(planner: Planner, options: PlanOptions & Selection) {
    this.#planner = planner
    this.#options = options
  }

  of(timeline: Timeline): Planned {
    const planned = this.#plans.get(timeline) ?? this.#make(timeline)
    this.#plans.set(timeline, planned)
    return planned
  }

  /** Would second crashes in this recovery be unlike those that are planned? */
  hasNewContexts(recovery: Timeline): boolean {
    const {group, contexts} = this.of(recovery)
    return (
      group.some(one => one.optional) &&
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
    const {only, shard, fileSystem, forMs} = this.#options
    const isSecond = firstCrashOf({timeline}) !== undefined
    // Suspicious operations come first, and then the rare ones, which are the less tested.
    const isUsual = (all: Context[]): number => Number(!all.some(one => one.suspicion))
    const contexts = [...contextsOf(timeline, fileSystem).values()]
      .map(all => (isSecond || only?.finding ? all : inPhase(all, only?.during)))
      .sort((a, b) => isUsual(a) - isUsual(b) || occurrencesIn(a) - occurrencesIn(b))
    const {group: all, extent} = this.#planner.plan(timeline, contexts, this.#options)
    let group = all
    if (only?.finding) {
      const scope = {isWhole: this.#planner.isCheap, hasOptional: forMs !== undefined}
      group = regressionGroups(timeline, all, only, {...this.#options, ...scope})
    }
    // A selector names the first crash. Any second crash may follow it.
    else if (only) group = isSecond ? all.map(one => ({...one, required: []})) : selected(all, only)
    // Only the shard of a crash sees its recovery.
    const isOwn = ({site}: TaskGroup): boolean =>
      !shard || isSecond || crc32(utf8(siteName(site))) % shard.count === shard.index - 1
    return {group: group.filter(isOwn), ofOthers: group.filter(one => !isOwn(one)), extent, contexts}
  }
}

function siteOfContexts([{occurrences}]: readonly Context[]): string {
  return occurrences[0].step.site
}

function occurrencesIn(contexts: readonly Context[]): number {
  return contexts.reduce((sum, {occurrences}) => sum + occurrences.length, 0)
}

function inPhase(contexts: Context[], phase: string | undefined): Context[] {
  const own = contexts.filter(one => one.phase === phase)
  return own.length > 0 ? own : contexts
}

/** A fault that the selector names is required, even if it is optional otherwise. */
function selected(all: readonly TaskGroup[], selector: CrashSelector): TaskGroup[] {
  const selects = ({site, fault}: Cell): boolean => matchesSite(selector, site) && (selector.fault ?? fault) === fault
  const own = all.filter(selects)
  const sites = new Set(own.flatMap(({site, required}) => (required.length > 0 ? siteName(site) : [])))
  return own.map(group => {
    if (!selector.fault || group.isWarning || sites.has(siteName(group.site))) return group
    const [first] = group.optional?.() ?? []
    if (first) sites.add(siteName(group.site))
    return first ? {...group, required: [first]} : group
  })
}
