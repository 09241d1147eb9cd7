// Turns a timeline into tasks, the most promising first.
import type {NodeId} from '../../base/ids.ts'
import {type Culprit, culprit} from '../../crash/diagnosis/causes.ts'
import {isChange, type Step} from '../../crash/model/disk-history.ts'
import {nameOfSite, TEARS, type Variant} from '../../crash/model/power-loss.ts'
import {isSync, siteOf} from '../../crash/trace/sites.ts'
import type {CrashSelector} from './api.ts'
import {errorsFor, runWithError, runWithKills, stepsAfterError, type Target} from './experiments.ts'
import {type Context, contextsOf, earlyAcknowledgements, type Occurrence} from './occurrences.ts'
import type {Script} from './scenario.ts'
import type {SessionOptions} from './session.ts'
import {type CrashState, killAfter, killAt, killDuring, type Timeline} from './timeline.ts'
import type {TracedCluster} from './traced-cluster.ts'

/** A kill, and how it becomes a power loss. The survivors are chosen when it is run, around the bugs known by then. */
export interface Attempt {
  kill: CrashState
  variant?: Variant
  /** All nodes lose power, and not only the one whose site is tested. */
  onAllNodes?: boolean
  /** How many records are written after the recovery, if more than usual. */
  writes?: number
}

export interface Task {
  /** The same for equal tasks of different clusters. */
  key: string
  rank: number
  /** Shared with the tasks that try the same fault at the same site, and at files of that name in any directory. */
  families: string[]
  site: string
  selector: Required<CrashSelector>
  suspicion?: Culprit
  attempts(cluster: TracedCluster): Attempt[] | Promise<Attempt[]>
}

export interface PlanOptions extends SessionOptions {
  /** Absent: the engine promises nothing after a power loss. `one-node`: it may lose records then. */
  powerLoss?: 'one-node' | 'all-nodes'
  /** How many occurrences of each context are tried. */
  occurrences: number
}

/** Lower ranks run first. The search raises a rank for each task of the same family that has run. */
const RANK = {suspicious: 0, crash: 1, error: 1.4, variant: 1.6, allNodes: 1.8, longRecovery: 1.9, occurrence: 4}
/** With records to lose, a crash can do more harm. */
const RANK_WITHOUT_RECORDS = 0.6
const RANK_SECOND_CRASH = 0.1
const EARLY_ACKNOWLEDGEMENTS_MAX = 3
const UNSYNCED_SITES_MAX = 6
const LONG_RECOVERY_WRITES_MAX = 1_000

export function planTasks(timeline: Timeline, script: Script, options: PlanOptions): Task[] {
  const contexts = contextsOf(timeline)
  const counts = new Map<string, number>()
  for (const {site, occurrences} of contexts) counts.set(site, (counts.get(site) ?? 0) + occurrences.length)
  // Rare operations are the less tested ones.
  const tasks = contexts.flatMap(context =>
    new ContextPlan(timeline, script, context, options).tasks(Math.log10(counts.get(context.site) ?? 1) / 100),
  )
  return [...(timeline.origin ? [] : wholeTraceTasks(timeline, options)), ...tasks]
}

function selectorOf(timeline: Timeline, step: Step, fault: Task['selector']['fault']): Task['selector'] {
  const {call, file} = siteOf(step.operation)
  return {call, file, during: timeline.phaseOf(step), fault}
}

