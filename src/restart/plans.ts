// Chooses the settings and restarts of each server.
import {oneOf, type Random} from '../base/random.ts'
import type {Restart, ServerPlan} from '../contracts/restart-case.ts'
import type {Servers} from './server.ts'

const ON_ONE_NODE: ReadonlyArray<readonly Restart[]> = [
  ['stop', 'kill'],
  ['kill', 'stop'],
  ['power loss', 'stop'],
  ['stop', 'stop'],
  ['kill', 'kill'],
]
const IN_CLUSTER: ReadonlyArray<readonly Restart[]> = [
  ['kill', 'absence'],
  ['stop', 'absence'],
  ['power loss', 'stop'],
  ['absence', 'kill'],
]
/** One in so many servers gets `expiring` values, because it has to wait for them. */
const TIMERS_EVERY = 6

/** `number` counts the servers of this size, from 0. The first has the first alternative of each setting. */
export function planOf(
  servers: Servers,
  nodes: number,
  number: number,
  random: Random,
): ServerPlan & {hasTimers: boolean} {
  const cycle = nodes === 1 ? ON_ONE_NODE : IN_CLUSTER
  const lacksPowerLoss = servers.whyNoPowerLoss !== undefined
  const restarts = cycle[number % cycle.length].map(how => (how === 'power loss' && lacksPowerLoss ? 'kill' : how))
  const chosen = (servers.calls.settings ?? []).map(list => (number === 0 ? list[0] : oneOf(random, list)))
  return {
    nodes,
    restarts,
    settings: Object.assign({}, ...chosen),
    hasTimers: number % TIMERS_EVERY === TIMERS_EVERY - 1,
  }
}
