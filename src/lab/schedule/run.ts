// The body of a lab whose faults are a schedule.
import {nodeNames} from '../../base/node-names.ts'
import {DISK_CHECKS, HISTORY_CHECKS, TRANSACTION_CHECKS} from '../../checks/check-groups.ts'
import type {CheckName} from '../../checks/definitions/index.ts'
import type {LabContext, LoadSpec} from '../api.ts'
import {
  type Incident,
  type IncidentResult,
  incidentStepId,
  isFault,
  type Schedule,
  type ScheduleListener,
  type StepResult,
} from './model.ts'
import {scheduleError} from './validate.ts'

const RATE = 100
const WRITES = 10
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
  let last: IncidentResult = {isHealthy: true, acceptsWrites: true, damaged: [], restarted: []}
  for (const [at, incident] of schedule.incidents.entries())
    if (last.isHealthy && (at === 0 || !listener.isOver?.()))
      await step({id: incidentStepId(at), title: `incident ${at + 1}`}, async () => {
        last = await runIncident(context, incident, at, listener)
      })
  await step('client history', () => checkHistory(context, spec, last))
  if (cluster.isTemporary && cluster.has('disk-reader') && last.damaged.length === 0)
    await step('disks', () => checkDisks(context))
}

async function runIncident(
  {check, incident, note}: LabContext,
  steps: Incident,
  number: number,
  listener: ScheduleListener,
): Promise<IncidentResult> {
  const skipped: string[] = []
  const onStep = (effect: Omit<StepResult, 'incident'>): void => {
    listener.step?.({incident: number, ...effect})
    const step = steps[effect.step]
    if (!isFault(step)) return
    if (effect.skipped !== undefined) skipped.push(`${step.do}: ${effect.skipped}`)
    // Rapid faults write their own note.
    if (step.do !== 'rapid') note(`${step.do} ${effect.skipped === undefined ? nodeNames(effect.nodes) : 'skipped'}`)
  }
  const result = await incident(steps, {state: listener.state, isOver: listener.isOver, step: onStep})
  if (skipped.length > 0 && skipped.length === steps.filter(isFault).length)
    check.that('a fault takes effect', undefined, {expected: 'at least one', seen: skipped.join('; ')})
  if (result.damaged.length === 0 && result.restarted.length > 0) await check(...AFTER_RESTART)
  return result
}

async function checkHistory(context: LabContext, spec: LoadSpec, last: IncidentResult): Promise<void> {
  const {check, cluster, load, note} = context
  const within = {withinMs: cluster.failoverTimeoutMs}
  const names: CheckName[] = [...HISTORY_CHECKS]
  if (spec.groups) names.push('group-offsets-kept')
  if (spec.keys) names.push('newest-value-stays')
  if (spec.transactions) names.push(...TRANSACTION_CHECKS)
  if (last.isHealthy) {
    // The faults may have left every earlier operation without a response.
    if (spec.transactions && cluster.has('transactions')) await load.committed(1, within)
    if (spec.background && load.operationTypes.includes('topic'))
      await load.after('topic', async () => undefined, within)
  }
  const history = await load.stop()
  if (last.damaged.length === 0) {
    await cluster.topics()
    names.push(...history.backgroundChecks, 'same-topics')
    if (last.isHealthy) names.push('same-state', 'no-unexpected-exit')
  }
  await check(...new Set(names))
  check.workloads()
  note(history.summary)
  // Before the last step kills all nodes. After a failed recovery there is no healthy cluster to compare.
  if (last.acceptsWrites) await check.replicas()
}

async function checkDisks({check, cluster}: LabContext): Promise<void> {
  // Not a power loss, even on lossy disks: that could exceed the engine's promise.
  await cluster.act({do: 'kill', who: {role: 'all'}, timeoutMs: 0})
  const disks = await cluster.disks()
  await check(...DISK_CHECKS)
  if (disks.some(disk => disk.groups.some(group => group.snapshot.index > 0))) await check('snapshots-valid')
}
