// The plan of a finding's lab: the states of a new trace that are most like the one that failed, and then those in
// which a wrong fix would show.

import type {CrashSelector, ExpectedFinding} from '../../../base/contracts/crash-search.ts'
import type {FileSystemModel} from '../../../base/contracts/power-loss.ts'
import {isTear, nameOfSite, TEARS, type Variant} from '../../../disk/power-loss/states/power-loss.ts'
import {filesOf, isRead, matchesSite, siteName, siteOf} from '../../../disk/tracer/sites.ts'
import {firstCrashOf, killAfter, type NodeStep, type Timeline} from '../trace/timeline.ts'
import {lastMoment, powerLossAt} from './crashes.ts'
import {canMeetError, errorsAt, killsAt, lastingErrorAt} from './injections.ts'
import type {Planner} from './search-plan.ts'
import {type Action, coversSite, type PlanOptions, type Task, type TaskGroup} from './task.ts'

/** How many tasks repeat the crash of the finding. A new run may miss an occurrence, so fewer replays are required. */
const SAME_CRASH = {tasks: 8, requiredReplays: 2}
const NEAREST_TASKS = 2
/** Harm that shows in one start of ten has a chance of 4% to pass so many. */
export const PASSES_IF_INTERMITTENT = 30
const OCCURRENCES_MAX = 64

/** The operations of a timeline at the selected site. */
export function occurrencesOf(timeline: Timeline, selector: CrashSelector): NodeStep[] {
  return allOf(timeline, selector).filter(({step}) => matchesSite(selector, siteOf(step.operation)))
}

/** Says whether a regression test lacks the operation at which its finding had its only crash. */
export function lacksOperationOf(timeline: Timeline, selector: CrashSelector): boolean {
  const {finding} = selector
  return finding !== undefined && !finding.after && occurrencesOf(timeline, selector).length === 0
}

/** Reads count only for a finding at a read or an open. */
function allOf(timeline: Timeline, {call = ''}: CrashSelector): NodeStep[] {
  const hasReads = isRead({kind: call})
  return [...timeline.disks].flatMap(([node, {reads}]) =>
    [...timeline.ownSteps(node), ...(hasReads ? reads : [])].map(step => ({node, step})),
  )
}

export interface RegressionOptions extends PlanOptions {
  /** The required tasks of the whole search that it keeps. */
  keeps: Planner['withSelector']['regressionKeeps'] | 'none'
  hasOptional: boolean
  /** It is false for the trace of a script that only the wider search needs. */
  hasFirstStep: boolean
}

/** `planned`: the groups of a search without a selector. */
export function regressionGroups(
  timeline: Timeline,
  planned: readonly TaskGroup[],
  selector: CrashSelector,
  options: RegressionOptions,
): TaskGroup[] {
  const {file, finding} = selector
  const {after, original} = finding ?? {}
  const isSecond = firstCrashOf({timeline}) !== undefined
  // Work that the first run has left undone happens at the restart after its clean stop.
  const canHaveIt = isSecond === (after?.fault !== undefined)
  const onFile = sitesOnFile(timeline, selector)
  const isNew = (site: string): boolean => !timeline.origin && original?.sites.includes(site) === false
  const isWanted = ({site, isEssential}: TaskGroup): boolean =>
    options.keeps === 'all' ||
    isEssential ||
    ((canHaveIt || !isSecond) && onFile.has(siteName(site))) ||
    isNew(siteName(site))
  const others = planned
    .filter(one => !one.isWarning && options.keeps !== 'none' && isWanted(one))
    .map(one => (options.hasOptional ? one : {...one, optional: undefined}))
  if (!options.hasFirstStep) return others
  const ofOwnCrash = {...options, fileSystem: finding?.fileSystem ?? options.fileSystem}
  const firstCrashes = after?.fault && !timeline.origin ? sameCrash(timeline, after, ofOwnCrash) : []
  const [own, ...similar] = canHaveIt && file !== undefined ? sameCrash(timeline, selector, ofOwnCrash) : []
  const nearest = own || timeline.origin ? [] : nearestCrashes(planned, onFile)
  const firstStep = [...firstCrashes, ...(own ? [asOwnCrash(own, selector)] : []), ...similar, ...nearest]
  return [...firstStep.map(group => ({...group, isOfFirstStep: true})), ...others]
}

function asOwnCrash(group: TaskGroup, {finding}: CrashSelector): TaskGroup {
  const [first, ...others] = group.required
  const passes = finding?.isIntermittent ? PASSES_IF_INTERMITTENT : 1
  return {...group, isOwnCrash: true, required: [{...first, passes}, ...others]}
}

/** A few kills and power losses at each site of the file. They answer for a crash whose operation a fix has removed. */
function nearestCrashes(planned: readonly TaskGroup[], sites: ReadonlySet<string>): TaskGroup[] {
  return planned
    .filter(group => coversSite(group) && !group.isWarning && group.required.length > 0)
    .filter(({site}) => sites.has(siteName(site)))
    .map(group => {
      const tasks = spread(group.required).slice(0, NEAREST_TASKS)
      const required = tasks.map(task => ({...task, key: `nearest|${task.key}`}))
      return {...group, required, optional: undefined, isEssential: true}
    })
}

/** Does a pass in this group say something about the bug? */
export function isEvidenceFor(selector: CrashSelector, {timeline, site}: TaskGroup): boolean {
  const {file, finding} = selector
  const isSecond = firstCrashOf({timeline}) !== undefined
  if (file === undefined) return true
  return (isSecond || finding?.after?.fault === undefined) && sitesOnFile(timeline, selector).has(siteName(site))
}

