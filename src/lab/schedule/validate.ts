import {RAPID_PATTERNS} from '../../base/contracts/rapid-faults.ts'
import {type Incident, ROLES, referenceOf, type Schedule, type ScheduleStep, TRIGGERS, targetOf} from './model.ts'

/** What is wrong with a schedule, if anything. The supervisor validates the fields of each action when it runs. */
export function scheduleError(schedule: Schedule): string | undefined {
  const incidents: readonly Incident[] | undefined = schedule?.incidents
  if (!Array.isArray(incidents) || !incidents.every(Array.isArray))
    return 'incidents must be an array of arrays of steps'
  for (const [at, steps] of schedule.incidents.entries()) {
    const error = incidentError(steps, schedule.load?.partitions)
    if (error !== undefined) return `incident ${at + 1}, ${error}`
  }
  return undefined
}

export function incidentError(steps: Incident, partitions = 3): string | undefined {
  for (const [at, step] of steps.entries()) {
    const error = stepError(step, steps.slice(0, at), partitions)
    if (error !== undefined) return `step ${at + 1}: ${error}`
  }
  return undefined
}

function stepError(step: ScheduleStep, earlier: Incident, partitions: number): string | undefined {
  if (typeof step?.do !== 'string') return '"do" is missing'
  const {afterMs = 0, name, on, partition = 0} = step
  const who = targetOf(step)
  const isTarget =
    typeof who === 'object' ? who !== null && ('of' in who || Array.isArray(who.nodes)) : ROLES.some(r => r === who)
  if ((who !== undefined || ['wipe', 'corrupt', 'bounce'].includes(step.do)) && !isTarget)
    return `who must be {nodes}, {of} or one of ${ROLES.join(' ')}`
  if (on !== undefined && !TRIGGERS.includes(on)) return `on must be one of ${TRIGGERS.join(' ')}`
  if (who === 'observed' && on === undefined) return 'who: "observed" needs a trigger (on)'
  if (step.call !== undefined && typeof step.call !== 'string') return 'call must be a name, such as removal.purge'
  if (step.do === 'rapid' && !(Number.isInteger(step.leaderChanges) && step.leaderChanges > 0))
    return 'leaderChanges must be a positive integer'
  if (step.do === 'rapid' && typeof step.patterns === 'object' && !step.patterns.every(n => RAPID_PATTERNS.includes(n)))
    return `patterns must be "all", or some of ${RAPID_PATTERNS.join(' ')}`
  if (step.do === 'network' && !Array.isArray(step.faults))
    return 'faults must be an array of partitions and link faults'
  if (!Number.isFinite(afterMs) || afterMs < 0) return 'afterMs must be a number of milliseconds'
  if (!Number.isInteger(partition) || partition < 0 || partition >= partitions)
    return `partition must be from 0 to ${partitions - 1}`
  const isNamed = (wanted: string | undefined): boolean => wanted !== undefined && earlier.some(s => s.name === wanted)
  if (isNamed(name)) return `the name "${name}" is used twice`
  const reference = referenceOf(step)
  if ((reference !== undefined || step.do === 'undo') && !isNamed(reference))
    return `no earlier step of this incident is named "${reference}"`
  return undefined
}
