// Incidents with a fixed shape, which independent draws would seldom give.
import {chance, oneOf, type Random} from '../../base/random.ts'
import type {FaultName} from '../../cluster/faults/catalogue.ts'
import type {Incident, ScheduleStep} from '../../lab/schedule/model.ts'
import {stepName} from './test-case.ts'

const KILLS = 5
/** The delay of a kill after a call is drawn evenly on a logarithmic scale, up to this. */
const DELAY_MS_MAX = 128
const AFTER_WRITES: ScheduleStep = {on: 'writes', do: 'wait'}

/** Repeatedly kills the node that has just answered one of two calls, while the work of that call goes on. */
export function killsAfterCall(drawCall: () => string, random: Random): Incident {
  const calls = [drawCall(), drawCall()]
  return Array.from({length: KILLS}, (_, at): ScheduleStep[] => {
    const name = stepName(at)
    const afterMs = Math.floor(DELAY_MS_MAX ** (random.below(1_000) / 1_000)) - 1 || undefined
    const kill: ScheduleStep = {
      on: 'acknowledged',
      call: calls[at % calls.length],
      afterMs,
      do: 'kill',
      who: 'observed',
      name,
    }
    return [kill, {do: 'undo', step: name}]
  }).flat()
}

/**
 * A follower misses so many writes that it needs a snapshot. The others may restart meanwhile, and then keep no entry
 * from before their own snapshots. Undefined without a fault for that.
 */
export function longAbsence(faults: readonly FaultName[], random: Random): Incident | undefined {
  const outages = (['partition', 'pause', 'kill'] as const).filter(name => faults.includes(name))
  if (outages.length === 0) return undefined
  const restarts: ScheduleStep[] = [
    {do: 'kill', who: 'replicas', name: 'b'},
    {do: 'undo', step: 'b'},
  ]
  return [
    {do: oneOf(random, outages), who: 'follower', name: 'a'},
    AFTER_WRITES,
    AFTER_WRITES,
    ...(faults.includes('kill') && chance(random, 0.6) ? [...restarts, AFTER_WRITES] : []),
    {do: 'undo', step: 'a'},
    AFTER_WRITES,
    AFTER_WRITES,
  ]
}

/** Gives each node a chance to lead, as after its files were damaged. */
export function transfersInTurn(nodes: number): Incident {
  const transfer: ScheduleStep = {on: 'writes', do: 'transfer', who: 'leader'}
  return Array.from({length: nodes}, () => [transfer, {on: 'leader-changed', do: 'wait'} as const]).flat()
}
