// Swarm testing (Groce et al., ISSTA 2012): each run omits some faults and workloads, so the others occur more often.

import type {NodeSettings} from '../../base/contracts/node-config.ts'
import {hasShortTimeouts} from '../../base/contracts/rapid-faults.ts'
import {oneOf, type Random} from '../../base/random.ts'
import {type FaultName, faultNamed} from '../../cluster/faults/catalogue.ts'
import type {LoadSpec} from '../../lab/api.ts'
import type {Incident} from '../../lab/schedule/model.ts'
import {drawIncident, isOutage, type Swarm} from './incident.ts'
import type {SearchSpace} from './space.ts'
import {faultCount, type TestCase} from './test-case.ts'

const FAULTS_PER_ROUND = 10
/** The leader changes of one run with rapid faults. An engine that allows more time for a failover gets fewer. */
const RAPID_LEADER_CHANGES = {usual: 25, ofQuickEngine: 100}
/** Only these test what a node has persisted, so they are omitted less often. */
const CRASHES: readonly FaultName[] = ['kill', 'power-loss', 'power-loss-many']

/** Each round has about ten faults. More rounds add incidents, and change nothing else. */
export function drawTestCase(space: SearchSpace, random: Random, rounds = 1): TestCase {
  const faults = drawFaults(space, random)
  const load = drawLoad(space, faults, random)
  const settings = drawSettings(space, load, random)
  const damage = faults.filter(kind => faultNamed(kind).effect === 'data-loss')
  // On combined nodes, most faults of two replicas only stop the quorum.
  const controllers = space.mayAddController && random.below(8) > 0 ? 1 : undefined
  const hasControllers = space.hasControllers || controllers !== undefined
  const swarm: Swarm = {
    space: {...space, hasControllers},
    load,
    settings,
    faults: faults.filter(kind => !damage.some(d => d === kind)),
  }
  const first = drawRound(swarm, random)
  // A damaged node may never return, so that incident is the last.
  const last = damage.length > 0 ? [drawIncident(swarm, random, oneOf(random, damage))] : []
  const further = Array.from({length: rounds - 1}, () => drawRound(swarm, random))
  const incidents = [first, ...further, last].flat()
  const isIntercepted = !space.has('disk') && faults.some(kind => faultNamed(kind).needs?.includes('disk'))
  return {cluster: {controllers, settings, testsDiskFaults: isIntercepted || undefined}, load, incidents}
}

/** Rapid faults add requests of their own, so the load is light. A store is used through its `kv` workload. */
export function rapidTestCase({failoverMs, has}: SearchSpace): TestCase {
  const {ofQuickEngine, usual} = RAPID_LEADER_CHANGES
  const leaderChanges = hasShortTimeouts(failoverMs) ? ofQuickEngine : usual
  const load: LoadSpec = {partitions: 1, rate: 20, ...(has('kv') && {workloads: ['kv']})}
  return {cluster: {}, load, incidents: [[{do: 'rapid', leaderChanges}]]}
}

function drawRound(swarm: Swarm, random: Random): Incident[] {
  const incidents: Incident[] = []
  while (swarm.faults.length > 0 && faultCount({incidents}) < FAULTS_PER_ROUND) {
    const incident = drawIncident(swarm, random)
    // Some bugs are in the recovery from what an earlier recovery wrote.
    const isShortCrash = faultCount({incidents: [incident]}) <= 2 && incident.some(step => step.do === 'kill')
    const times =
      isShortCrash && random.below(3) === 0 ? Math.ceil(FAULTS_PER_ROUND / 2 / faultCount({incidents: [incident]})) : 1
    incidents.push(...Array.from({length: times}, () => incident))
  }
  return incidents
}

function drawFaults({faults, isSlow}: SearchSpace, random: Random): FaultName[] {
  const quarters = (kind: FaultName): number =>
    CRASHES.includes(kind) ? 3 : isSlow && faultNamed(kind).needs?.includes('links') ? 1 : 2
  for (;;) {
    const drawn = faults.filter(kind => random.below(4) < quarters(kind))
    if (faults.some(isOutage) ? drawn.some(isOutage) : drawn.length > 0) return drawn
  }
}

function drawLoad({fsyncs, has, isSlow}: SearchSpace, faults: readonly FaultName[], random: Random): LoadSpec {
  const load: LoadSpec = {partitions: oneOf(random, [1, 3, 3]), producers: oneOf(random, [1, 1, 3])}
  const sometimes = (): boolean => random.below(isSlow ? 6 : 3) === 0
  if (has('groups') && sometimes()) load.groups = 1
  if (has('kafka-protocol') && sometimes()) load.background = true
  // The checks of these workloads cannot tell a permitted loss from a bug.
  if (!fsyncs && faults.includes('power-loss-many')) return load
  if (has('compaction') && sometimes()) load.keys = 8
  if (has('transactions') && sometimes())
    Object.assign(load, {transactions: 2, transactionOpenMs: oneOf(random, [0, 200])})
  return load
}

/** Low limits, so that segments roll, snapshots are taken and the cleaner runs within seconds. */
function drawSettings({has}: SearchSpace, load: LoadSpec, random: Random): Partial<NodeSettings> {
  const settings: Partial<NodeSettings> = {}
  if (has('disk-details') && random.below(3) === 0) settings['segment.bytes'] = 4_096
  if (has('disk-details') && random.below(3) === 0) settings['snapshot.interval.entries'] = oneOf(random, [5, 20])
  if (load.keys) settings['log.retention.check.interval.ms'] = 500
  return settings
}
