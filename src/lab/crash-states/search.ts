// Runs the tasks of a plan on one or more clusters, and collects the bugs that they show.

import {utf8} from '../../base/bytes.ts'
import {crc32} from '../../base/crc32.ts'
import type {FileSystemModel} from '../../contracts/power-loss.ts'
import {type Culprit, culpritOfKill, culpritOfLoss, keyOf} from '../../crash/diagnosis/causes.ts'
import type {DiskHistory, Step} from '../../crash/model/disk-history.ts'
import {fileSystemsOf, TEARS} from '../../crash/model/power-loss.ts'
import type {CrashSelector} from './api.ts'
import {type Diagnosis, diagnose, type Failure} from './diagnosis.ts'
import {runWithKills} from './experiments.ts'
import {type Attempt, type PlanOptions, planTasks, type Task} from './plan.ts'
import {type RecoveryOptions, recover, recoveryScript} from './recovery.ts'
import type {Script} from './scenario.ts'
import {type CrashState, killAt, type Timeline, withPowerLoss} from './timeline.ts'
import type {TracedCluster} from './traced-cluster.ts'

/** A cluster with its own trace. Data directories hold ports and paths, so clusters cannot share one. */
export interface Worker {
  cluster: TracedCluster
  timeline: Timeline
  script: Script
}

export interface Finding extends Diagnosis {
  /** How often its state did harm, and how often it was tried. */
  failed: number
  tried: number
  isPossibleOnExt4: boolean
  /** It may come from changes to mapped files that the trace does not show. */
  isUnconfirmed: boolean
  /** Time ran out during its diagnosis, so the cause is a guess. */
  isGuess: boolean
  /** Of the task that found it. */
  selector: CrashSelector | undefined
}

export interface SearchOptions extends PlanOptions, RecoveryOptions {
  fileSystem?: FileSystemModel
  only?: CrashSelector
  /** The first bug ends the search. */
  failFast?: boolean
  shard?: {index: number; count: number}
}

const FINDINGS_MAX = 8
const REPEATS = 2
/** One fault is tried in at most this many contexts of a site. It bounds the memory: a task retains its timeline. */
const FAMILY_MAX = 32
const RELATED_STEPS = 6
/** Added to a task's rank each time that the number of tasks run in its family doubles. */
const RANK_PER_DOUBLING = 0.7
/** A bug that is found late gets this share of the time limit for its diagnosis. */
const DIAGNOSIS_SHARE = 0.1

export class Search {
  readonly findings = new Map<string, Finding>()
  /** For each site, the faults that apply, and whether each was tried. */
  readonly sites = new Map<string, Map<Task['selector']['fault'], boolean>>()
  /** Patterns that were tried. */
  readonly suspicions = new Map<string, Culprit>()
  readonly startsMs: number[] = []
  states = 0
  /** States that timed out once, and not when they were repeated. */
  flaky = 0
  /** Tasks that there was no time for. */
  left = 0
  readonly #options: SearchOptions
  readonly #claimed = new Set<string>()
  /** How many tasks of each family have run. */
  readonly #runs = new Map<string, number>()
  readonly #results = new WeakMap<Timeline, Map<string, Failure | undefined>>()
  #deadlineMs = Infinity
  #overtimeMs = 0
  #longestMs = 0
  #isStopped = false

  constructor(options: SearchOptions) {
    this.#options = options
  }

  /** No task begins that would end after this time. */
  endBy(deadlineMs: number): void {
    this.#deadlineMs = deadlineMs
    this.#overtimeMs = (deadlineMs - performance.now()) * DIAGNOSIS_SHARE
  }

  /** A program that does not fsync one directory rarely fsyncs the others, and each finding takes long to reduce. */
  get omitsNames(): boolean {
    return [...this.findings.values()].some(one => one.culprit?.cause === 'directory-not-synced')
  }

  get untriedSites(): string[] {
    return [...this.sites].flatMap(([site, faults]) => ([...faults.values()].includes(true) ? [] : site))
  }

  stop(): void {
    this.#isStopped = true
  }

  get isOver(): boolean {
    const {only, failFast, signal} = this.#options
    const hasEnough = this.findings.size >= (only || failFast ? 1 : FINDINGS_MAX)
    return this.#isStopped || hasEnough || signal.aborted || performance.now() + this.#longestMs > this.#deadlineMs
  }

  /** A restart after the clean stop. If that does harm, so would most crashes, and the search ends. */
  async tryCleanRestart(worker: Worker): Promise<Task[]> {
    const {timeline, cluster} = worker
    const tasks = await this.#try(worker, {kill: killAt(timeline, cluster.nodes[0].id, timeline.endedAtMs)})
    if (this.findings.size > 0) this.stop()
    return tasks
  }

