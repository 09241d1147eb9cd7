// Swarm testing (Groce et al., ISSTA 2012): each run omits some faults and workloads, so the others occur more often.

import type {NodeSettings} from '../../base/contracts/node-config.ts'
import type {RapidPattern} from '../../base/contracts/rapid-faults.ts'
import {chance, oneOf, type Random} from '../../base/random.ts'
import {type FaultName, faultNamed} from '../../cluster/faults/catalogue.ts'
import type {LoadSpec} from '../../lab/api.ts'
import type {Incident} from '../../lab/schedule/model.ts'
import {drawIncident, isOutage, type Swarm} from './incident.ts'
import {longAbsence, transfersInTurn} from './series.ts'
import type {SearchSpace} from './space.ts'
import {faultCount, type TestCase} from './test-case.ts'

/** Short runs differ more often, and their failures shrink sooner. */
const FAULTS_MIN = 3
/** How often a run has each other size than the usual one. More nodes take more CPU time. */
const SIZE_SHARES = {smaller: 0.25, larger: 0.1}
/** How often a run damages a node, if it may. */
const DAMAGE_SHARE = 0.4
/** How often the long absence of a follower takes the place of other faults. */
const ABSENCE_SHARE = 0.3
const PATTERN_SHARE = 0.3
/** Rapid faults add requests of their own, so the load is light. */
const RAPID_LOAD: LoadSpec = {partitions: 1, rate: 20}
/** A run with rapid faults has one of these, so that the leader changes. */
const WITH_ELECTIONS: readonly RapidPattern[] = ['isolations', 'uncommitted-entries', 'deposed-leaders']
/** Only these test what a node has persisted, so they are omitted less often. */
const CRASHES: readonly FaultName[] = ['kill', 'power-loss', 'power-loss-many']

/** The space of one run, which decides its size. */
export function drawSize(space: SearchSpace, isRapid: boolean, random: Random): SearchSpace {
  const others = space.otherSizes.filter(other => (isRapid ? other.hasRapidRuns : other.faults.length > 0))
  const shareOf = ({drawnNodes}: SearchSpace): number => (drawnNodes === 1 ? SIZE_SHARES.smaller : SIZE_SHARES.larger)
  return others.find(other => chance(random, shareOf(other))) ?? space
}

export function drawTestCase(space: SearchSpace, random: Random): TestCase {
  const drawn = drawFaults(space, random)
  const damage = drawn.filter(kind => faultNamed(kind).effect === 'data-loss')
  const faults = drawn.filter(kind => !damage.includes(kind))
  const load = drawLoad(space, faults, random)
  const cluster = drawCluster(space, load, random)
  // On combined nodes, most faults of two replicas only stop the quorum.
  const controllers = space.mayAddController && random.below(8) > 0 ? 1 : undefined
  const hasControllers = space.hasControllers || controllers !== undefined
  const swarm: Swarm = {space: {...space, hasControllers}, load, settings: cluster.settings ?? {}, faults}
  const absence = space.has('failover') && chance(random, ABSENCE_SHARE) ? longAbsence(faults, random) : undefined
  const incidents = absence ? [absence] : drawIncidents(swarm, random)
  // A damaged node may never return, so no other node is taken out after that.
  if (damage.length > 0 && (faults.length === 0 || chance(random, DAMAGE_SHARE))) {
    incidents.push(drawIncident(swarm, random, oneOf(random, damage)))
    if (space.faults.includes('transfer')) incidents.push(transfersInTurn(space.replicas))
  }
  const isIntercepted = !space.has('disk') && faults.some(kind => faultNamed(kind).needs?.includes('disk'))
  return {cluster: {...cluster, controllers, testsDiskFaults: isIntercepted || undefined}, load, incidents}
}

/** One round of some of the patterns. */
export function drawRapidTestCase(space: SearchSpace, random: Random): TestCase {
  const drawn = [oneOf(random, WITH_ELECTIONS), ...space.rapidPatterns.filter(() => chance(random, PATTERN_SHARE))]
  const patterns = space.rapidPatterns.filter(name => drawn.includes(name))
  const incidents: Incident[] = [[{do: 'rapid', leaderChanges: 1, rounds: 1, patterns}]]
  return {cluster: drawCluster(space, RAPID_LOAD, random), load: RAPID_LOAD, incidents}
}

/** Every pattern, under the lightest load and with the usual settings, so that the leader changes most often. */
export function leaderChangesTestCase({has, rapidPatterns}: SearchSpace, leaderChanges: number): TestCase {
  const load: LoadSpec = {...RAPID_LOAD, ...(has('kv') && {workloads: ['kv']})}
  return {cluster: {}, load, incidents: [[{do: 'rapid', leaderChanges, patterns: rapidPatterns}]]}
}

function drawIncidents(swarm: Swarm, random: Random): Incident[] {
  const incidents: Incident[] = []
  while (swarm.faults.length > 0 && faultCount({incidents}) < FAULTS_MIN) {
    const incident = drawIncident(swarm, random)
    // Some bugs are in the recovery from what an earlier recovery wrote.
    const isShortCrash = faultCount({incidents: [incident]}) <= 2 && incident.some(step => step.do === 'kill')
    const times =
      isShortCrash && random.below(3) === 0 ? Math.ceil(FAULTS_MIN / faultCount({incidents: [incident]})) : 1
    incidents.push(...Array.from({length: times}, () => incident))
  }
  return incidents
}

function drawFaults({faults, isSlow}: SearchSpace, random: Random): FaultName[] {
  const quarters = (kind: FaultName): number =>
    CRASHES.includes(kind) ? 3 : isSlow && faultNamed(kind).needs?.includes('links') ? 1 : 2
  for (;;) {
    const drawn = faults.filter(kind => random.below(4) < quarters(kind))
    const healable = (kind: FaultName): boolean => isOutage(kind) && faultNamed(kind).effect !== 'data-loss'
    if (faults.some(healable) ? drawn.some(healable) : drawn.length > 0) return drawn
  }
}

function drawLoad({fsyncs, has, isSlow}: SearchSpace, faults: readonly FaultName[], random: Random): LoadSpec {
  const load: LoadSpec = {
    partitions: has('offsets') ? oneOf(random, [1, 3, 3]) : 1,
    producers: oneOf(random, [1, 1, 3]),
  }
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
function drawCluster(space: SearchSpace, load: LoadSpec, random: Random): TestCase['cluster'] {
  const settings: Partial<NodeSettings> = {}
  if (random.below(3) === 0) settings['segment.bytes'] = space.has('disk-details') ? 4_096 : 65_536
  if (random.below(3) > 0) settings['snapshot.interval.entries'] = oneOf(random, [5, 5, 20])
  if (load.keys) settings['log.retention.check.interval.ms'] = 500
  const drawn = Object.entries(space.brokerSettings).filter(() => chance(random, 0.5))
  const brokerSettings = Object.fromEntries(drawn.map(([name, values]) => [name, oneOf(random, values)]))
  return {nodes: space.drawnNodes, settings, brokerSettings: drawn.length > 0 ? brokerSettings : undefined}
}
