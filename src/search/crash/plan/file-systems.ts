// By default, a state counts if ext4 or XFS allows it. The planners follow one file system, so a search is planned for
// ext4, and then gets the states that only XFS allows. Most traces have none.
import type {CrashSelector} from '../../../base/contracts/crash-search.ts'
import {DEFAULT_FILE_SYSTEM, type FileSystemModel} from '../../../base/contracts/power-loss.ts'
import {persistedAt} from '../../../disk/power-loss/states/loss.ts'
import {isChange, isWrite, type Step} from '../../../disk/power-loss/states/step.ts'
import {siteOf} from '../../../disk/tracer/sites.ts'
import {pairOf} from '../trace/call-paths.ts'
import {fileSystemsAllowing, followsLossOnXfs} from '../trace/state-losses.ts'
import {killAt, type NodeStep, type Timeline} from '../trace/timeline.ts'
import {everythingLost, lastMoment, singleChange} from './crashes.ts'
import {allRequired, everyState} from './every-state.ts'
import type {Planner} from './search-plan.ts'
import {type Crash, type PlanOptions, stateOf, type Task, type TaskGroup, type TimelinePlan} from './task.ts'

export type FileSystemOptions = Pick<PlanOptions, 'fileSystem' | 'addsXfs'>

/**
 * If a trace has more than this many states that only XFS allows, one state of each kind is required instead of all.
 */
const STATES_MAX = 3_000
/** This many operations of each kind are searched for a state that only XFS allows. */
const OCCURRENCES_MAX = 8

/** `wanted`: the value of `--file-system`. A regression test also needs the file system of its own crash. */
export function fileSystemOptions(wanted: FileSystemModel | undefined, selector?: CrashSelector): FileSystemOptions {
  const own = selector?.finding?.fileSystem
  const fileSystem = own === 'posix' ? own : (wanted ?? DEFAULT_FILE_SYSTEM)
  return {fileSystem, addsXfs: fileSystem === 'ext4' && (wanted === undefined || own === 'xfs')}
}

/** A state counts if one of these file systems allows it. */
export function countedFileSystems({fileSystem, addsXfs}: FileSystemOptions): FileSystemModel[] {
  return addsXfs ? [fileSystem, 'xfs'] : [fileSystem]
}

/** Says whether XFS allows this crash state and any earlier crash that has led to the state, while ext4 does not. */
export function isOnlyOnXfs(crash: Crash): boolean {
  const allowing = fileSystemsAllowing(stateOf(crash, () => false))
  return allowing.includes('xfs') && !allowing.includes('ext4')
}

export function addingXfs(planner: Planner): Planner {
  return {
    ...planner,
    plan(timeline, contexts, options) {
      if (!options.addsXfs || !options.powerLoss) return planner.plan(timeline, contexts, options)
      const onXfs = {...options, fileSystem: 'xfs'} as const
      if (followsLossOnXfs(timeline)) return sharingKeys(planner.plan(timeline, contexts, onXfs), timeline)
      const {groups, extent} = planner.plan(timeline, contexts, options)
      const later = laterOnXfs(timeline)
      if (later.length === 0 || !fileSystemsAllowing(timeline.origin).includes('xfs')) return {groups, extent}
      const all = extent === 'every state' ? allRequired(everyStateOnlyOnXfs(timeline, onXfs), STATES_MAX) : undefined
      if (all) return {groups: [...groups, ...all.filter(({required}) => required.length > 0)], extent}
      // Which thread makes an update in a server varies, and with it the call path.
      const added = eachKindOnlyOnXfs(timeline, later, onXfs, {byCallPath: !planner.checks.samples})
      return {groups: [...groups, ...added], extent: extent && 'each kind of state'}
    },
  }
}

/**
 * A second crash that leaves the same disk on ext4 and on XFS is tried only once, whichever file system the first crash
 * had.
 */
function sharingKeys({groups, extent}: TimelinePlan, recovery: Timeline): TimelinePlan {
  const differs = (step: Step): boolean => isFlushed(step) || persistedAt(step, 'ext4') !== persistedAt(step, 'xfs')
  const isAlike = ![...recovery.disks.keys()].some(node => losableIn(recovery, node).some(differs))
  const shared = (group: TaskGroup): TaskGroup => {
    if (group.kind !== 'kill' && !(isAlike && group.kind === 'everything lost')) return group
    return {...group, required: group.required.map(task => ({...task, key: task.key.replace('|xfs|', '|ext4|')}))}
  }
  return {groups: groups.map(shared), extent}
}

/** The operations of the trace, and the operations of an earlier run that were still unsynced when the trace began. */
function losableIn(timeline: Timeline, node: NodeStep['node']): Step[] {
  const [disk, own] = [timeline.disk(node), timeline.ownSteps(node)]
  return own.length === 0 ? [] : [...disk.unsyncedAt(own[0].index), ...own]
}

/** ext4 gives the file the length of this write before its data is durable. XFS does not. */
function isFlushed(step: Step): boolean {
  return isWrite(step) && step.flushedAt < step.durableAt
}

/** A change that ext4 has made durable by the step `from`, while XFS can still lose it. */
interface LaterChange extends NodeStep {
  from: Step
}