function sitesOnFile(timeline: Timeline, selector: CrashSelector): Set<string> {
  const {file} = selector
  const concerns = ({step}: NodeStep): boolean => file !== undefined && filesOf(step.operation).includes(file)
  return new Set(allOf(timeline, selector).flatMap(one => (concerns(one) ? one.step.site : [])))
}

function sameCrash(timeline: Timeline, selector: CrashSelector, options: RegressionOptions): TaskGroup[] {
  const {fault = 'kill', finding} = selector
  const selected = occurrencesOf(timeline, selector)
  if (selected.length === 0) return []
  const at = (site: string): NodeStep[] => allOf(timeline, selector).filter(({step}) => nameOfSite(step) === site)
  const group = (name: string, all: NodeStep[], actions: (one: NodeStep) => Action[]): TaskGroup[] => {
    const kind = `the same ${name}`
    const site = siteOf(selected[0].step.operation)
    // Each first crash has a recovery of its own.
    const run = [timeline.script, timeline.origin?.step?.site, timeline.origin?.variant?.loses]
    const tasks = mostSimilar(timeline, all, selector)
      .flatMap(actions)
      .map((action, nth): Task => ({key: [kind, siteName(site), ...run, nth].join('|'), action: () => action}))
    const required = tasks.slice(
      0,
      fault === 'error' || fault === 'all-nodes' ? SAME_CRASH.requiredReplays : SAME_CRASH.tasks,
    )
    const optional = (): Task[] => tasks.slice(required.length, options.hasOptional ? undefined : SAME_CRASH.tasks)
    return tasks.length > 0 ? [{kind, site, fault, timeline, required, optional, isEssential: true}] : []
  }
  const moments = finding?.crashAt ? at(finding.crashAt) : selected
  if (fault === 'error' && finding?.isLasting)
    return group('error', moments, one => (canMeetError(one.step) ? [lastingErrorAt(timeline, one)] : []))
  if (fault === 'error') return group('error', moments, one => errorsAt(timeline, one))
  if (fault === 'all-nodes') return group('kill of each node', moments, one => [killsAt(timeline, one)])
  if (fault === 'kill')
    return group('kill', moments, one => [{kill: killAfter(timeline, one), writes: finding?.writes}])
  const {fileSystem} = options
  const variants = variantsOf(finding, fileSystem)
  const onAllNodes = options.powerLoss === 'all-nodes'
  const lasting = variants.filter(variant => !isTear(variant))
  return [
    ...group('power loss', moments, one =>
      // Only the node of the site is in the middle of a write.
      variants.map(variant => ({...powerLossAt(timeline, one, variant), onAllNodes: onAllNodes && !isTear(variant)})),
    ),
    ...group('loss at the last moment', finding?.lost ? at(finding.lost) : [], one =>
      lasting.map(variant => ({kill: lastMoment(timeline, one, fileSystem), variant, onAllNodes})),
    ),
  ]
}

/** The kind of loss that was found, and the loss of the guilty site alone. */
function variantsOf(finding: ExpectedFinding | undefined, fileSystem: FileSystemModel): Variant[] {
  const {variant = 'everything', lost: site, change} = finding ?? {}
  const single = change ? (['one', 'others'] as const).map(loses => ({loses, ...change, fileSystem})) : []
  const plain = (['everything', 'nothing', 'data', 'zeroed', ...TEARS] as const).map(loses => ({loses, fileSystem}))
  const ofSite = site ? (['write', 'from-site', 'site'] as const).map(loses => ({loses, site, fileSystem})) : []
  return [...single, ...plain, ...ofSite].filter(({loses}) => loses === variant || loses === 'site')
}

/** Those with the same neighbours and phase come first, but each other kind of occurrence follows soon. */
function mostSimilar(timeline: Timeline, all: NodeStep[], {during, finding}: CrashSelector): NodeStep[] {
  const firstRecordMs = timeline.acknowledgements()[0]?.atMs ?? 0
  const groups = new Map<string, {distance: number; members: NodeStep[]}>()
  for (const one of all) {
    const between = neighboursOf(timeline, one)
    const phase = timeline.phaseOf(one.step)
    const isWithoutRecords = finding?.harm === 'loss' && one.step.operation.endedMs < firstRecordMs
    const differences = between.filter((site, side) => site !== finding?.between?.[side]).length
    const distance = 2 * differences + Number(phase !== during) + Number(isWithoutRecords)
    const key = [between, phase, distance, Math.floor(Math.log10(one.step.operation.length + 1))].join('|')
    if (!groups.get(key)?.members.push(one)) groups.set(key, {distance, members: [one]})
  }
  const similar = [...groups.values()]
    .flatMap(({distance, members}) => spread(members).map((one, nth) => ({one, cost: distance + Math.log2(1 + nth)})))
    .sort((a, b) => a.cost - b.cost)
    .slice(0, OCCURRENCES_MAX)
    .map(({one}) => one)
  const same = all[finding?.occurrence ?? -1]
  return same ? [same, ...similar.filter(one => one !== same)] : similar
}

/** The third, the last and the first, as in the search. Then the others, at ever smaller distances. */
function spread<T>(items: readonly T[]): T[] {
  const positions = new Set([Math.min(2, items.length - 1), items.length - 1, 0])
  for (let parts = 2; parts <= OCCURRENCES_MAX; parts *= 2)
    for (let part = 1; part < parts; part += 2) positions.add(Math.floor((items.length * part) / parts))
  return [...positions].map(at => items[at])
}

export function neighboursOf(timeline: Timeline, {node, step}: NodeStep): [string, string] {
  const {steps} = timeline.disk(node)
  const siteAt = (index: number): string => (steps[index] ? nameOfSite(steps[index]) : '')
  const isBetweenSteps = isRead(step.operation) && !step.operation.error
  return [siteAt(step.index - 1), siteAt(isBetweenSteps ? step.index : step.index + 1)]
}
