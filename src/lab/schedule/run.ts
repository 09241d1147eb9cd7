import {isDown} from '../../base/contracts/supervisor-protocol.ts'
import type {NodeId} from '../../base/ids.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {nodeNames} from '../../base/node-names.ts'
import {DISK_CHECKS, HISTORY_CHECKS, TRANSACTION_CHECKS} from '../../checks/check-groups.ts'
import type {CheckName} from '../../checks/definitions/index.ts'
import type {ClusterState, LabContext, LoadSpec, Verdict} from '../api.ts'
import {Injector} from './injector.ts'
import {type Incident, incidentStepId, isFault, type Schedule, type ScheduleListener} from './model.ts'
import {ScheduleMonitor} from './monitor.ts'
import {scheduleError} from './validate.ts'

const RECOVERS = 'the cluster recovers after healing'

const RATE = 100
const WRITES = 10
/** A partition that has vanished gets only this share of the time to recover. */
const UNLISTED_SHARE = 0.15
const INVARIANTS: readonly CheckName[] = ['term-monotonic', 'vote-kept', 'commit-monotonic']
const AFTER_RESTART: readonly CheckName[] = [
  'records-valid',
  'log-without-holes',
  'hard-state-fits-log',
  'one-vote-per-term',
  'hard-state-recovered',
  'entries-recovered',
]

/**
 * Starts the workload, runs the incidents, and then checks the client history and the disks.
 * It is the whole body of a lab: the nodes of a temporary cluster are down afterwards.
 */
export async function runSchedule(
  context: LabContext,
  schedule: Schedule,
  listener: ScheduleListener = {},
): Promise<void> {
  const error = scheduleError(schedule)
  if (error !== undefined) throw new TypeError(`runSchedule: ${error}`)
  const {cluster, load, step} = context
  const spec: LoadSpec = {acks: cluster.acks, rate: RATE, ...schedule.load}
  await load.start(spec)
  await load.acknowledged(WRITES, {withinMs: 2 * cluster.failoverTimeoutMs, what: 'before any fault'})
  const run = new ScheduleRun(context, listener)
  try {
    for (const [at, incident] of schedule.incidents.entries())
      if (run.isHealthy && (at === 0 || !listener.isOver?.()))
        await step({id: incidentStepId(at), title: `incident ${at + 1}`}, () => run.incident(incident, at))
  } finally {
    await run.monitor.stop()
  }
  await step('client history', () => run.checkHistory(spec))
  if (cluster.isTemporary && cluster.has('disk-reader') && run.damaged.size === 0)
    await step('disks', () => run.checkDisks())
}

class ScheduleRun {
  readonly monitor: ScheduleMonitor
  /** A node with damaged files may refuse to start or forget its state, so only what clients see is checked then. */
  readonly damaged = new Set<NodeId>()
  /** No loss is known, and the cluster has recovered from every incident. */
  isHealthy = true
  readonly #context: LabContext
  readonly #listener: ScheduleListener

  constructor(context: LabContext, listener: ScheduleListener) {
    this.#context = context
    this.#listener = listener
    this.monitor = new ScheduleMonitor(context, state => listener.state?.(state))
  }

