// The features of a test case are what a run may have or lack: types of fault, patterns of rapid faults, workloads,
// kinds of call, and settings. A finding names those that it needs.
import {BUILT_IN_WORKLOAD_NAMES, WORKLOAD_NAMES, type WorkloadName} from '../../base/contracts/workload-names.ts'
import {distinct} from '../../base/lists.ts'
import {FAULTS} from '../../cluster/faults/catalogue.ts'
import type {LoadSpec} from '../../lab/api.ts'
import {type Incident, isFault, type ScheduleStep} from '../../lab/schedule/model.ts'
import {kindOf} from './fault-kinds.ts'
import {normalized, type TestCase} from './test-case.ts'

/** In the order in which a finding names them, which is also that from the narrowest to the widest. */
const KINDS = ['call', 'fault', 'workload', 'setting'] as const
const OPTIONAL_LOAD = ['background', 'transactions', 'keys', 'groups', 'producers'] as const

export type FeatureKind = (typeof KINDS)[number]

/** Its kind and its name, such as `call watch.compact`, `fault kill` or `fault rapid.bridges`. */
export type Feature = `${FeatureKind} ${string}`

export function featuresOf(testCase: TestCase): Feature[] {
  const {cluster, incidents, load = {}} = testCase
  const names: Record<FeatureKind, string[]> = {
    call: Object.keys(load.mix ?? {}),
    fault: distinct(incidents.flat().filter(isFault).flatMap(faultNamesOf)),
    workload: [...workloadsOf(testCase), ...OPTIONAL_LOAD.filter(name => load[name])],
    setting: Object.keys({...cluster.settings, ...cluster.brokerSettings}),
  }
  return KINDS.flatMap(kind => names[kind].map((name): Feature => `${kind} ${name}`))
}

export function kindOfFeature(feature: Feature): FeatureKind {
  return feature.slice(0, feature.indexOf(' ')) as FeatureKind
}

function nameOfFeature(feature: Feature): string {
  return feature.slice(feature.indexOf(' ') + 1)
}

/** `defragment`, `kill`, `rapid bridges`. A workload is left out if one of its calls is named. */
export function featureWords(features: readonly Feature[]): string[] {
  const hasCallsOf = (workload: string): boolean => features.some(one => one.startsWith(`call ${workload}.`))
  return features.flatMap(feature => {
    const [kind, name] = [kindOfFeature(feature), nameOfFeature(feature)]
    if (kind === 'call') return name.slice(name.indexOf('.') + 1)
    if (kind === 'fault') return name.replace('.', ' ')
    return kind === 'workload' && hasCallsOf(name) ? [] : name
  })
}

/**
 * Can a failure of a run with these features have the cause that has those needs? A setting only makes a cause more
 * frequent, and one way to take a node out may stand for another.
 */
export function meetsNeeds(features: readonly Feature[], needs: readonly Feature[]): boolean {
  const present = new Set(features.flatMap(classesOf))
  return needs.every(need => kindOfFeature(need) === 'setting' || classesOf(need).some(one => present.has(one)))
}

function classesOf(feature: Feature): string[] {
  if (kindOfFeature(feature) !== 'fault') return [feature]
  const name = nameOfFeature(feature)
  if (name.startsWith('rapid') || name === 'restart') return [feature, 'outage']
  const effect = FAULTS.find(fault => fault.name === name)?.effect
  return effect === 'exit' || effect === 'unavailable' ? [feature, 'outage'] : [feature]
}

export function withoutFeatures(testCase: TestCase, features: readonly Feature[]): TestCase {
  const {cluster, incidents, load = {}} = testCase
  const keeps = (kind: FeatureKind, name: string): boolean => !features.includes(`${kind} ${name}`)
  const workloads = workloadsOf(testCase).filter(name => keeps('workload', name))
  const keepsCall = (name: string): boolean => keeps('call', name) && workloads.some(one => name.startsWith(`${one}.`))
  const simpler: LoadSpec = {
    ...filtered(load, name => keeps('workload', name)),
    workloads: workloads.length > 0 ? workloads : undefined,
    mix: load.mix && workloads.length > 0 ? filtered(load.mix, keepsCall) : undefined,
  }
  if (!simpler.transactions) delete simpler.transactionOpenMs

  const isLeftOut = (step: ScheduleStep): boolean =>
    isFault(step) && !faultNamesOf(step).some(name => keeps('fault', name))
  const simplerIncident = (steps: Incident): Incident => {
    const names = new Set(steps.filter(isLeftOut).flatMap(({name}) => name ?? []))
    const isGone = (step: ScheduleStep): boolean => isLeftOut(step) || (step.do === 'undo' && names.has(step.step))
    return normalized(steps.flatMap(step => (isGone(step) ? waitInPlaceOf(step) : step)).map(simplerStep))
  }
  const simplerStep = (step: ScheduleStep): ScheduleStep => {
    if (step.do === 'rapid' && typeof step.patterns === 'object')
      return {...step, patterns: step.patterns.filter(name => keeps('fault', `rapid.${name}`))}
    const operation = simpler.background ? step.operation : undefined
    return {...step, operation, call: step.call !== undefined && keepsCall(step.call) ? step.call : undefined}
  }
  const keepsSetting = (name: string): boolean => keeps('setting', name)
  return {
    cluster: {
      ...cluster,
      settings: filtered(cluster.settings ?? {}, keepsSetting),
      brokerSettings: cluster.brokerSettings && filtered(cluster.brokerSettings, keepsSetting),
    },
    load: simpler,
    incidents: incidents.map(simplerIncident).filter(steps => steps.length > 0),
  }
}

/** The load must run for as long as before. Otherwise, a failure that only needs time would seem to need the fault. */
function waitInPlaceOf({on, afterMs, partition}: ScheduleStep): ScheduleStep[] {
  const awaitsLoad = on === 'writes' || on === 'acknowledged'
  return awaitsLoad ? [{on, afterMs, partition, do: 'wait'}] : []
}

function faultNamesOf(step: ScheduleStep): string[] {
  if (step.do === 'rapid' && typeof step.patterns === 'object') return step.patterns.map(name => `rapid.${name}`)
  return [kindOf(step, 1)]
}

function workloadsOf({load}: TestCase): WorkloadName[] {
  if (load?.workloads === 'all') return [...WORKLOAD_NAMES]
  return BUILT_IN_WORKLOAD_NAMES.filter(name => load?.workloads?.includes(name))
}

function filtered<T extends object>(all: T, keeps: (name: string) => boolean): T {
  return Object.fromEntries(Object.entries(all).filter(([name]) => keeps(name))) as T
}
