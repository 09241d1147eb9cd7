// Turns recorded actions into a schedule. Another cluster elects other leaders, so node ids become roles.
import type {NodeId} from '../../base/ids.ts'
import {majorityOf} from '../../base/majority.ts'
import type {ActionRecord} from '../../cluster/faults/action-record.ts'
import {type Incident, isFault, type ScheduleStep, type Target} from '../../lab/schedule/model.ts'
import {normalized, stepName} from './test-case.ts'

/** A fault that may still be in force. Its nodes are in the order of the replay: the leader first. */
interface Active {
  name: string
  nodes: NodeId[]
  faults: readonly string[]
}

/** Pauses longer than `pauseMsMax` are shortened to it, unless a fault with a duration is still running. */
export function recordedIncidents(records: readonly ActionRecord[], pauseMsMax: number): Incident[] {
  const incidents: ScheduleStep[][] = []
  let steps: ScheduleStep[] = []
  let active: Active[] = []
  let previousMs = 0
  let expiresMs = 0
  const endIncident = (): void => {
    if (expiresMs > previousMs) steps.push({afterMs: Math.round(expiresMs - previousMs), do: 'wait'})
    if (steps.some(isFault)) incidents.push(steps)
    ;[steps, active, expiresMs] = [[], [], 0]
  }
  for (const record of records.toSorted((a, b) => a.atMs - b.atMs)) {
    const {action, atMs, doneAtMs} = record
    if (record.wasHealthy) {
      expiresMs = Math.min(expiresMs, atMs)
      endIncident()
    }
    const pauseMs = Math.min(atMs - previousMs, Math.max(0, expiresMs - previousMs) + pauseMsMax)
    const afterMs = steps.length > 0 && pauseMs >= 5 ? Math.round(pauseMs / 10) * 10 : undefined
    const name = isFault(action) ? stepName(active.length) : undefined
    steps.push(...stepsOf(record, active).map((step, at) => (at === 0 ? {afterMs, ...step, name} : step)))
    const leaderFirst = record.nodes.toSorted((a, b) => Number(b === record.leader) - Number(a === record.leader))
    if (name) active.push({name, nodes: leaderFirst, faults: record.faults})
    // A replayed kill does not wait for the election, as the command did.
    previousMs = action.do === 'kill' && !action.at && !action.when && !action.repeat ? atMs : doneAtMs
    if ('forMs' in action && action.forMs) expiresMs = Math.max(expiresMs, atMs + action.forMs)
  }
  endIncident()
  return incidents.map(normalized)
}

function stepsOf(record: ActionRecord, active: readonly Active[]): ScheduleStep[] {
  const {action, nodes} = record
  if (action.do === 'heal' && action.faults)
    return active.filter(a => a.faults.some(f => action.faults?.includes(f))).map(a => ({do: 'undo', step: a.name}))
  if (!('who' in action) || !action.who) return [action as ScheduleStep]
  const step = (who: Target): ScheduleStep =>
    ({
      ...action,
      who,
      timeoutMs: undefined,
      partition: record.isPartition && typeof who === 'string' ? 0 : undefined,
    }) as ScheduleStep
  if (nodes.length === record.clusterSize) return [step('all')]
  if (isFault(action) && nodes.every(node => record.available.includes(node))) return [step(roleOf(record))]
  const whole = active.findLast(a => a.nodes.length === nodes.length && nodes.every(node => a.nodes.includes(node)))
  if (whole) return [step({of: whole.name})]
  // The nodes of one side of a network partition cannot be cut off one by one.
  if (action.do === 'partition') return [step({nodes})]
  return nodes.map(node => {
    const cause = active.findLast(a => a.nodes.includes(node))
    if (!cause) return step(roleOf({...record, nodes: [node]}))
    return step({of: cause.name, nth: cause.nodes.length > 1 ? cause.nodes.indexOf(node) : undefined})
  })
}

function roleOf({available, leader, nodes, replicas}: ActionRecord): Target {
  const candidates = replicas.filter(node => available.includes(node))
  if (nodes.every(node => candidates.includes(node))) {
    if (leader !== undefined && nodes.length === 1) return nodes[0] === leader ? 'leader' : 'follower'
    if (nodes.length === candidates.length) return 'replicas'
    if (leader !== undefined && !nodes.includes(leader) && nodes.length === candidates.length - 1) return 'followers'
    if (leader !== undefined && nodes.includes(leader) && nodes.length === majorityOf(replicas.length))
      return 'majority'
  }
  return {nodes: nodes.toSorted((a, b) => Number(b === leader) - Number(a === leader))}
}