  async incident(steps: Incident, incident: number): Promise<void> {
    const {check, note} = this.#context
    const injector = new Injector(this.#context, this.monitor, incident, this.#listener.isOver)
    const skipped: string[] = []
    for await (const effect of injector.run(steps)) {
      this.#listener.step?.(effect)
      const step = steps[effect.step]
      if (!isFault(step)) continue
      if (effect.skipped !== undefined) skipped.push(`${step.do}: ${effect.skipped}`)
      // Rapid faults write their own note.
      if (step.do !== 'rapid') note(`${step.do} ${effect.skipped === undefined ? nodeNames(effect.nodes) : 'skipped'}`)
    }
    await injector.end()
    for (const node of injector.damaged) this.damaged.add(node)
    if (skipped.length > 0 && skipped.length === steps.filter(isFault).length)
      check.that('a fault takes effect', undefined, {expected: 'at least one', seen: skipped.join('; ')})
    const recovery = await this.#checkRecovery()
    const ofNodes =
      this.damaged.size > 0
        ? []
        : [...this.#eventChecks(), ...INVARIANTS, ...(injector.restarted.size > 0 ? AFTER_RESTART : [])]
    // A reused offset reveals a loss without a final read, so the run ends with the incident that caused it.
    // Other failures do not end it, or a frequent one would hide the rest.
    const [offsets] = await check('one-record-per-offset', ...ofNodes)
    this.isHealthy = recovery.result === 'pass' && offsets.result !== 'fail'
  }

  /** The check of leaders is unknown until one was elected. */
  #eventChecks(): CheckName[] {
    const names: CheckName[] = ['no-unexpected-exit']
    if (this.monitor.latest?.changes.some(change => change.role === 'leader')) names.push('one-leader-per-term')
    return names
  }

  async #checkRecovery(): Promise<Verdict> {
    const {check, cluster, load, now} = this.#context
    const withinMs = 2 * cluster.failoverTimeoutMs
    const began = {ms: now(), progress: load.progress()}
    let behind = cluster.nodes.filter(n => !this.damaged.has(n.id)).map(({id, caughtUp}) => ({id, caughtUp}))
    const idle = (): number[] => load.progress().flatMap((n, p) => (n < began.progress[p] + WRITES ? p : []))
    let listedAtMs = began.ms
    const outcome = await this.monitor.until(() => {
      if (idle().length === 0) this.monitor.querySoon()
      const state = this.monitor.latest
      if (!state || state.atMs < began.ms) return undefined
      if (state.snapshot.nodes.some(n => isDown(n) && !this.damaged.has(n.id))) return 'a node exited'
      behind = behind.filter(n => !n.caughtUp(state))
      if (behind.length > 0 || !idle().some(p => this.#isUnlisted(load.group(p), state))) listedAtMs = now()
      if (timeoutClock.countedSince(listedAtMs) > UNLISTED_SHARE * withinMs) return 'no node knows the partition'
      return behind.length === 0 && idle().length === 0 && 'recovered'
    }, withinMs)
    const expected = `every node catches up and every partition accepts writes within ${withinMs / 1_000} s`
    // An exit and a lost partition are reported by their own checks.
    if (outcome) return check.that(RECOVERS, outcome === 'recovered' || undefined, {expected, seen: outcome})
    const excuse = this.damaged.size > 0 ? 'files were damaged' : timeoutClock.describeBusySince(began.ms)
    const seen = [
      behind.length > 0 && `${nodeNames(behind.map(n => n.id))} did not catch up`,
      idle().length > 0 && `no writes to partition ${idle().join(', ')}`,
      excuse,
    ]
    return check.that(RECOVERS, excuse ? undefined : false, {expected, seen: seen.filter(Boolean).join('; ')})
  }

  #isUnlisted(group: string, {readings}: ClusterState): boolean {
    if (!this.#context.cluster.has('partition-leaders')) return false
    return !readings.some(
      ({live}) =>
        live?.groups.some(g => g.group === group) || live?.partitions.some(p => `${p.topic}/${p.partition}` === group),
    )
  }

  async checkHistory(spec: LoadSpec): Promise<void> {
    const {check, cluster, load, note} = this.#context
    const within = {withinMs: cluster.failoverTimeoutMs}
    const names: CheckName[] = [...HISTORY_CHECKS]
    if (spec.groups) names.push('group-offsets-kept')
    if (spec.keys) names.push('newest-value-stays')
    if (spec.transactions) names.push(...TRANSACTION_CHECKS)
    if (this.isHealthy) {
      // The faults may have left every earlier operation without a response.
      if (spec.transactions && cluster.has('transactions')) await load.committed(1, within)
      if (spec.background && load.operationTypes.includes('topic'))
        await load.after('topic', async () => undefined, within)
    }
    const history = await load.stop()
    if (this.damaged.size === 0) {
      await cluster.topics()
      names.push(...history.backgroundChecks, 'same-topics', 'same-state', ...this.#eventChecks())
    }
    await check(...new Set(names))
    check.workloads()
    note(history.summary)
    // Before the last step kills all nodes. After a failed recovery there is no healthy cluster to compare.
    if (this.isHealthy) await check.replicas()
  }

  async checkDisks(): Promise<void> {
    const {check, cluster} = this.#context
    // Not a power loss, even on lossy disks: that could exceed the engine's promise.
    await cluster.act({do: 'kill', who: {role: 'all'}, timeoutMs: 0})
    const disks = await cluster.disks()
    await check(...DISK_CHECKS)
    if (disks.some(disk => disk.groups.some(group => group.snapshot.index > 0))) await check('snapshots-valid')
  }
}