/** Crashes at an early acknowledgement, and power losses after the clean stop. */
function wholeTraceTasks(timeline: Timeline, options: PlanOptions): Task[] {
  const task = (key: string, suspicion: Culprit, attempt: Attempt): Task => ({
    key,
    rank: RANK.suspicious,
    families: [suspicion.cause],
    site: nameOfSite(suspicion.step),
    selector: selectorOf(timeline, suspicion.step, attempt.variant ? 'power-loss' : 'kill'),
    suspicion,
    attempts: () => [attempt],
  })
  const powerLoss = {variant: {loses: 'everything', fileSystem: 'ext4' as const}, onAllNodes: true} as const
  const early = earlyAcknowledgements(timeline, options.replicas)
  const ofPhases = timeline.phases.flatMap(({name}) =>
    (['acknowledged-before-write', 'not-synced'] as const).flatMap(cause =>
      early
        .filter(({suspicion}) => suspicion.cause === cause && timeline.phaseOf(suspicion.step) === name)
        .filter(() => cause !== 'not-synced' || options.powerLoss === 'all-nodes')
        .slice(0, EARLY_ACKNOWLEDGEMENTS_MAX)
        .map(({atMs, node, suspicion}, nth) => {
          const attempt = {kill: killAt(timeline, node, atMs), ...(cause === 'not-synced' && powerLoss)}
          return task(`${cause} ${name} ${nth}`, suspicion, attempt)
        }),
    ),
  )
  const atExit = [...timeline.disks].flatMap(([node, disk]) => {
    const write = disk.unsyncedAt(disk.steps.length).findLast(step => step.operation.kind === 'write')
    if (!write || !options.powerLoss) return []
    const attempt = {kill: killAt(timeline, node, timeline.endedAtMs), ...powerLoss}
    return task('exit', culprit('unsynced-at-exit', write), {...attempt, onAllNodes: options.powerLoss === 'all-nodes'})
  })
  const ofNames = [...timeline.disks].flatMap(([node, {steps}]) => {
    const name = steps.findLast(step => step.entries.length > 0 && step.durableAt >= steps.length)
    if (!name || options.powerLoss !== 'all-nodes') return []
    const kill = killAt(timeline, node, timeline.endedAtMs)
    return task('names', culprit('directory-not-synced', name), {
      kill,
      variant: {loses: 'everything', fileSystem: 'posix'},
      onAllNodes: true,
    })
  })
  return [...ofPhases, ...atExit, ...ofNames]
}

/** The tasks for one context of a site. */
class ContextPlan {
  readonly #context: Context
  readonly #penalty: number
  readonly #timeline: Timeline
  readonly #script: Script
  readonly #options: PlanOptions
  /** The third occurrence: by then some of the records before it are acknowledged, and the disk is still small. */
  readonly #main: Occurrence
  readonly #records: number

  constructor(timeline: Timeline, script: Script, context: Context, options: PlanOptions) {
    this.#context = context
    this.#timeline = timeline
    this.#script = script
    this.#options = options
    this.#main = context.occurrences[Math.min(2, context.occurrences.length - 1)]
    this.#records = timeline.acknowledgedBy(this.#main.step.operation.endedMs).length
    this.#penalty = (this.#records === 0 ? RANK_WITHOUT_RECORDS : 0) + (timeline.origin ? RANK_SECOND_CRASH : 0)
  }

