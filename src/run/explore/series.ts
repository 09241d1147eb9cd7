// Incidents with a fixed shape, which independent draws would seldom give.
import {chance, oneOf, type Random} from '../../base/random.ts'
import {type FaultName, faultNamed} from '../../cluster/faults/catalogue.ts'
import type {Incident, Role, ScheduleStep, StepOptions} from '../../lab/schedule/model.ts'
import type {SearchSpace} from './space.ts'
import {stepName} from './test-case.ts'

/** The faults that end at once, and after which a node needs no repair. */
const BRIEF_FAULTS: readonly FaultName[] = ['kill', 'partition', 'pause', 'transfer', 'clock']
const OUTAGES: readonly FaultName[] = ['partition', 'pause', 'kill']
const FAULTS_IN_SERIES = 10
const WORK_MS = [30, 100, 300]
const AIMED_KILL_SHARE = 0.7
/** How often the other replicas restart while a follower is absent. */
const RESTART_SHARE = 0.4
/** The delay of a kill after a call is drawn evenly on a logarithmic scale, up to this. */
const DELAY_MS_MAX = 128
const AFTER_WRITES: ScheduleStep = {on: 'writes', do: 'wait'}

export function hasBriefFaults({faults}: SearchSpace): boolean {
  return faults.some(kind => BRIEF_FAULTS.includes(kind))
}

/** Brief faults of one node after another, so that the cluster goes on serving `calls`. */
export function drawSeries(space: SearchSpace, calls: readonly string[], random: Random): Incident {
  const possible = space.faults.filter(kind => BRIEF_FAULTS.includes(kind))
  const drawn = possible.filter(kind => chance(random, OUTAGES.includes(kind) ? 0.6 : 0.25))
  const faults = drawn.length > 0 ? drawn : [oneOf(random, possible)]
  const aimedCalls = [oneOf(random, calls), oneOf(random, calls)]
  const roles: Role[] = space.replicas > 1 ? ['leader', 'follower', 'follower'] : ['all']
  let names = 0
  let isProbed = false

  /** A write shows that the cluster serves again. The delay is the time for further calls. */
  const afterWork = (): StepOptions => ({on: 'acknowledged', partition: 0, afterMs: oneOf(random, WORK_MS)})

  function nextFault(): ScheduleStep[] {
    const kind = oneOf(random, faults)
    const name = stepName(names++)
    if (kind === 'transfer') return [{...afterWork(), do: 'transfer', who: 'leader'}]
    if (kind === 'kill' && chance(random, AIMED_KILL_SHARE))
      return killAfterCall(oneOf(random, aimedCalls), name, random)
    const action = faultNamed(kind).draw({random, has: space.has, crashPoints: [], allowsExit: true})
    const probes = kind === 'partition' && isProbed && {skipProbes: true}
    isProbed ||= kind === 'partition'
    const who = oneOf(random, roles)
    const fault = {...afterWork(), ...action, ...probes, who, name} as ScheduleStep
    // Without that node, a smaller cluster acknowledges no write.
    const end = space.replicas >= 3 ? afterWork() : {afterMs: oneOf(random, WORK_MS)}
    const mayRestart = faults.includes('kill') && who === 'follower' && OUTAGES.includes(kind) && space.replicas >= 3
    const restarts = mayRestart && chance(random, RESTART_SHARE) ? restartOthers(stepName(names++), afterWork()) : []
    return [fault, ...restarts, {...end, do: 'undo', step: name}]
  }

  return [...Array.from({length: FAULTS_IN_SERIES}, nextFault).flat(), AFTER_WRITES]
}

/** Kills the node that has just answered the call, while the work of that call goes on. */
function killAfterCall(call: string, name: string, random: Random): ScheduleStep[] {
  const afterMs = Math.floor(DELAY_MS_MAX ** (random.below(1_000) / 1_000)) - 1 || undefined
  return [
    {on: 'acknowledged', call, afterMs, do: 'kill', who: 'observed', name},
    {do: 'undo', step: name},
  ]
}

/** The running replicas then keep no entry from before their snapshots, so one that is absent needs a snapshot. */
function restartOthers(name: string, timing: StepOptions): ScheduleStep[] {
  return [
    {...timing, do: 'kill', who: 'replicas', name},
    {do: 'undo', step: name},
  ]
}

/** A follower misses so many writes that it needs a snapshot. Undefined without a fault for that. */
export function longAbsence(faults: readonly FaultName[], random: Random): Incident | undefined {
  const outages = OUTAGES.filter(name => faults.includes(name))
  if (outages.length === 0) return undefined
  return [
    {do: oneOf(random, outages), who: 'follower', partition: 0, name: 'a'} as ScheduleStep,
    AFTER_WRITES,
    ...(faults.includes('kill') && chance(random, 0.6) ? restartOthers('b', {on: 'writes', partition: 0}) : []),
    {on: 'writes', do: 'undo', step: 'a'},
    AFTER_WRITES,
    AFTER_WRITES,
  ]
}

/** Gives each node a chance to lead, as after its files were damaged. */
export function transfersInTurn(nodes: number): Incident {
  const transfer: ScheduleStep = {on: 'writes', do: 'transfer', who: 'leader'}
  return Array.from({length: nodes}, () => [transfer, {on: 'leader-changed', do: 'wait'} as const]).flat()
}
