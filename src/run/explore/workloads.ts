// Adds a write rate, workloads and their calls to a test case. They are drawn last, so a seed's faults do not depend on
// them.

import {BUILT_IN_WORKLOAD_NAMES, GENERATED_CALLS, type WorkloadName} from '../../base/contracts/workload-names.ts'
import {UsageError} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import {chance, oneOf, type Random, shuffled} from '../../base/random.ts'
import {changesNodes} from '../../cluster/faults/catalogue.ts'
import {PATTERNS} from '../../lab/rapid/patterns/round.ts'
import {type Incident, type ScheduleStep, targetOf} from '../../lab/schedule/model.ts'
import {BUILT_IN_WORKLOADS} from '../../workloads/built-in.ts'
import {drawSeries, hasBriefFaults} from './series.ts'
import type {SearchSpace} from './space.ts'
import type {TestCase} from './test-case.ts'

/** A long absence, as a share of the failover timeout. By then the broker's own timers have given up on the node. */
const LONG_ABSENCE_SHARE = 0.5

/** Writes per second. */
const LOW_RATE = 25
const HIGH_RATE = 1_000
const COMPACTION_MS = 100
/** How often a series of brief faults takes the place of the drawn incidents. */
const SERIES_SHARE = {usual: 0.3, withVariedCalls: 0.75}
/** The steps of a series wait for a write, and a single producer often waits for the node that is out. */
const SERIES_PRODUCERS = 3
/** How often a run has a workload that varies its calls, if there is one. */
const VARIED_SHARE = 0.85
/** How often a run has each of the other workloads. */
const PLAIN_SHARE = {usual: 0.5, withVariedCalls: 0.2}
const UNLISTED_UPDATES = 2
const WEIGHTS = [1, 4, 16]
/** A run has so many of a workload's features, or else this share of them. */
const FEATURES = {share: 0.6, most: 10}

/** The workloads in a `--workloads` list. */
export function parseWorkloads(list: string, {has}: SearchSpace): WorkloadName[] {
  if (list === 'none') return []
  const words = list.split(',')
  const supported = BUILT_IN_WORKLOAD_NAMES.filter(name => has(name))
  const wrong = words.find(word => !supported.some(name => name === word))
  if (wrong === undefined) return supported.filter(name => words.includes(name))
  const choices = supported.length > 0 ? `any of ${supported.join(',')}, or none` : 'none'
  throw new UsageError(`--workloads: this cluster has no workload "${oneLine(wrong)}". Use ${choices}.`)
}

/**
 * A workload that varies its calls needs much CPU time, so a run has at most one of those, and few others beside it.
 * Each run has at least one of those that the user has `requested`.
 */
export function drawWorkloads(space: SearchSpace, random: Random, requested?: readonly WorkloadName[]): WorkloadName[] {
  const names = (requested ?? BUILT_IN_WORKLOAD_NAMES).filter(name => space.has(name))
  const varied = names.filter(name => space.callsOf(name).length > 0)
  // Generated calls are judged only by the final state, and the others by each response.
  const weighted = varied.flatMap(name => Array<WorkloadName>(name === GENERATED_CALLS ? 1 : 3).fill(name))
  const main = varied.length > 0 && chance(random, VARIED_SHARE) ? oneOf(random, weighted) : undefined
  const share = main ? PLAIN_SHARE.withVariedCalls : PLAIN_SHARE.usual
  const drawn = names.filter(name => (varied.includes(name) ? name === main : chance(random, share)))
  return drawn.length === 0 && requested && names.length > 0 ? [oneOf(random, names)] : drawn
}

/** The incidents of a broker that mostly waits are long. They see enough writes at a low rate, and more runs fit. */
export function withRate(testCase: TestCase, {has, isLightweight}: SearchSpace, random: Random): TestCase {
  if (!has('offsets') && has('kv') && random.below(10) === 0) return saturated(testCase)
  return isLightweight && random.below(4) > 0 ? {...testCase, load: {...testCase.load, rate: LOW_RATE}} : testCase
}

/** Its plain writes take all the CPU time that a run can get. */
export function isSaturated({load}: TestCase): boolean {
  return load?.rate === HIGH_RATE
}