  tasks(extraRank: number): Task[] {
    const {key, site, suspicion, occurrences} = this.#context
    const tasks: Task[] = []
    const add = (name: unknown, rank: number, fault: Task['selector']['fault'], attempts: Task['attempts']): void => {
      const isSuspicious = suspicion !== undefined && rank === RANK.crash
      tasks.push({
        key: JSON.stringify([key, this.#records > 0, name]),
        rank: (isSuspicious ? RANK.suspicious : rank) + this.#penalty + extraRank,
        families: [site, site.replace(/ .*\//, ' ')].map((where, kind) =>
          JSON.stringify([kind, where, this.#timeline.origin !== undefined, this.#records > 0, isSuspicious, name]),
        ),
        site,
        selector: selectorOf(this.#timeline, this.#main.step, fault),
        suspicion,
        attempts,
      })
    }
    const further = occurrences.filter(other => other !== this.#main).reverse()
    for (const [nth, occurrence] of [this.#main, ...further].slice(0, this.#options.occurrences).entries())
      for (const [rank, variant] of this.#crashes(occurrence))
        add([nth, variant], nth === 0 ? rank : RANK.occurrence, variant ? 'power-loss' : 'kill', () => [
          this.#attempt(occurrence, variant),
        ])
    const {step} = this.#main
    if (step.operation.isMapped) return tasks
    const target = {timeline: this.#timeline, script: this.#script, ...occurrences[0]}
    for (const error of errorsFor(step))
      add(error, RANK.error, 'error', async cluster =>
        this.#afterError(await runWithError(cluster, target, error, this.#options), target.node),
      )
    if (this.#timeline.disks.size > 1)
      add('all nodes', RANK.allNodes, 'all-nodes', cluster => this.#onAllNodes(cluster, target))
    if (step.entries.length > 0 && !this.#timeline.origin && this.#records > 0) {
      // The files that a crash leaves behind may matter only when the same operation comes again.
      const writes = Math.min(this.#records + 10, LONG_RECOVERY_WRITES_MAX)
      add('long', RANK.longRecovery, 'kill', () => [{...this.#attempt(this.#main), writes}])
    }
    return tasks
  }

  /** A kill, and each power loss that differs from it. */
  *#crashes({step, unsyncedSites, committedSites}: Occurrence): Generator<[rank: number, variant?: Variant]> {
    if (isChange(step)) yield [RANK.crash]
    if (!this.#options.powerLoss) return
    const fileSystem = 'ext4'
    if (unsyncedSites.length > 0) yield [RANK.crash, {loses: 'everything', fileSystem}]
    if (step.operation.kind === 'write') for (const loses of TEARS) yield [RANK.variant, {loses, fileSystem}]
    if (unsyncedSites.length > 1)
      yield [this.#context.suspicion ? RANK.crash : RANK.variant, {loses: 'data', fileSystem}]
    for (const site of unsyncedSites.slice(0, UNSYNCED_SITES_MAX))
      for (const loses of ['site', 'from-site', 'write'] as const) yield [RANK.variant, {loses, site, fileSystem}]
    if (committedSites.length > 0) yield [RANK.variant, {loses: 'everything', fileSystem: 'posix'}]
    for (const site of committedSites.slice(0, UNSYNCED_SITES_MAX))
      yield [RANK.variant, {loses: 'site', site, fileSystem: 'posix'}]
  }

  #attempt({node, step}: Pick<Occurrence, 'node' | 'step'>, variant?: Variant): Attempt {
    const timeline = this.#timeline
    if (!variant) return {kill: killAfter(timeline, node, step)}
    const isTear = TEARS.some(tear => tear === variant.loses)
    const kill = isTear ? killDuring(timeline, node, step) : killAfter(timeline, node, step, () => true)
    return {kill, variant, onAllNodes: variant.loses === 'everything' && this.#options.powerLoss === 'all-nodes'}
  }

  /** A failed fsync does harm only with a power loss, and a program may rely on one before it restarts. */
  #afterError(timeline: Timeline | undefined, node: NodeId): Attempt[] {
    if (!timeline) return []
    const steps = stepsAfterError(timeline, node)
    const losesPages = steps.length > 0 && isSync(steps[0].operation) && !steps[0].operation.isDirectory
    const variant =
      losesPages && this.#options.powerLoss ? ({loses: 'nothing', fileSystem: 'ext4' as const} as const) : undefined
    return steps.map(step => ({kill: killAfter(timeline, node, step), variant}))
  }

  async #onAllNodes(cluster: TracedCluster, target: Target): Promise<Attempt[]> {
    const timeline = await runWithKills(cluster, target, this.#options)
    if (!timeline) return []
    const kill = killAt(timeline, target.node, timeline.endedAtMs)
    const variants = (['everything', 'data', 'prefix', 'zeros'] as const).map(loses => ({
      loses,
      fileSystem: 'ext4' as const,
    }))
    const losses = this.#options.powerLoss === 'all-nodes' ? variants : []
    return [{kill}, ...losses.map(variant => ({kill, variant, onAllNodes: true}))]
  }
}
