// Checks kills and power losses on the crashed node alone, and hands one state for each cause of damage to the cluster.

import type {Ending} from '../../../base/contracts/work.ts'
import type {NodeId} from '../../../base/ids.ts'
import {siteName} from '../../../disk/tracer/sites.ts'
import {Checker} from '../check/checker.ts'
import type {TaskCheck} from '../check/interfaces.ts'
import {type Diagnosis, diagnose} from '../diagnosis/diagnose.ts'
import {keyOf} from '../diagnosis/patterns.ts'
import {type Crash, stateOf, type Task, type TaskGroup} from '../plan/task.ts'
import type {SearchState} from '../search-state.ts'
import type {CheckOutcome, Failure, LoneNodes} from '../subject.ts'
import type {CrashState, Timeline} from '../trace/timeline.ts'
import type {LocalDamage} from './local-damage.ts'
import {LoneCheck, type LoneOutcome} from './lone-check.ts'

/** For the trace of one node. More of them show damage to records that exist only briefly. */
const REFERENCES = {required: 6, optional: 48}
/** A group is left to the cluster after so many states that did not pass. */
const SETBACKS_MAX = 2
const SCOPE = {skipped: []}

/** Checks a state that has damaged a lone node on the cluster. */
export type Confirm = (
  diagnosis: Diagnosis,
  crash: Crash,
  group: TaskGroup,
) => Promise<CheckOutcome['result'] | undefined>

export class Screen implements TaskCheck {
  readonly activity = 'screen'
  readonly #search: SearchState
  readonly #nodes: LoneNodes
  readonly #confirm: Confirm
  readonly #lone: LoneCheck
  readonly #setbacks = new WeakMap<TaskGroup, number>()
  readonly #neededPeers = new Map<NodeId, number>()
  #disks = 0

