// The states of a long trace. Each kind of crash state is tried at one operation of each kind, and not at every
// operation.
import type {FileSystemModel} from '../../../base/contracts/power-loss.ts'
import {type Change, partCounts} from '../../../disk/power-loss/states/changes.ts'
import {persistedAt} from '../../../disk/power-loss/states/loss.ts'
import {isChange, isWrite, type Step} from '../../../disk/power-loss/states/step.ts'
import {siteOf} from '../../../disk/tracer/sites.ts'
import {killAfter, killDuring, type NodeStep, type Timeline} from '../trace/timeline.ts'
import type {SiteContext} from './contexts.ts'
import {everythingLost, lastMoment, momentAfter, singleChange} from './crashes.ts'
import {STATE_KINDS, type StateKind} from './every-state.ts'
import type {Action, PlanOptions, Task, TaskGroup} from './task.ts'

/**
 * Sorts the contexts of a site into classes. One context of each class is required. For example, `({isLarge}) =>
 * [isLarge]` requires one small and one large write. Without a classifier, no context is required.
 */
export type ContextClassifier = ((context: SiteContext) => unknown[]) | undefined

export interface Classifiers extends Record<StateKind, ContextClassifier> {
  /**
   * The first and the last part of a write are required too, and each change is also lost right after its operation.
   */
  isThorough: boolean
}

/** Returns the crashes or errors to try at one operation. Each has a name that is the same in every trace. */
export type Actions = (at: NodeStep, isThorough: boolean) => Array<[name: string, action: () => Action]>

export function eachKind(
  timeline: Timeline,
  sites: readonly SiteContext[][],
  options: PlanOptions,
  classifiers: Partial<Classifiers>,
): TaskGroup[] {
  return (options.powerLoss ? STATE_KINDS : STATE_KINDS.slice(0, 1)).flatMap(kind =>
    sites.flatMap(contexts =>
      groupAt(timeline, contexts, {
        kind,
        fault: kind === 'kill' ? kind : 'power-loss',
        model: options.fileSystem,
        actions: statesAround(timeline, kind, options),
        classifier: classifiers[kind],
        isThorough: classifiers.isThorough,
      }),
    ),
  )
}

interface GroupOptions extends Pick<TaskGroup, 'kind' | 'fault' | 'needsCluster'> {
  actions: Actions
  classifier?: ContextClassifier
  isThorough?: boolean
  model?: FileSystemModel
  /** Returns the operations of a context that are tried, in order. By default, these are the context's sample. */
  occurrencesOf?(context: SiteContext): NodeStep[]
}

/** Returns one group for the site of these contexts, or no group if there is nothing to try at the site. */
export function groupAt(timeline: Timeline, contexts: readonly SiteContext[], options: GroupOptions): TaskGroup[] {
  const {actions, classifier, isThorough = false, model, occurrencesOf = one => one.occurrences, ...group} = options
  const own = contexts.filter(one => actions(occurrencesOf(one)[0], false).length > 0)
  if (own.length === 0) return []
  const {step} = own[0].occurrences[0]
  const tasksAt = (context: SiteContext, at: NodeStep, id: unknown[], inFull: boolean): Task[] =>
    actions(at, inFull).map(([name, action]) => ({
      key: [group.kind, model, step.site, timeline.origin !== undefined, name, ...id].join('|'),
      action,
      suspicion: context.suspicion,
      step: at.step,
    }))
  const required = new Map<string, Task>()
  for (const context of classifier ? own : [])
    for (const task of tasksAt(context, occurrencesOf(context)[0], classifier?.(context) ?? [], isThorough))
      if (!required.has(task.key)) required.set(task.key, task)
  function* optional(): Generator<Task> {
    const most = timeline.origin ? 1 : Math.max(...own.map(one => occurrencesOf(one).length))
    for (let nth = 0; nth < most; nth++)
      for (const context of own) {
        const at = occurrencesOf(context).at(nth)
        // All scripts begin with the same operations, so a task before the first acknowledgement is shared by all
        // scripts.
        if (at) yield* tasksAt(context, at, [nth, context.key, context.hasRecords && timeline.script], true)
      }
  }
  return [{...group, site: siteOf(step.operation), timeline, required: [...required.values()], optional}]
}

/**
 * A single change is lost as late as possible, when the most writes depend on it. A single change is kept as early as
 * possible, when the fewest earlier changes are durable.
 */
function statesAround(timeline: Timeline, kind: StateKind, options: PlanOptions): Actions {
  const {fileSystem} = options
  return (at, isThorough) => {
    if (kind === 'kill') return [['', () => ({kill: killAfter(timeline, at)})]]
    if (kind === 'everything lost') return [['', () => everythingLost(momentAfter(timeline, at), options)]]
    const {step} = at
    const isDuring = isWrite(step) && step.operation.isSynced
    if (!isDuring && !(isChange(step) && persistedAt(step, fileSystem) > step.index)) return []
    const loses = kind === 'one change lost' ? 'one' : 'others'
    const soon = () => (isDuring ? killDuring(timeline, at) : momentAfter(timeline, at))
    const late = () => lastMoment(timeline, at, fileSystem)
    const moments = loses === 'others' || isDuring ? [soon] : isThorough ? [late, soon] : [late]
    return moments.flatMap((moment, nth) =>
      sampleOfChanges(step, fileSystem, isThorough).map(([name, change]): ReturnType<Actions>[number] => [
        `${nth} ${name}`,
        () => singleChange(moment(), loses, change, options),
      ]),
    )
  }
}

/**
 * Returns the whole operation, and the middle one of its sectors or pages. `hasEnds` adds the first and the last one.
 */
function sampleOfChanges(step: Step, fileSystem: FileSystemModel, hasEnds: boolean): Array<[string, Change]> {
  const parts = partCounts(step, fileSystem).flatMap(([unit, count]) =>
    [...new Set([count >> 1, ...(hasEnds ? [0, count - 1] : [])])].map((index, nth): [string, Change] => [
      `${unit} ${nth}`,
      {step, part: {unit, index}},
    ]),
  )
  return [['whole', {step}], ...parts]
}

/** The states that only POSIX allows, as one kind of optional work. */
export function asWarnings(plan: (options: PlanOptions) => TaskGroup[], options: PlanOptions): TaskGroup[] {
  if (options.fileSystem === 'posix' || options.omitsWarnings) return []
  return plan({...options, fileSystem: 'posix'})
    .filter(({fault}) => fault === 'power-loss')
    .map(group => ({...group, kind: 'warning', isWarning: true, required: []}))
}
