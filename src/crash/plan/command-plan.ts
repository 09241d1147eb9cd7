// The plan of a command, whose checks take milliseconds.

import {siteOf} from '../trace/sites.ts'
import {killAt, MAIN_SCRIPT, type Timeline} from '../trace/timeline.ts'
import type {Context} from './contexts.ts'
import {everythingLost} from './crashes.ts'
import {asWarnings, type Distinction, eachKind} from './each-kind.ts'
import {eachPair} from './each-pair.ts'
import {allRequired, everyState} from './every-state.ts'
import {errorGroups, errorsAt} from './injections.ts'
import {markLikelyFailures} from './likely-failures.ts'
import type {Planner} from './search-plan.ts'
import {coversSite, type PlanOptions, type Task, type TaskGroup, type TimelinePlan} from './task.ts'

/** A trace with more states is long. */
const STATES_MAX = 3_000

const byContext: Distinction = ({key}) => [key]
const byUnsynced: Distinction = ({unsyncedSites, atStake}) => [atStake, ...unsyncedSites.toSorted()]
const byPlace: Distinction = ({place, isLarge, atStake}) => [atStake, place, isLarge]

export const COMMAND_PLAN: Planner = {
  priorityOf: () => 'required',
  optional: 'none',
  checks: {samples: false, sensitivityStatesMax: 40, hasDigests: true},
  workers: {perCpu: 1.5, tracesInLimitMin: 0, waitsForFirstCheck: true, sharedScripts: 'all'},
  withSelector: {regressionKeeps: 'all'},
  advice:
    'let --run print a line after each change that must be durable, and let --check read those lines from its standard input and fail unless it finds each change; make sure that the run turns on the log or the syncs of the library',
  plan(timeline, sites, options) {
    if (timeline.origin) return ofRecovery(timeline, sites, options)
    const {groups, extent} = ofRun(timeline, sites, options)
    return {groups: markLikelyFailures(timeline, groups), extent}
  },
}

export const ADAPTER_PLAN: Planner = {
  ...COMMAND_PLAN,
  advice: 'let the adapter keep the store in the directory that open names, and read from the store itself',
  plan(timeline, sites, options) {
    if (timeline.origin || timeline.script === MAIN_SCRIPT) return COMMAND_PLAN.plan(timeline, sites, options)
    // A long script repeats the main one, except at its rolls, flushes and merges.
    const {groups, extent} = ofRecovery(timeline, sites, options)
    const pairs = eachPair(timeline, sites, options, 'required')
    return {groups: [...atAcknowledgements(timeline, options), ...pairs, ...groups], extent}
  },
}

function ofRun(timeline: Timeline, sites: readonly Context[][], options: PlanOptions): TimelinePlan {
  const all = everyState(timeline, options)
  const warnings = asWarnings(posix => everyState(timeline, posix), options)
  const small = allRequired(all, STATES_MAX)
  if (small) return {groups: [...small, ...everyError(timeline), ...warnings], extent: 'every state'}
  const ofWholeDisks = allRequired(all.filter(coversSite), STATES_MAX)
  const whole = ofWholeDisks ? undefined : byContext
  const kinds = {kill: whole, 'everything lost': whole, 'one change lost': byContext, 'one change kept': byContext}
  const groups = [
    ...(ofWholeDisks ?? [...atAcknowledgements(timeline, options), ...eachPair(timeline, sites, options, 'required')]),
    ...eachKind(timeline, sites, options, {...kinds, isThorough: true}).map(one => ({...one, optional: undefined})),
    ...sites.flatMap(contexts => errorGroups(timeline, contexts, ({neighbours}) => neighbours.slice(0, 2))),
    ...all.filter(one => !ofWholeDisks || !coversSite(one)),
    ...warnings,
  ]
  return {groups, extent: 'each kind of state'}
}

/** Most recoveries repeat each other, so they count as one long trace. */
function ofRecovery(timeline: Timeline, sites: readonly Context[][], options: PlanOptions): TimelinePlan {
  const kinds = {
    kill: byUnsynced,
    'everything lost': byUnsynced,
    'one change lost': byPlace,
    'one change kept': byPlace,
  }
  const groups = [
    ...eachKind(timeline, sites, options, {...kinds, isThorough: true}),
    ...sites.flatMap(contexts => errorGroups(timeline, contexts, ({atStake}) => [atStake])),
    ...asWarnings(posix => eachKind(timeline, sites, posix, {}), options),
  ]
  return {groups, extent: 'each kind of state'}
}

function everyError(timeline: Timeline): TaskGroup[] {
  const bySite = new Map<string, TaskGroup & {required: Task[]}>()
  for (const node of timeline.disks.keys())
    for (const step of timeline.ownSteps(node))
      for (const injection of errorsAt(timeline, {node, step})) {
        const site = siteOf(step.operation)
        const group = bySite.get(step.site) ?? {kind: 'error', site, fault: 'error', timeline, required: []}
        bySite.set(step.site, group)
        group.required.push({key: ['error', step.site, group.required.length].join('|'), step, action: () => injection})
      }
  return [...bySite.values()]
}

/** Any of them may be early. Those between the same two sites are of one kind, and its first and last are tried. */
function atAcknowledgements(timeline: Timeline, options: PlanOptions): TaskGroup[] {
  const [[node, disk]] = timeline.disks
  const kinds = new Map<string, [first: number, last: number]>()
  for (const {atMs} of timeline.acknowledgements()) {
    const cut = disk.cutAt(atMs)
    const kind = [disk.steps[cut - 1]?.site, disk.steps[cut]?.site].join('|')
    kinds.set(kind, [kinds.get(kind)?.[0] ?? atMs, atMs])
  }
  return [...kinds].flatMap(([between, moments]) =>
    (['kill', 'power-loss'] as const).map(fault => ({
      kind: 'acknowledgement',
      site: siteOf(disk.steps[Math.max(0, disk.cutAt(moments[0]) - 1)].operation),
      fault,
      timeline,
      required: moments.map((atMs, nth) => {
        const kill = killAt(timeline, node, atMs)
        const key = ['acknowledgement', fault, between, nth].join('|')
        return {key, action: () => (fault === 'kill' ? {kill} : everythingLost(kill, options))}
      }),
    })),
  )
}
