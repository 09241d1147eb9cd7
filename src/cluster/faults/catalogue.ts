// What follows from the definitions in kinds/: the Action type, validation, command lines and the names of `--faults`.

import {type Lacks, unmetNeed} from '../../base/contracts/capabilities.ts'
import {UsageError} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {nearest} from '../../base/nearest.ts'
import {oneLine} from '../../base/one-line.ts'
import type {ActionDefinition, FaultType, Preset} from './definition.ts'
import * as kinds from './kinds/index.ts'

type Entry = (typeof kinds)[keyof typeof kinds]

/** Everything that can be done to a cluster, in one form for the command line, the dashboard, labs and the journal. */
export type Action = Parameters<Extract<Entry, {fields: unknown}>['command']>[0]

/** The names that `--faults` accepts. */
export type FaultName = Extract<Entry, {draw: unknown}>['name']

export type Fault = FaultType<Action | {do: 'wipe' | 'corrupt'}, FaultName>

/** Help texts and the dashboard's menu list the fault types in this order. Others come last. */
const LISTED_ORDER: readonly FaultName[] = [
  'kill',
  'stop',
  'pause',
  'restart',
  'partition',
  'link',
  'clock',
  'disk',
  'crash-point',
  'power-loss',
  'power-loss-many',
  'wipe',
  'corrupt',
]
const rank = ({name}: {name: string}): number => [...LISTED_ORDER, name].indexOf(name)

const ENTRIES: readonly Entry[] = Object.values(kinds).sort((a, b) => (a.name < b.name ? -1 : 1))

export const ACTIONS = ENTRIES.filter(entry => 'fields' in entry) as ReadonlyArray<ActionDefinition<Action>>
export const FAULTS: readonly Fault[] = (ENTRIES.filter(entry => 'draw' in entry) as Fault[]).sort(
  (a, b) => rank(a) - rank(b),
)
export const FAULT_NAMES: readonly FaultName[] = FAULTS.map(fault => fault.name)

/** Undefined for a step that is not an action. */
export function definitionOf(action: {do: string}): ActionDefinition<Action> | undefined {
  return ACTIONS.find(definition => definition.name === action.do)
}

/** Does the action add, remove or replace a node? */
export function changesNodes(action: {do: string}): boolean {
  return FAULTS.some(fault => fault.name === action.do && fault.changesNodes)
}

/** Does a drawn fault need the nodes that it hits? */
export function hasTarget(drawn: {do: string}): boolean {
  const definition = definitionOf(drawn)
  return !definition || 'who' in definition.fields
}

/** The arguments of `chronik` for an action. */
export function actionArguments(action: Action): string {
  return (definitionOf(action)?.command(action) ?? [action.do]).filter(Boolean).join(' ')
}

export function actionToCommand(action: Action): string {
  return `chronik ${actionArguments(action)}`
}

/** The fault type with this name. */
export function faultNamed(name: string): Fault {
  const fault = FAULTS.find(fault => fault.name === name)
  if (fault) return fault
  const like = nearest(name, FAULT_NAMES)
  throw new UsageError(
    `Unknown fault "${oneLine(name)}". Available: default ${FAULT_NAMES.join(' ')}.${like ? ` Did you mean: ${like}` : ''}`,
  )
}

/** The value of a `--faults` flag, in its order and without repetitions. `default` stands for `defaults`. */
export function parseFaults(list: string, defaults: readonly FaultName[]): FaultName[] {
  const words = list.split(',').filter(Boolean)
  if (words.length === 0) throw new UsageError(`--faults: expected one or more of ${FAULT_NAMES.join(',')}`)
  return [...new Set(words.flatMap(word => (word === 'default' ? defaults : faultNamed(word).name)))]
}

/** Why a cluster does not support a fault type; undefined if it does. */
export function whyUnsupported(name: FaultName, lacks: Lacks): string | undefined {
  return unmetNeed(lacks, faultNamed(name).needs)?.reason
}

/** The presets of every fault, each with all that it needs. Their actions select no node yet. */
export function presetsFor(lacks: Lacks, crashPoints: readonly string[] = []): Array<Preset<Action>> {
  const faults = ACTIONS.filter(definition => !definition.isRecovery).sort((a, b) => rank(a) - rank(b))
  return faults.flatMap(({name, needs = [], presets}) => {
    const bare = {do: name} as Action
    const all: Array<Preset<object>> = presets?.({has: need => !unmetNeed(lacks, [need]), crashPoints}) ?? [
      {name: actionArguments(bare), action: bare},
    ]
    return all.map(preset => ({
      ...preset,
      action: {...preset.action, who: {nodes: [] as NodeId[]}} as Action,
      needs: [...needs, ...(preset.needs ?? [])],
    }))
  })
}