/** Makes a store's background work race with its writes. */
function saturated({cluster, load, ...rest}: TestCase): TestCase {
  const settings = {...cluster.settings, 'log.retention.check.interval.ms': COMPACTION_MS}
  return {...rest, cluster: {...cluster, settings}, load: {...load, rate: HIGH_RATE}}
}

export function withWorkloads(
  testCase: TestCase,
  drawn: readonly WorkloadName[],
  space: SearchSpace,
  random: Random,
): TestCase {
  // The membership workload expects its replicas to stay where it put them.
  const movesReplicas = testCase.incidents.flat().some(mayChangeNodes)
  const workloads = drawn.filter(name => name !== 'membership' || !movesReplicas)
  if (workloads.length === 0) return testCase
  const mix = drawMix(workloads, space, random)
  const calls = workloads.flatMap(name => updatesOf(name, mix, space, random))
  const hasFeatures = workloads.some(name => space.callsOf(name).length > 0)
  // The calls of a mix take the place of most plain writes.
  const varied = hasFeatures && {mix, rate: testCase.load?.rate ?? LOW_RATE}
  const load = {...testCase.load, workloads, ...varied}
  if (calls.length === 0) return {...testCase, load}
  const mayBeSeries = hasBriefFaults(space) && !testCase.incidents.flat().some(step => step.do === 'rapid')
  if (mayBeSeries && chance(random, hasFeatures ? SERIES_SHARE.withVariedCalls : SERIES_SHARE.usual))
    return {
      cluster: {...testCase.cluster, testsDiskFaults: undefined},
      load: {...load, producers: SERIES_PRODUCERS},
      incidents: [drawSeries(space, calls, random)],
    }
  return {...testCase, load, incidents: aimedAt(calls, testCase.incidents, space, random)}
}

function mayChangeNodes(step: ScheduleStep): boolean {
  if (step.do !== 'rapid') return changesNodes(step)
  return typeof step.patterns === 'object' && step.patterns.some(name => PATTERNS[name].changesNodes)
}

function drawMix(workloads: readonly WorkloadName[], {callsOf}: SearchSpace, random: Random): Record<string, number> {
  const drawn = workloads.flatMap(workload => {
    const calls = callsOf(workload)
    const share = Math.min(FEATURES.share, FEATURES.most / calls.length)
    return calls.filter(() => chance(random, share)).map(call => `${workload}.${call}`)
  })
  return Object.fromEntries(drawn.map(name => [name, oneOf(random, WEIGHTS)]))
}

/** The calls of this run that change the broker's state. Of a workload that lists none, any few are taken. */
function updatesOf(
  workload: WorkloadName,
  mix: Record<string, number>,
  {callsOf}: SearchSpace,
  random: Random,
): string[] {
  const listed: readonly string[] = BUILT_IN_WORKLOADS[workload].updates
  const optional = callsOf(workload)
  const made = (listed.length > 0 ? listed : optional)
    .filter(call => !optional.includes(call) || `${workload}.${call}` in mix)
    .map(call => `${workload}.${call}`)
  return listed.length > 0 ? made : shuffled(random, made).slice(0, UNLISTED_UPDATES)
}

/** Lets some faults follow one of these calls. */
function aimedAt(
  calls: readonly string[],
  incidents: readonly Incident[],
  space: SearchSpace,
  random: Random,
): Incident[] {
  const retimed = (incident: Incident): Incident => {
    const absent = random.below(12) === 0 ? incident.findIndex(step => step.do === 'undo') : -1
    return incident.map((step, at): ScheduleStep => {
      if (at === absent) return {...step, afterMs: Math.round(LONG_ABSENCE_SHARE * space.failoverMs)}
      const awaitsWrites = step.on === 'writes' || (step.on === 'acknowledged' && targetOf(step) !== 'observed')
      if (!awaitsWrites || step.do === 'wait' || random.below(2) === 0) return step
      return {...step, on: 'acknowledged', operation: undefined, call: oneOf(random, calls)}
    })
  }
  // Repetitions of an incident stay equal, so that they shrink together.
  const changed = new Map([...new Set(incidents)].map(incident => [incident, retimed(incident)]))
  return incidents.map(incident => changed.get(incident) ?? incident)
}
