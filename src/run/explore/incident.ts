// An incident degrades some nodes, takes replicas out one after another, and brings them back in some order.

import type {NodeSettings} from '../../base/contracts/node-config.ts'
import {majorityOf} from '../../base/majority.ts'
import {oneOf, type Random} from '../../base/random.ts'
import {type FaultName, faultNamed, hasTarget} from '../../cluster/faults/catalogue.ts'
import {type LoadSpec, OPERATION_TYPES} from '../../lab/api.ts'
import type {Incident, Role, ScheduleStep, StepAction, StepOptions, Trigger} from '../../lab/schedule/model.ts'
import type {SearchSpace} from './space.ts'
import {normalized, stepName} from './test-case.ts'

/** The features that one run uses. */
export interface Swarm {
  space: SearchSpace
  faults: readonly FaultName[]
  load: LoadSpec
  settings: Partial<NodeSettings>
}

const DELAY_MS_MAX = 3_000

/** Does the fault make a node unavailable? */
export function isOutage(kind: FaultName): boolean {
  return faultNamed(kind).effect !== 'degraded'
}

/** `damage` is injected exactly once. */
export function drawIncident(swarm: Swarm, random: Random, damage?: FaultName): Incident {
  return new IncidentBuilder(swarm, random, damage).build()
}

interface Outage {
  name: string
  nodes: number
  /** Its nodes are down, so they can be started one by one. */
  exits: boolean
}

class IncidentBuilder {
  readonly #swarm: Swarm
  readonly #random: Random
  readonly #partition: number | undefined
  readonly #steps: ScheduleStep[] = []
  /** The outages that may hit any number of nodes. */
  readonly #repeatable: readonly FaultName[]
  /** A fault that destroys a copy of the data. It may hit only one node, and is cleared when it has. */
  #destructive: FaultName | undefined
  readonly #mustDestroy: boolean
  #available: number
  #previous: 'nothing' | 'leader out' | 'follower out' | 'started' | 'healed' = 'nothing'
  #names = 0

  constructor(swarm: Swarm, random: Random, damage: FaultName | undefined) {
    this.#swarm = swarm
    this.#random = random
    this.#partition = this.#oneIn(swarm.space.hasControllers ? 10 : 5)
      ? undefined
      : random.below(swarm.load.partitions ?? 1)
    this.#repeatable = swarm.faults.filter(kind => isOutage(kind) && kind !== 'power-loss')
    this.#destructive = damage ?? swarm.faults.find(kind => kind === 'power-loss')
    this.#mustDestroy = damage !== undefined || this.#repeatable.length === 0
    this.#available = swarm.space.replicas
  }