  constructor(nodes: LoneNodes, search: SearchState, confirm: Confirm) {
    const {options, ledger} = search
    this.#search = search
    this.#nodes = nodes
    this.#confirm = confirm
    this.#lone = new LoneCheck(nodes, {
      fsyncs: options.powerLoss === 'all-nodes',
      hasUnsyncedMetadata: options.hasUnsyncedMetadata,
      references: () => REFERENCES[ledger.pending > 0 ? 'required' : 'optional'],
      onNewDisk: () => this.#disks++,
    })
  }

  /** The number of different disks that it has started. */
  get starts(): number {
    return this.#disks
  }

  /** Otherwise a pass says little more than that the node starts. */
  get showsWrites(): boolean {
    return this.#lone.seesWrites
  }

  canStart(timeline: Timeline): boolean {
    return this.#nodes.accepts?.(timeline) ?? true
  }

  /** Finds out whether a lone node shows the writes of this timeline. */
  async add(timeline: Timeline): Promise<void> {
    if (this.canStart(timeline) && !timeline.origin && this.#nodes.mayShowRecords !== false)
      await this.#lone.readEnd(timeline)
  }

  /** Returns a check that gives a task to `cluster` only if the lone node has no evidence about it. */
  before(cluster: TaskCheck): TaskCheck {
    return {
      activity: this.activity,
      run: async (group, task, isRequired) => (await this.run(group, task)) ?? cluster.run(group, task, isRequired),
    }
  }

  accepts(group: TaskGroup): boolean {
    return (this.#setbacks.get(group) ?? 0) < SETBACKS_MAX
  }

  /** Only checks a state, and follows up nothing. Undefined: the lone node has no evidence about it. */
  async resultOf(state: CrashState): Promise<'pass' | 'fail' | undefined> {
    await this.add(state.timeline)
    if (!this.canStart(state.timeline) || !this.showsWrites) return undefined
    const outcome = await this.#check(state)
    if (outcome.result === 'pass') return outcome.hasEvidence ? 'pass' : undefined
    return outcome.result === 'fail' ? 'fail' : undefined
  }

  /** Undefined: only the cluster can decide it. */
  async run(group: TaskGroup, task: Task): Promise<Ending | undefined> {
    const action = task.action()
    this.#search.results.addSuspicion(group, task)
    return 'kill' in action ? this.#try(action, group) : undefined
  }

  /** Only starts the crashed node. False: it does not start. Undefined: it often needs its peers for that. */
  async startsAlone(group: TaskGroup, task: Task): Promise<boolean | undefined> {
    const crash = task.action()
    if (!('kill' in crash) || (this.#neededPeers.get(crash.kill.node) ?? 0) >= SETBACKS_MAX) return undefined
    const state = stateOf({...crash, onAllNodes: false}, lost => this.#search.isKnownToHarm(lost, group))
    const disksBefore = this.#disks
    const starts = await this.#lone.starts(state)
    this.#search.results.counts.started += this.#disks - disksBefore
    return starts
  }

  /** The node of this task has started among its peers, but not alone. */
  noteNeededPeers({action}: Task): void {
    const crash = action()
    if ('kill' in crash) this.#neededPeers.set(crash.kill.node, (this.#neededPeers.get(crash.kill.node) ?? 0) + 1)
  }

  async #check(state: CrashState): Promise<LoneOutcome> {
    const disksBefore = this.#disks
    const outcome = await this.#lone.check(state)
    this.#search.results.counts.screened += this.#disks - disksBefore
    return outcome
  }

  async #try(crash: Crash, group: TaskGroup): Promise<Ending | undefined> {
    const search = this.#search
    const state = stateOf({...crash, onAllNodes: false}, lost =>
      search.isKnownToHarm(lost, group, group.timeline.script),
    )
    const outcome = await this.#check(state)
    if (outcome.result === 'pass') {
      if (!outcome.hasEvidence) return undefined
      if (!group.isWarning) search.results.add(group, 'screened')
      return {result: 'pass'}
    }
    let result: LocalDamage['result']
    if (outcome.result === 'fail') {
      const known = search.localDamage.byCause.size
      const damage = await this.#investigate({...outcome, state, violation: outcome.violations[0]}, crash, group)
      // That loss may have hidden another one.
      if (damage.lost && damage.result && search.localDamage.byCause.size > known && !search.isOver)
        return this.#try(crash, group)
      result = damage.result
    }
    this.#setbacks.set(group, (this.#setbacks.get(group) ?? 0) + 1)
    if (result !== 'fail' || !search.severity.isPossible(state) || !search.knownBugs.areSkipped) return undefined
    search.results.add(group, 'fail')
    return {result: 'open', reason: 'after a failure'}
  }

  /** A diagnosis on the lone node costs less than one check of the cluster, and tells known damage from new. */
  async #investigate(failure: Failure, crash: Crash, group: TaskGroup): Promise<LocalDamage> {
    const {localDamage, findings, severity, knownBugs, budget} = this.#search
    const {node, timeline} = failure.state
    const checker = new Checker(state => this.#lone.check({...state, node}))
    // Each state that times out takes as long as one of the cluster.
    const hasTime = (): boolean =>
      failure.violation.harm !== 'unavailable' && budget.canDiagnose && !this.#search.isOver
    const probe = checker.probeFor(failure.violation, SCOPE, hasTime)
    const diagnosis = await diagnose(failure, {probe, isKnown: one => findings.isKnown({...failure, ...one})})
    const {culprit, lost, violation, state} = diagnosis
    const damage: LocalDamage = {lost, script: timeline.script, isWarning: !severity.isPossible(state)}
    // Without a cause, only damage of the same kind at the same site counts as the same.
    const cause = culprit ? keyOf(culprit) : [group.fault, siteName(group.site)]
    const site = knownBugs.areSkipped ? undefined : culprit?.step.site
    const key = [cause, site, lost?.site, violation.harm, damage.isWarning, damage.script].join('|')
    const known = localDamage.byCause.get(key)
    if (known) return known
    localDamage.byCause.set(key, damage)
    const isReported = culprit !== undefined && findings.isKnown(diagnosis)
    damage.result = isReported ? 'fail' : await this.#confirm(diagnosis, crash, group)
    return damage
  }
}