function laterOnXfs(timeline: Timeline): LaterChange[] {
  return [...timeline.disks].flatMap(([node, {steps}]) =>
    losableIn(timeline, node).flatMap(step => {
      const onExt4 = isFlushed(step) ? step.flushedAt : persistedAt(step, 'ext4')
      const from = isChange(step) && onExt4 < persistedAt(step, 'xfs') && steps.at(onExt4)
      return from ? {node, step, from} : []
    }),
  )
}

function everyStateOnlyOnXfs(timeline: Timeline, options: PlanOptions): TaskGroup[] {
  return everyState(timeline, options)
    .filter(({fault}) => fault === 'power-loss')
    .map(group => ({
      ...group,
      *optional() {
        for (const task of group.optional?.() ?? []) if (isOnlyOnXfs(task.action() as Crash)) yield task
      },
    }))
}

/**
 * One group for each kind of change. A run with an error leaves out the kinds that the run without the error has too.
 */
function eachKindOnlyOnXfs(
  timeline: Timeline,
  later: readonly LaterChange[],
  options: PlanOptions,
  {byCallPath}: {byCallPath: boolean},
): TaskGroup[] {
  const kindsOf = (trace: Timeline, changes: readonly LaterChange[]): Map<string, LaterChange[]> => {
    const kinds = new Map<string, LaterChange[]>()
    for (const change of changes) {
      const {step, from} = change
      const sequel = sequelOf(trace, change)
      const kind = [step.site, from.site, sequel, byCallPath && !trace.origin && pairOf(step)].join('|')
      if (sequel && !kinds.get(kind)?.push(change)) kinds.set(kind, [change])
    }
    return kinds
  }
  const source = timeline.injected?.source
  const usual = source && kindsOf(source, laterOnXfs(source))
  return [...kindsOf(timeline, later)].flatMap(([kind, changes]): TaskGroup[] => {
    if (usual?.has(kind)) return []
    const tasks = firstTasksOf(timeline, changes, options).map(
      ([name, {step}, crash]): Task => ({
        key: ['only on XFS', timeline.origin !== undefined, kind, name].join('|'),
        step,
        action: () => crash,
      }),
    )
    const need = options.hasUnsyncedMetadata ? {required: [], optional: () => tasks} : {required: tasks}
    const site = siteOf(changes[0].step.operation)
    return tasks.length > 0 ? [{kind: 'only on XFS', site, fault: 'power-loss', timeline, ...need}] : []
  })
}

/**
 * Says what the program does while only XFS can lose the change. Returns undefined if the program only syncs, because
 * ext4 could then have left the same disk and responses a moment earlier.
 */
function sequelOf(timeline: Timeline, {node, step, from}: LaterChange): 'response' | 'change' | undefined {
  const {steps} = timeline.disk(node)
  const until = Math.min(persistedAt(step, 'xfs'), steps.length)
  const untilMs = steps.at(until)?.operation.endedMs ?? timeline.endedAtMs
  if (timeline.responsesBy(untilMs) > timeline.responsesBy(from.operation.endedMs)) return 'response'
  // A node may also have responded to its peers.
  if (isWrite(step) || timeline.disks.size > 1 || until === steps.length) return 'change'
  for (let index = from.index + 1; index < until; index++) if (isChange(steps[index])) return 'change'
  return undefined
}

/**
 * Returns the crashes of the first change that has a crash which only XFS allows. The third change is tried first,
 * because some writes have been acknowledged by then.
 */
function firstTasksOf(
  timeline: Timeline,
  changes: readonly LaterChange[],
  options: PlanOptions,
): Array<[name: string, change: LaterChange, crash: Crash]> {
  const last = changes.length - 1
  const spread = Array.from({length: OCCURRENCES_MAX - 2}, (_, at) => Math.floor((at * last) / (OCCURRENCES_MAX - 2)))
  for (const at of new Set([Math.min(2, last), last, ...spread])) {
    const crashes = crashesLosing(timeline, changes[at], options).filter(([, crash]) => isOnlyOnXfs(crash))
    if (crashes.length > 0) return crashes.map(([name, crash]) => [name, changes[at], crash])
  }
  return []
}

/**
 * Loses the change at two moments: as late as possible, when the most writes depend on the change, and after the first
 * response, because later work may repair the loss.
 */
function crashesLosing(timeline: Timeline, change: LaterChange, options: PlanOptions): Array<[string, Crash]> {
  const {node, step, from} = change
  const late = lastMoment(timeline, change, 'xfs')
  const response = timeline.acknowledgements().find(({atMs}) => atMs > from.operation.endedMs)
  const soon = response && response.atMs < late.atMs ? killAt(timeline, node, response.atMs) : undefined
  const isSameDisk = soon?.cuts.get(node) === late.cuts.get(node)
  // Without its length, a file ends before this write.
  const alone = isWrite(step) ? ({step, part: {unit: 'length', index: 0}} as const) : {step}
  const crashes: Array<[string, Crash]> = [['everything', everythingLost(late, options)]]
  if (soon && !isSameDisk) crashes.push(['everything soon', everythingLost(soon, options)])
  if (options.powerLoss === 'all-nodes') crashes.push(['alone', singleChange(late, 'one', alone, options)])
  return crashes
}