  build(): Incident {
    const {faults, space} = this.#swarm
    const hasOutages = this.#repeatable.length > 0 || this.#destructive !== undefined
    for (const kind of faults.filter(kind => !isOutage(kind))) if (!hasOutages || this.#oneIn(3)) this.#degrade(kind)
    const outages: Outage[] = []
    const drawn = this.#oneIn(2) ? space.replicas : 1 + this.#random.below(space.replicas)
    for (let left = this.#repeatable.length > 0 ? drawn : Number(hasOutages); left > 0; ) {
      const outage = this.#takeOut(left)
      outages.push(outage)
      left -= outage.nodes
    }
    this.#bringBack(outages)
    const timing = this.#timing()
    if (timing.on !== 'recovering' && (timing.on || timing.afterMs)) this.#add({do: 'wait'}, timing)
    return normalized(this.#steps)
  }

  #degrade(kind: FaultName): void {
    const roles: Role[] = ['leader', 'follower', 'followers', 'replicas']
    // The replicas of a removed node need a place.
    if (kind === 'remove' && this.#swarm.space.faults.includes('add')) this.#add({do: 'add'}, {})
    this.#add(this.#fault(kind, this.#pick(faultNamed(kind).changesNodes ? roles.slice(0, 2) : roles)), {})
  }

  /** Adds an outage of at most `left` replicas. */
  #takeOut(left: number): Outage {
    const {replicas} = this.#swarm.space
    if (this.#available === replicas && this.#oneIn(4))
      this.#add(
        {
          do: 'burst',
          writes: this.#pick([20, 50]),
          topics: this.#swarm.space.has('kafka-protocol') ? this.#pick([undefined, 3]) : undefined,
        },
        {},
      )
    const timing = this.#timing()
    const single: Role[] =
      timing.on && this.#isOnOneNode(timing.on)
        ? ['observed']
        : this.#available > 1
          ? ['leader', 'leader', 'follower', 'stalest']
          : ['leader']
    const several: Array<[Role, number]> = [
      ['followers', this.#available - 1],
      ['majority', majorityOf(replicas)],
      [this.#available === replicas ? 'all' : 'replicas', this.#available],
    ]
    const room = this.#mustDestroy && this.#destructive ? left - 1 : left
    const fitting = several.filter(([, nodes]) => nodes > 1 && nodes <= room)
    const wide = this.#repeatable.filter(kind => kind !== 'crash-point')
    let [who, nodes] =
      fitting.length > 0 && wide.length > 0 && this.#oneIn(2) ? this.#pick(fitting) : [this.#pick(single), 1]
    let kind = this.#pick(nodes > 1 ? wide : this.#repeatable)
    // A copy matters most when few others are left, so it is more often destroyed by the last outage.
    if (this.#destructive && nodes === 1 && (left === 1 ? this.#mustDestroy || this.#oneIn(2) : this.#oneIn(6))) {
      kind = this.#destructive
      this.#destructive = undefined
    }
    // A network partition needs two sides.
    if (kind === 'partition' && nodes === replicas) [who, nodes] = ['leader', 1]
    const name = stepName(this.#names++)
    this.#add(this.#fault(kind, who), {...timing, name})
    this.#available -= nodes
    this.#previous = ['follower', 'followers', 'stalest'].includes(who) ? 'follower out' : 'leader out'
    return {name, nodes, exits: faultNamed(kind).effect !== 'unavailable'}
  }

  #isOnOneNode(trigger: Trigger): boolean {
    return ['acknowledged', 'election', 'snapshot', 'recovering'].includes(trigger)
  }

  /** Ends some outages, with further faults in between. The end of the incident ends the others together. */
  #bringBack(outages: Outage[]): void {
    let extra = this.#repeatable.length > 0 ? this.#pick([0, 0, 1, 2]) : 0
    while (outages.length > 0) {
      // The oldest outage has the stalest replica.
      const [outage] = outages.splice(this.#oneIn(2) ? 0 : this.#random.below(outages.length), 1)
      if (outage.exits && this.#swarm.faults.includes('kill') && this.#oneIn(4)) this.#interruptRecovery(outage)
      if (outage.exits && this.#hasFilePoints && this.#oneIn(2)) this.#crashInRecovery(outage)
      const isPartial = outage.exits && outage.nodes > 1 && this.#oneIn(3)
      if (outages.length === 0 && extra === 0 && !isPartial) return
      const one = {of: outage.name, nth: this.#random.below(outage.nodes)}
      this.#add(isPartial ? {do: 'start', who: one} : {do: 'undo', step: outage.name}, this.#timing())
      this.#available += isPartial ? 1 : outage.nodes
      this.#previous = outage.exits ? 'started' : 'healed'
      if (extra > 0) {
        extra--
        outages.push(this.#takeOut(isPartial ? 1 : outage.nodes))
      } else if (this.#oneIn(2)) return
    }
  }

  /** Starts the nodes and kills them again, during their start or just after it. */
  #interruptRecovery({name}: Outage): void {
    const who = {of: name}
    for (let times = this.#pick([1, 1, 2]); times > 0; times--)
      if (this.#oneIn(2))
        this.#add(
          {do: 'kill', who, afterStartMs: Math.round(this.#longestDelayMs / 2 ** (1 + this.#random.below(6)))},
          {},
        )
      else {
        this.#add({do: 'undo', step: name}, {})
        this.#add({do: 'kill', who}, {on: 'recovering'})
      }
  }

  get #hasFilePoints(): boolean {
    return this.#swarm.faults.includes('crash-point') && !this.#swarm.space.has('simulated-disk')
  }

  /** Starts the nodes with a crash point at one of their first file operations. */
  #crashInRecovery({name}: Outage): void {
    const nth = 1 + this.#random.below(2 ** this.#random.below(7))
    this.#add({do: 'kill', who: {of: name}, at: `after:any:*:${nth}`}, {})
  }

  get #longestDelayMs(): number {
    return Math.min(DELAY_MS_MAX, this.#swarm.space.failoverMs / 5)
  }

  /** No wait, a delay, or an event that the previous step makes likely. */
  #timing(): StepOptions {
    const {load} = this.#swarm
    const triggers = this.#likelyTriggers()
    if (triggers.length === 0 || this.#oneIn(4))
      return this.#oneIn(3) ? {} : {afterMs: Math.round(this.#longestDelayMs / this.#pick([1, 4, 10, 30]))}
    const on = this.#pick(triggers)
    return on === 'acknowledged' && load.background ? {on, operation: this.#pick(OPERATION_TYPES)} : {on}
  }

  #likelyTriggers(): Trigger[] {
    const {load, settings, space} = this.#swarm
    const previous = this.#previous
    const hasMajority = this.#available >= majorityOf(space.replicas)
    const usesIsr = space.hasIsr && this.#partition !== undefined
    const canElect = usesIsr && space.hasControllers ? this.#available > 0 : hasMajority
    const triggers: Trigger[] = hasMajority ? ['writes', 'writes'] : []
    if (previous === 'nothing') triggers.push('acknowledged')
    if (previous === 'nothing' && load.background && settings['snapshot.interval.entries']) triggers.push('snapshot')
    if (previous !== 'nothing' && usesIsr && canElect) triggers.push('isr-changed')
    if (previous === 'leader out' && canElect && space.has('replica-state')) triggers.push('leader-changed')
    if (previous === 'leader out' && canElect && !usesIsr && space.has('raft-state')) triggers.push('election')
    if (previous === 'started') triggers.push('recovering')
    if (previous === 'started' && hasMajority) triggers.push('caught-up')
    return triggers
  }

  #fault(kind: FaultName, role: Role): StepAction {
    const {fsyncs, has, replicas} = this.#swarm.space
    const crashPoints = this.#likelyCrashPoints()
    const context = {random: this.#random, has, crashPoints, allowsExit: true, allowsReboot: fsyncs}
    const {do: action, ...fields} = faultNamed(kind).draw(context)
    const target = hasTarget({do: action}) && {who: replicas > 1 ? role : 'all'}
    return {do: action, ...target, ...fields} as StepAction
  }

  /** Those that this run's workload and settings reach within seconds. */
  #likelyCrashPoints(): string[] {
    const {load, settings, space} = this.#swarm
    const patterns: RegExp[] = []
    if (settings['segment.bytes']) patterns.push(/^partition-wal\.create|^sidecar\.(?!remove)|^directory\.sync/)
    if (load.background) patterns.push(/^(metadata-wal|groups-log|topic-file)\.(append|sync)/)
    if (load.background && settings['snapshot.interval.entries']) patterns.push(/^snapshot\./)
    return space.crashPoints
      .filter(({name, isFrequent}) => isFrequent || patterns.some(pattern => pattern.test(name)))
      .map(({name}) => name)
  }

  #add(action: StepAction, {name, ...timing}: StepOptions): void {
    const hasRole = 'who' in action && typeof action.who === 'string' && action.who !== 'all'
    this.#steps.push({...timing, ...action, partition: hasRole || timing.on ? this.#partition : undefined, name})
  }

  #oneIn(n: number): boolean {
    return this.#random.below(n) === 0
  }

  #pick<const T>(choices: readonly T[]): T {
    return oneOf(this.#random, choices)
  }
}