  async run(worker: Worker, known: Task[] = []): Promise<void> {
    let queue: Task[] = []
    const keysByFamily = new Map<string, Set<string>>()
    const enqueue = (tasks: Task[]): void => {
      for (const task of tasks) {
        const {key, families, site, selector} = task
        const keys = keysByFamily.get(families[0]) ?? new Set()
        if (keys.has(key) || keys.size >= FAMILY_MAX) continue
        keysByFamily.set(families[0], keys.add(key))
        const faults = this.sites.get(site) ?? new Map()
        this.sites.set(site, faults.set(selector.fault, faults.get(selector.fault) ?? false))
        queue.push(task)
      }
    }
    enqueue([...planTasks(worker.timeline, worker.script, this.#options), ...known].filter(task => this.#selects(task)))
    while (!this.isOver) {
      queue = queue.filter(task => !this.#claimed.has(task.key))
      if (queue.length === 0) return
      const task = queue.reduce((best, other) => (this.#rankOf(other) < this.#rankOf(best) ? other : best))
      this.#claimed.add(task.key)
      for (const family of task.families) this.#runs.set(family, (this.#runs.get(family) ?? 0) + 1)
      for (const attempt of await task.attempts(worker.cluster)) {
        if (this.isOver) break
        enqueue((await this.#try(worker, attempt, task)).filter(next => this.#isInShard(next)))
      }
    }
    this.left = Math.max(this.left, new Set(queue.map(task => task.key).filter(key => !this.#claimed.has(key))).size)
  }

  /** So each fault is tried at each site before one is tried in many contexts. */
  #rankOf({rank, families}: Task): number {
    const doublings = families.reduce((sum, family) => sum + Math.log2(1 + (this.#runs.get(family) ?? 0)), 0)
    return rank + (RANK_PER_DOUBLING * doublings) / families.length
  }

  #selects(task: Task): boolean {
    const wanted = Object.entries(this.#options.only ?? {}) as Array<[keyof CrashSelector, string | undefined]>
    return (
      this.#isInShard(task) &&
      wanted.every(([field, value]) => (value ?? task.selector[field]) === task.selector[field])
    )
  }

  #isInShard({site}: Task): boolean {
    const {index = 1, count = 1} = this.#options.shard ?? {}
    return crc32(utf8(site)) % count === index - 1
  }

  /** Returns the tasks for a second crash, during this recovery. */
  async #try(worker: Worker, attempt: Attempt, task?: Task): Promise<Task[]> {
    const state = this.#stateOf(attempt)
    if (!state) return []
    if (task) this.sites.get(task.site)?.set(task.selector.fault, true)
    // After a crash, a repair looks like a bug: a torn tail is truncated in place.
    if (task?.suspicion && !state.timeline.origin) this.suspicions.set(keyOf(task.suspicion), task.suspicion)
    if (this.#resultsOf(state).has(identityOf(state, attempt.writes))) return []
    const {failure, timeline} = await this.#recover(worker, state, attempt.writes)
    if (failure) await this.#investigate(worker, failure, attempt.writes, task?.selector)
    if (failure || state.timeline.origin || attempt.writes) return []
    return planTasks(timeline, recoveryScript, {...this.#options, occurrences: 1})
  }

  /** Undefined: the attempt does not apply, or would only show a known bug again. */
  #stateOf({kill, variant, onAllNodes}: Attempt): CrashState | undefined {
    const {timeline, node, step} = kill
    const isKnown = step && !timeline.injected && this.findings.has(keyOf(culpritOfKill(timeline.disk(node), step)))
    if (!variant) return isKnown ? undefined : kill
    if (variant.fileSystem === 'posix' && this.omitsNames) return undefined
    const nodes = onAllNodes ? [...timeline.disks.keys()] : [node]
    const whole = withPowerLoss(kill, variant, nodes)
    if (!whole) return undefined
    const isTorn = TEARS.some(tear => tear === variant.loses)
    const onExt4 = isOnExt4(whole)
    // A bug that is known only beyond ext4 is tried again with a state that ext4 can leave.
    const spares = (disk: DiskHistory, cut: number, lost: Step): boolean => {
      const known = this.#knownAs(culpritOfLoss(disk, cut, lost, {isTorn}), disk)
      return known !== undefined && (known.isPossibleOnExt4 || !onExt4)
    }
    const state = this.findings.size === 0 ? whole : withPowerLoss(kill, variant, nodes, spares)
    return state && this.#isAllowed(state) ? state : undefined
  }

  #isAllowed(state: CrashState): boolean {
    return this.#options.fileSystem !== 'ext4' || isOnExt4(state)
  }

  /** What follows the site of a known bug belongs to it: a change to the same file, or the rest of an update. */
  #knownAs(culprit: Culprit, disk: DiskHistory): Finding | undefined {
    const before = disk.steps.slice(Math.max(0, culprit.step.index - RELATED_STEPS), culprit.step.index)
    const related = before
      .map(step => culpritOfKill(disk, step))
      .filter(other => other.file === culprit.file || culprit.cause === 'not-atomic')
    // A record that is acknowledged before its write is also acknowledged before its fsync.
    const early = culprit.cause === 'not-synced' ? [{...culprit, cause: 'acknowledged-before-write'} as const] : []
    return [culprit, ...related, ...early].map(one => this.findings.get(keyOf(one))).find(Boolean)
  }

  async #recover({cluster}: Worker, state: CrashState, writes?: number) {
    const beganMs = performance.now()
    const {harm, timeline, startMs} = await recover(cluster, state, this.#options, writes)
    const failure = harm && {state, harm}
    const [results, identity] = [this.#resultsOf(state), identityOf(state, writes)]
    if (!results.has(identity)) this.states++
    results.set(identity, failure)
    if (startMs !== undefined && writes === undefined) {
      this.startsMs.push(startMs)
      this.#longestMs = performance.now() - beganMs
    }
    return {failure, timeline}
  }

  #resultsOf({timeline}: CrashState): Map<string, Failure | undefined> {
    const results = this.#results.get(timeline) ?? new Map()
    this.#results.set(timeline, results)
    return results
  }

  get #hasTime(): boolean {
    return performance.now() + this.#longestMs < this.#deadlineMs + this.#overtimeMs
  }

  async #investigate(worker: Worker, failure: Failure, writes?: number, selector?: CrashSelector): Promise<void> {
    const again = async (state: CrashState): Promise<Failure | undefined> =>
      (await this.#recover(worker, state, writes)).failure
    const similar = (): Finding[] => [...this.findings.values()].filter(one => one.harm.isLike(failure.harm))
    // Such a bug shows at every later site.
    if (similar().some(one => one.culprit?.cause === 'not-recovered')) return
    if (failure.harm.kind === 'timeout' && !(await again(failure.state))) return void this.flaky++
    let isGuess = false
    const diagnosis = await diagnose(failure, async state => {
      if (!state || !this.#isAllowed(state)) return undefined
      const [results, identity] = [this.#resultsOf(state), identityOf(state, writes)]
      isGuess ||= !results.has(identity) && !this.#hasTime
      if (!results.has(identity)) return isGuess ? undefined : again(state)
      const harm = results.get(identity)?.harm
      return harm && {state, harm}
    })
    const {state, culprit} = diagnosis
    if ((isGuess || culprit?.cause === 'not-recovered') && similar().length > 0) return
    const known = culprit ? this.#knownAs(culprit, state.timeline.disk(state.node)) : this.findings.get('')
    const isPossibleOnExt4 = isOnExt4(state) || isOnExt4(failure.state)
    if (known && (known.isPossibleOnExt4 || !isPossibleOnExt4)) return
    if (culprit?.cause === 'directory-not-synced' && !isPossibleOnExt4 && this.omitsNames) return
    const finding = {...diagnosis, failed: 1, tried: 1, isPossibleOnExt4, isUnconfirmed: false, isGuess, selector}
    const key = known?.culprit ?? culprit
    this.findings.set(key ? keyOf(key) : '', finding)
    for (; finding.tried <= REPEATS && this.#hasTime; finding.tried++) if (await again(state)) finding.failed++
    finding.isUnconfirmed = !(await this.#isConfirmed(worker, state))
  }

  /**
   * A kill state lacks what was written through a mapping since the last sync. An engine that fsyncs must survive that
   * too, as in a power loss. For another one, a real kill has to do the same harm.
   */
  async #isConfirmed(worker: Worker, {timeline, node, step, losses}: CrashState): Promise<boolean> {
    const isExact = timeline.disk(node).mapped.size === 0 || timeline.injected !== undefined
    if (isExact || this.#options.fsyncs || losses.size > 0 || !step) return true
    const script = timeline.origin ? recoveryScript : worker.script
    const killed = await runWithKills(worker.cluster, {timeline, script, node, step}, this.#options)
    return killed !== undefined && !!(await this.#recover(worker, killAt(killed, node, killed.endedAtMs))).failure
  }
}

function isOnExt4(state: CrashState | undefined): boolean {
  if (!state) return true
  const {timeline, losses, cuts} = state
  const own = [...losses].every(([node, loss]) =>
    fileSystemsOf(timeline.disk(node), cuts.get(node) ?? 0, loss).includes('ext4'),
  )
  return own && isOnExt4(timeline.origin)
}

/** Equal for states of one timeline with the same disks and acknowledgements. */
function identityOf({timeline, atMs, cuts, losses}: CrashState, writes?: number): string {
  const lost = [...losses].map(([node, loss]) => [node, [...loss].map(([step, remainder]) => [step.index, remainder])])
  return JSON.stringify([[...cuts], timeline.acknowledgedBy(atMs).length, lost, writes])
}
