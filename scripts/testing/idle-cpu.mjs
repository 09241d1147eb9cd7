import {cpus} from 'node:os'
import {setTimeout} from 'node:timers/promises'

/** Longer than the pauses within one test, such as the wait for an election. */
const WATCHED_MS = 20_000
const IDLE_CPUS_MIN = 0.6

/**
 * Watches the machine for a while, and says whether most of one CPU was idle.
 * @returns {Promise<boolean>}
 */
export async function isCpuIdle() {
  const before = idleMs()
  await setTimeout(WATCHED_MS, undefined, {ref: false})
  return (idleMs() - before) / WATCHED_MS >= IDLE_CPUS_MIN
}

function idleMs() {
  return cpus().reduce((sum, {times}) => sum + times.idle, 0)
}
