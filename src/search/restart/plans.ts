// Chooses the settings and restarts of each server.

import {isCrash, type Restart, type ServerPlan} from '../../base/contracts/restart-case.ts'
import {oneOf, type Random} from '../../base/random.ts'
import type {Emphasis} from '../../workloads/generated/catalogue.ts'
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
/** One in so many servers is set up so that a start has writes to replay. */
const REPLAY_EVERY = 2

/** `number` counts the servers of this size, from 0. The first has the first alternative of each setting. */
export function planOf(
  servers: Servers,
  nodes: number,
  number: number,
  random: Random,
): {plan: ServerPlan; emphasis: Emphasis} {
  const cycle = nodes === 1 ? ON_ONE_NODE : IN_CLUSTER
  const lacksPowerLoss = servers.whyNoPowerLoss !== undefined
  const restarts = cycle[number % cycle.length].map(how => (how === 'power loss' && lacksPowerLoss ? 'kill' : how))
  const chosen = (servers.calls.settings ?? []).map(list => (number === 0 ? list[0] : oneOf(random, list)))
  // An absence needs a snapshot, which the settings for a replay put off.
  const isForReplay = number % REPLAY_EVERY === 0 && restarts.some(isCrash) && !restarts.includes('absence')
  const settings = Object.assign({}, ...chosen, isForReplay ? servers.calls.replay?.settings : {})
  return {
    plan: {nodes, restarts, settings},
    emphasis: {
      hasTimers: number % TIMERS_EVERY === TIMERS_EVERY - 1,
      replayedRound: isForReplay ? restarts.findLastIndex(isCrash) : undefined,
    },
  }
}
