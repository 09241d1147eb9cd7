// Chooses the checks that start the program a second time, which shows whether the writes after a recovery survive.
import {lostSteps} from '../model/crash-state.ts'
import {isWrite} from '../model/step.ts'
import type {Crash, Purpose} from '../plan/task.ts'
import {logSiteOf} from '../trace/acknowledgements.ts'
import {siteName} from '../trace/sites.ts'
import {type CrashState, isCleanStop} from '../trace/timeline.ts'

/** Of the other optional states, one in so many has it. */
const SAMPLE = 4

export class SecondStarts {
  /** The crash that has it, for each site and each way to leave a partial record there. */
  readonly #chosen = new Map<string, Crash>()
  #optional = 0

  /** A recovery that keeps a partial record loses what it appends, so the first such state of each site has one. */
  wants(crash: Crash, state: CrashState, {group, key}: Purpose): boolean {
    if (isCleanStop(state) || crash.writes !== undefined) return true
    if (state.timeline.injected) return mayKeepDamageOfFault(state)
    // These are planned for the harm that only later writes show.
    if (group?.needsCluster && !group.isEssential) return true
    const isKillAfterWrite = state.losses.size === 0 && state.step !== undefined && isWrite(state.step)
    if (group && (isKillAfterWrite || lostSteps(state).some(({isTorn}) => isTorn))) {
      const kind = [siteName(group.site), isKillAfterWrite].join('|')
      if (!this.#chosen.has(kind)) this.#chosen.set(kind, crash)
      if (this.#chosen.get(kind) === crash) return true
    }
    return key === undefined && this.#optional++ % SAMPLE === 0
  }
}

/**
 * The end of a run with a fault has all the damage that the program has not repaired. A kill right after a short append
 * to a log has a partial record, which the program may have been about to remove.
 */
function mayKeepDamageOfFault({timeline, node, atMs, step, losses}: CrashState): boolean {
  if (atMs === timeline.endedAtMs) return true
  if (losses.size > 0 || !step?.operation.isInjected || !isWrite(step)) return false
  return step.operation.at > 0 || step.site === logSiteOf(timeline, node)
}
