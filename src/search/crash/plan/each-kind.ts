// The states of a long trace: those of the bound around one operation of each kind.
import type {FileSystemModel} from '../../../base/contracts/power-loss.ts'
import {type Change, partCounts} from '../../../disk/power-loss/states/changes.ts'
import {persistedAt} from '../../../disk/power-loss/states/loss.ts'
import {isChange, isWrite, type Step} from '../../../disk/power-loss/states/step.ts'
import {siteOf} from '../../../disk/tracer/sites.ts'
import {killAfter, killDuring, type Occurrence, type Timeline} from '../trace/timeline.ts'
import type {Context} from './contexts.ts'
import {everythingLost, lastMoment, momentAfter, singleChange} from './crashes.ts'
import {STATE_KINDS, type StateKind} from './every-state.ts'
import type {Action, PlanOptions, Task, TaskGroup} from './task.ts'

/** Which operations of a site count as different. One context with each result is required. Undefined: none is. */
export type Distinction = ((context: Context) => unknown[]) | undefined

export interface Distinctions extends Record<StateKind, Distinction> {
  /** Required changes are also the first and last part of a write, and are lost right after it too. */
  isThorough: boolean
}

/** What is tried at one operation, each under a name that it has in every trace. */
export type Actions = (at: Occurrence, isThorough: boolean) => Array<[name: string, action: () => Action]>

export function eachKind(
  timeline: Timeline,
  sites: readonly Context[][],
  options: PlanOptions,
  distinctions: Partial<Distinctions>,
): TaskGroup[] {
  return (options.powerLoss ? STATE_KINDS : STATE_KINDS.slice(0, 1)).flatMap(kind =>
    sites.flatMap(contexts =>
      groupAt(timeline, contexts, {
        kind,
        fault: kind === 'kill' ? kind : 'power-loss',
        model: options.fileSystem,
        actions: statesAround(timeline, kind, options),
        distinction: distinctions[kind],
        isThorough: distinctions.isThorough,
      }),
    ),
  )
}

interface GroupOptions extends Pick<TaskGroup, 'kind' | 'fault' | 'needsCluster'> {
  actions: Actions
  distinction?: Distinction
  isThorough?: boolean
  model?: FileSystemModel
  /** The operations of a context that are tried, in order. Default: its sample. */
  occurrencesOf?(context: Context): Occurrence[]
}

/** A group for the site of these contexts, if it has a task there. */
export function groupAt(timeline: Timeline, contexts: readonly Context[], options: GroupOptions): TaskGroup[] {
  const {actions, distinction, isThorough = false, model, occurrencesOf = one => one.occurrences, ...group} = options
  const own = contexts.filter(one => actions(occurrencesOf(one)[0], false).length > 0)
  if (own.length === 0) return []
  const {step} = own[0].occurrences[0]
  const tasksAt = (context: Context, at: Occurrence, id: unknown[], inFull: boolean): Task[] =>
    actions(at, inFull).map(([name, action]) => ({
      key: [group.kind, model, step.site, timeline.origin !== undefined, name, ...id].join('|'),
      action,
      suspicion: context.suspicion,
      step: at.step,
    }))
  const required = new Map<string, Task>()
  for (const context of distinction ? own : [])
    for (const task of tasksAt(context, occurrencesOf(context)[0], distinction?.(context) ?? [], isThorough))
      if (!required.has(task.key)) required.set(task.key, task)
  function* optional(): Generator<Task> {
    const most = timeline.origin ? 1 : Math.max(...own.map(one => occurrencesOf(one).length))
    for (let nth = 0; nth < most; nth++)
      for (const context of own) {
        const at = occurrencesOf(context).at(nth)
        // All scripts begin alike.
        if (at) yield* tasksAt(context, at, [nth, context.key, context.hasRecords && timeline.script], true)
      }
  }
  return [{...group, site: siteOf(step.operation), timeline, required: [...required.values()], optional}]
}

/** A change is lost when the most depends on it, and kept when the least before it is durable. */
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

/** The whole operation, and the middle part of each unit. */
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
