import {causesErrors, type DiskFaults} from '../../base/contracts/inside.ts'
import {isDown} from '../../base/contracts/supervisor-protocol.ts'
import type {NodeId} from '../../base/ids.ts'
import {distinct} from '../../base/lists.ts'
import {nodeNames} from '../../base/node-names.ts'
import {oneOf, SeededRandom} from '../../base/random.ts'
import {type Action, actionArguments, changesNodes, definitionOf} from '../../cluster/faults/catalogue.ts'
import {nodesWithRole} from '../../cluster/faults/roles.ts'
import {type Driver, type Injection, inject, orRefused, runSteps, sleepUntil} from '../../cluster/faults/runner.ts'
import {contractOf} from '../../engines/index.ts'
import {after} from '../../workloads/after.ts'
import type {LabContext} from '../api.ts'
import {patternTarget} from '../damage/target.ts'
import {
  actionOf,
  type Incident,
  type IncidentListener,
  isDamage,
  type ScheduleStep,
  type StepResult,
  type Target,
  targetOf,
} from './model.ts'
import type {ScheduleMonitor} from './monitor.ts'
import {QuickFaults} from './quick-faults.ts'
import type {Timeline} from './timeline.ts'
import {type Baseline, dependsOnQueries, type Fired, isImpossible, triggerCondition} from './triggers.ts'

/** A trigger is awaited for this share of the engine's failover timeout, but no less than the minimum. */
const TRIGGER_SHARE = 0.25
const TRIGGER_MS_MIN = 2_000

type Effect = Injection & Pick<StepResult, 'timedOutMs'>

interface InjectorOptions extends IncidentListener {
  /** That of the incident, from 0. */
  number: number
  /** The members are about to change, or something other than a node's own writes is about to change its disk. */
  beforeDiskChange(): void
  /** The incident has already failed, so its further steps are left out. */
  hasFailed(): boolean
}

/** Carries out the steps of one incident. */
export class Injector {
  /** The nodes whose files were changed. */
  readonly damaged = new Set<NodeId>()
  /** The nodes whose disks were copied before they were started. */
  readonly restarted = new Set<NodeId>()
  /** A node was to be added, removed or replaced, and that did not end in time. */
  hasUnfinishedChange = false
  /** Rapid faults have waited for a recovery themselves, and have reported a problem. */
  afterRapidFailure: {acceptsWrites: boolean} | undefined
  readonly #context: LabContext
  readonly #driver: Driver
  readonly #monitor: ScheduleMonitor
  readonly #timeline: Timeline
  readonly #quick: QuickFaults
  readonly #options: InjectorOptions
  readonly #withinMs: number
  readonly #named = new Map<string, {nodes: NodeId[]; faults: string[]}>()
  /** The steps and requests that later steps do not wait for. */
  readonly #concurrent: Array<Promise<unknown>> = []
  /** The calls that have been awaited in vain. They are not awaited again. */
  readonly #missedCalls = new Set<string>()
  readonly #failedDisks = new Set<NodeId>()
  /** The incarnations of external brokers whose disks return errors. */
  readonly #impaired = new Map<NodeId, string | undefined>()
  #baseline: Baseline
  #mayExitAgain = false

  constructor(context: LabContext, monitor: ScheduleMonitor, timeline: Timeline, options: InjectorOptions) {
    this.#context = context
    const {cluster, now, signal} = context
    this.#driver = {act: action => cluster.act(action), now, sleep: ms => after(ms, signal), signal}
    this.#monitor = monitor
    this.#timeline = timeline
    this.#quick = new QuickFaults(cluster, timeline)
    this.#options = options
    this.#withinMs = Math.round(Math.max(TRIGGER_MS_MIN, TRIGGER_SHARE * cluster.failoverTimeoutMs))
    this.#baseline = {atMs: now(), snapshot: monitor.snapshot(), started: []}
  }

