// Adds a write rate and workloads to a test case. They are drawn last, so a seed's faults do not depend on them.

import type {WorkloadName} from '../../base/contracts/workload-names.ts'
import {oneOf, type Random} from '../../base/random.ts'
import {changesNodes} from '../../cluster/faults/catalogue.ts'
import {type Incident, type ScheduleStep, targetOf} from '../../lab/schedule/model.ts'
import {BUILT_IN_WORKLOADS} from '../../workloads/built-in.ts'
import type {SearchSpace} from './space.ts'
import type {TestCase} from './test-case.ts'

/** A long absence, as a share of the failover timeout. By then the broker's own timers have given up on the node. */
const LONG_ABSENCE_SHARE = 0.5

/** Writes per second. */
const LOW_RATE = 25
const HIGH_RATE = 1_000
const COMPACTION_MS = 100

/** The incidents of a broker that mostly waits are long. They see enough writes at a low rate, and more runs fit. */
export function withRate(testCase: TestCase, {has, isLightweight}: SearchSpace, random: Random): TestCase {
  if (!has('offsets') && has('kv') && random.below(2) === 0) return saturated(testCase)
  return isLightweight && random.below(4) > 0 ? {...testCase, load: {...testCase.load, rate: LOW_RATE}} : testCase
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
  const movesReplicas = testCase.incidents.flat().some(changesNodes)
  const workloads = drawn.filter(name => name !== 'membership' || !movesReplicas)
  if (workloads.length === 0) return testCase
  const calls = workloads.flatMap(name => BUILT_IN_WORKLOADS[name].updates.map(f => `${name}.${f}`))
  const retimed = (incident: Incident): Incident => {
    const absent = random.below(4) === 0 ? incident.findIndex(step => step.do === 'undo') : -1
    return incident.map((step, at): ScheduleStep => {
      if (at === absent) return {...step, afterMs: Math.round(LONG_ABSENCE_SHARE * space.failoverMs)}
      const awaitsWrites = step.on === 'writes' || (step.on === 'acknowledged' && targetOf(step) !== 'observed')
      if (!awaitsWrites || random.below(2) === 0) return step
      return {...step, on: 'acknowledged', operation: undefined, call: oneOf(random, calls)}
    })
  }
  // Repetitions of an incident stay equal, so that they shrink together.
  const changed = new Map([...new Set(testCase.incidents)].map(incident => [incident, retimed(incident)]))
  const incidents = testCase.incidents.map(incident => changed.get(incident) ?? incident)
  return {...testCase, load: {...testCase.load, workloads}, incidents}
}