  async run(steps: Incident | AsyncIterable<ScheduleStep>): Promise<void> {
    const perform = async (step: ScheduleStep, index: number): Promise<void> => {
      // What a generator will draw later is not known.
      this.#mayExitAgain = Symbol.asyncIterator in steps || steps.slice(index + 1).some(endsProcess)
      const performed = this.#onTrigger(step).then(({lines, nodes, outcome, timedOutMs}) => {
        const skipped = outcome === 'refused' || outcome === 'unchanged' ? (lines?.[0] ?? outcome) : undefined
        this.#options.step?.({step: index, nodes, outcome, skipped, timedOutMs})
      })
      if (step.isConcurrent) this.#leaveRunning(performed)
      else await performed
    }
    for await (const _ of runSteps(steps, this.#driver, perform))
      if (this.#quick.isRestartSlow || this.#options.hasFailed()) break
    this.#context.signal.throwIfAborted()
  }

  /** The faults of such steps are recorded only when they end. */
  get hasConcurrentSteps(): boolean {
    return this.#concurrent.length > 0
  }

  #leaveRunning(work: Promise<unknown>): void {
    // `end` reports the error.
    work.catch(() => undefined)
    this.#concurrent.push(work)
  }

  async #onTrigger(step: ScheduleStep): Promise<Effect> {
    const {load, now} = this.#context
    const {on, operation, call, partition} = step
    if (on === undefined) return this.#perform(step, undefined)
    const isCall = call !== undefined && load.workloads().includes(call.split('.')[0])
    if (on === 'acknowledged' && (isCall || (operation && load.operationTypes.includes(operation)))) {
      let effect: Effect | undefined
      const perform = async (node: NodeId | undefined): Promise<void> => {
        effect = await this.#perform(step, {node})
      }
      const beganMs = now()
      if (isCall) await this.#afterCall(call, partition, perform)
      else if (operation) await load.after(operation, perform, {withinMs: this.#withinMs})
      const timedOutMs = Math.round(now() - beganMs)
      return effect ?? {...(await this.#perform(step, undefined)), timedOutMs}
    }
    const condition = triggerCondition({on, partition}, this.#baseline, this.#context, this.#monitor)
    const isHopeless = (): boolean =>
      isImpossible(on, this.#monitor.snapshot(), this.#monitor.group(partition), this.#baseline.started)
    const beganMs = now()
    const end = await this.#monitor.until(() => {
      if (dependsOnQueries(on)) this.#monitor.querySoon()
      return condition() || (isHopeless() && 'impossible')
    }, this.#withinMs)
    if (typeof end === 'object') return this.#perform(step, end)
    const timedOutMs = end ? Math.round(now() - beganMs) : this.#withinMs
    return {...(await this.#perform(step, undefined)), timedOutMs}
  }

  /** Only the time in which the cluster serves counts for a call, because the load costs CPU time meanwhile. */
  async #afterCall(
    name: string,
    partition: number | undefined,
    perform: (node?: NodeId) => Promise<void>,
  ): Promise<void> {
    if (this.#missedCalls.has(name)) return
    const serves = triggerCondition({on: 'acknowledged', partition}, this.#baseline, this.#context, this.#monitor)
    if (!(await this.#monitor.until(serves, this.#withinMs))) return
    const wasMade = await this.#context.load.afterCall(name, ({node}) => perform(node), {withinMs: TRIGGER_MS_MIN})
    if (!wasMade) this.#missedCalls.add(name)
  }

  /** Heals all faults and starts all nodes. A node that fails to start is left to the checks. */
  async end(): Promise<void> {
    const {cluster} = this.#context
    if (cluster.snapshot().faults?.length) this.#timeline.add('heal')
    // A node may exit while its disk fault is being healed.
    await cluster.heal().catch(() => cluster.heal())
    await this.#quick.restarted()
    // A node that is being replaced must not be started.
    await Promise.all(this.#concurrent.splice(0))
    await this.#killImpaired()
    await this.#start(cluster.nodes.map(n => n.id)).catch((error: {code?: string}) => {
      if (error.code !== 'CHRONIK_NODE_FAILED') throw error
    })
  }

  async #perform(step: ScheduleStep, fired: Fired | undefined): Promise<Effect> {
    if (step.afterMs) await sleepUntil(this.#driver.now() + step.afterMs, this.#driver)
    this.#context.signal.throwIfAborted()
    const who = targetOf(step)
    const nodes = who && this.#resolve(who, step.partition, fired)
    if (nodes?.length === 0) return {outcome: 'refused', nodes, lines: ['no node has that role']}
    if (step.do !== 'burst')
      this.#baseline = {...this.#baseline, atMs: this.#context.now(), snapshot: this.#monitor.snapshot()}
    try {
      if (changesDisks(step)) this.#options.beforeDiskChange()
      this.#addToTimeline(step, nodes)
      const effect = await orRefused(() => this.#act(step, nodes))
      this.hasUnfinishedChange ||= changesNodes(step) && effect.outcome === 'unconfirmed'
      // After an error, later steps have nothing to refer to.
      if (effect.outcome !== 'applied' && effect.nodes.length === 0) return {...effect, nodes: nodes ?? []}
      if (step.name !== undefined) this.#named.set(step.name, {nodes: effect.nodes, faults: effect.faults ?? []})
      // A replaced node has caught up when the action returns, so every check applies to it.
      const mustRejoin = changesNodes(step) || ('rejoins' in step && step.rejoins)
      if (isDamage(step) && !mustRejoin) for (const node of effect.nodes) this.damaged.add(node)
      return effect
    } catch (error) {
      if ((error as {code?: string}).code !== 'CHRONIK_PROTOCOL') throw error
      throw new TypeError(`runSchedule: invalid step ${JSON.stringify(step)}. ${(error as Error).message}`)
    } finally {
      this.#monitor.recordStates()
    }
  }

  #addToTimeline(step: ScheduleStep, nodes: NodeId[] | undefined): void {
    const ended = endsProcess(step) ? nodes?.[0] : undefined
    const action = {...actionOf(step), ...(nodes && {who: {nodes}})} as Action
    if (definitionOf(step)) this.#timeline.add(actionArguments(action), ended)
    else if (isDamage(step)) this.#timeline.add(`${step.do} ${nodeNames(nodes ?? [])}`, ended)
  }

  #resolve(who: Target, partition: number | undefined, fired: Fired | undefined): NodeId[] {
    if (typeof who === 'object') {
      if ('nodes' in who) return who.nodes
      const nodes = this.#named.get(who.of)?.nodes ?? []
      return who.nth === undefined ? nodes : nodes.slice(who.nth, who.nth + 1)
    }
    const view = this.#monitor.view(partition)
    if (who === 'observed') return fired?.node ? [fired.node] : nodesWithRole('leader', view)
    if (who !== 'all') return nodesWithRole(who, view)
    return [...new Set([...nodesWithRole('replicas', view), ...this.#context.cluster.nodes.map(n => n.id)])]
  }

  async #act(step: ScheduleStep, nodes: NodeId[] | undefined): Promise<Effect> {
    const {cluster} = this.#context
    switch (step.do) {
      case 'wait':
        return applied([])
      case 'burst':
        this.#burst(step.writes, step.topics ?? 0)
        return applied([])
      case 'network':
        await this.#quick.changeNetwork(step.faults, step.adds)
        return applied([])
      case 'bounce':
        if (this.#quick.bounce(nodes ?? [])) return applied(nodes ?? [])
        return {outcome: 'refused', nodes: [], lines: ['another node is still restarting']}
      case 'rapid': {
        const {leaderChanges, patterns, rounds} = step
        const result = await this.#context.rapidFaults({leaderChanges, patterns, rounds, isOver: this.#options.isOver})
        if (!result.isHealthy) this.afterRapidFailure = {acceptsWrites: result.acceptsWrites}
        const nodes = cluster.nodes.map(n => n.id)
        return result.faults > 0 ? applied(nodes) : {outcome: 'refused', nodes, lines: ['no election could be timed']}
      }
      case 'start':
        return applied(await this.#start(nodes ?? cluster.nodes.map(n => n.id)))
      case 'undo': {
        const fault = this.#named.get(step.step)
        if (!fault) return {outcome: 'refused', nodes: [], lines: ['that step was skipped']}
        const faults = fault.faults.filter(name => cluster.snapshot().faults?.some(f => f.name === name))
        await (faults.length > 0 ? cluster.act({do: 'heal', faults}) : this.#start(fault.nodes))
        return applied(fault.nodes)
      }
      case 'wipe':
      case 'corrupt':
        return this.#damage(step.do, nodes ?? [])
      default: {
        const isOfPartition = step.do === 'transfer' && step.partition !== undefined && cluster.has('partition-raft')
        const group = isOfPartition && {group: this.#monitor.group(step.partition)}
        const action = {...actionOf(step), ...group, ...(nodes && {who: {nodes}})} as Action
        const {exitsOnDiskError} = contractOf(cluster.snapshot()).rules
        // A node that is about to exit must not be started by this action before its reboot.
        await this.#reboot(!exitsOnDiskError && mayStartNodes(action) ? nodes : [])
        if (action.do === 'disk' && !exitsOnDiskError) this.#impair(action.trouble, nodes ?? [])
        else if (action.do === 'disk' && action.trouble.eio) return this.#failDisks(action, nodes ?? [])
        return inject(this.#driver, action, this.#withinMs)
      }
    }
  }

  #impair(faults: DiskFaults, nodes: readonly NodeId[]): void {
    if (!causesErrors(faults)) return
    for (const {id, incarnation} of this.#context.cluster.snapshot().nodes.filter(n => nodes.includes(n.id))) {
      this.#impaired.set(id, incarnation)
      if (faults.eio?.on === 'sync') this.#failedDisks.add(id)
    }
  }

  /** After a disk error, a broker may exit late, or refuse writes until an operator restarts it. */
  async #killImpaired(): Promise<void> {
    const {cluster} = this.#context
    const nodes = cluster
      .snapshot()
      .nodes.flatMap(n => (this.#impaired.has(n.id) && this.#impaired.get(n.id) === n.incarnation ? n.id : []))
    if (nodes.length > 0) await cluster.act({do: 'kill', who: {nodes}, timeoutMs: 0})
  }

  /** Waits for the nodes to exit, which is expected only while the fault lasts. They may do so before responding. */
  async #failDisks(action: Action, nodes: NodeId[]): Promise<Effect> {
    for (const node of nodes) this.#failedDisks.add(node)
    const injecting = inject(this.#driver, action, this.#withinMs)
    await injecting.catch(() => undefined)
    const exited = await this.#monitor.until(() => this.#down(nodes).length === nodes.length, this.#withinMs)
    return exited ? applied(nodes) : injecting
  }

  /**
   * After a failed fsync, the page cache may hold data that never reaches the disk. The broker requires a restart of
   * the machine then (docs/internals/formats.md), which a power loss stands for.
   */
  async #reboot(evenIfRunning: readonly NodeId[] = []): Promise<void> {
    const {cluster} = this.#context
    const nodes = [...this.#failedDisks].filter(id => evenIfRunning.includes(id) || this.#down([id]).length > 0)
    if (nodes.length === 0 || cluster.snapshot().disk !== 'lossy') return
    for (const node of nodes) this.#failedDisks.delete(node)
    await cluster.act({do: 'kill', who: {nodes}, powerLoss: true, losesAll: true, timeoutMs: 0})
  }

  #down(nodes: readonly NodeId[]): NodeId[] {
    const views = this.#context.cluster.snapshot().nodes
    return nodes.filter(id => views.some(n => n.id === id && isDown(n)))
  }

  async #start(wanted: readonly NodeId[]): Promise<NodeId[]> {
    const {cluster} = this.#context
    const nodes = this.#down(wanted)
    if (nodes.length === 0) return nodes
    await this.#reboot()
    // A process that exits during its recovery reports nothing to compare the copy with.
    for (const id of this.#mayExitAgain ? [] : nodes) {
      await cluster.node(id).disk()
      this.restarted.add(id)
    }
    this.#baseline = {...this.#baseline, started: nodes}
    await cluster.start({nodes})
    return nodes
  }

  #burst(writes: number, count: number): void {
    const {cluster, load, seed, topics} = this.#context
    load.burst(writes)
    const brokers = nodesWithRole('replicas', this.#monitor.view(0))
    if (brokers.length === 0 || !cluster.has('kafka-protocol') || !cluster.has('create-topics')) return
    for (let n = 0; n < count; n++) {
      const name = `burst-${this.#options.number}-${this.#concurrent.length}-${seed.toString(36)}`
      this.#leaveRunning(topics.create(name, cluster.node(brokers[n % brokers.length])))
    }
  }

  async #damage(how: 'wipe' | 'corrupt', nodes: NodeId[]): Promise<Effect> {
    const {cluster, load, seed} = this.#context
    const random = new SeededRandom(seed)
    await cluster.act({do: 'kill', who: {nodes}, timeoutMs: 0})
    for (const {files} of nodes.map(id => cluster.node(id))) {
      if (how === 'wipe') {
        await files.wipe()
        continue
      }
      // Each kind of file is equally likely, however few there are of it.
      const patterns = distinct(files.damageable().map(({pattern}) => pattern))
      if (patterns.length === 0) return {outcome: 'refused', nodes, lines: ['the node has no file to damage']}
      const topic = load.group().replace(/\/\d+$/, '')
      const position = random.below(1_000) / 1_000
      const target = patternTarget(files, {pattern: oneOf(random, patterns), position, topic})
      if (target) await files.flip(target.file, target.at)
    }
    return applied(nodes)
  }
}

export function endsProcess(step: ScheduleStep): boolean {
  return ['kill', 'stop', 'restart', 'bounce', 'wipe', 'corrupt'].includes(step.do)
}

export function changesDisks(step: ScheduleStep): boolean {
  const isLossy = (step.do === 'kill' && step.powerLoss) || (step.do === 'disk' && causesErrors(step.trouble))
  return isLossy || isDamage(step) || changesNodes(step)
}

function mayStartNodes(action: Action): boolean {
  if (action.do === 'kill') return (action.at ?? action.afterStartMs ?? action.forMs) !== undefined
  return action.do === 'restart' || (action.do === 'stop' && action.forMs !== undefined)
}

function applied(nodes: NodeId[]): Effect {
  return {outcome: 'applied', nodes}
}
