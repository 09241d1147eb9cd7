// Makes the check of a cluster shorter. It reads a sample of the keys, and only some checks start the program a second
// time, which shows whether the writes after a recovery survive.

import {isWrite} from '../../../disk/power-loss/states/step.ts'
import {siteName} from '../../../disk/tracer/sites.ts'
import {isShortAppend} from '../plan/after-error.ts'
import type {Crash} from '../plan/task.ts'
import type {Scope} from '../subject.ts'
import {lostSteps} from '../trace/state-losses.ts'
import {type CrashState, isCleanStop} from '../trace/timeline.ts'

/** Of the other optional states, one in so many has a second start. */
const SAMPLE = 4

export class Sampling {
  /** The crash that has a second start, for each site and each way to leave a partial record there. */
  readonly #chosen = new Map<string, Crash>()
  #optional = 0

  of(crash: Crash, state: CrashState): Pick<Scope, 'startsOnce' | 'keys'> {
    return {startsOnce: !this.#hasSecondStart(crash, state) || undefined, keys: crash.isAtEnd ? 'once' : 'sample'}
  }

  /** A recovery that keeps a partial record loses what it appends, so the first such state of each site has one. */
  #hasSecondStart(crash: Crash, state: CrashState): boolean {
    const {group, key} = crash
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
 * A short append leaves a partial record, at least until the program has removed it. The end of the run also has any
 * other damage that the program has not repaired. Most checks after an error are kills at the end, so on several nodes,
 * where a start takes longest, those need a partial record too.
 */
function mayKeepDamageOfFault({timeline, atMs, step, losses, cuts}: CrashState): boolean {
  const failed = timeline.failedStep
  if (!failed) return true
  const isAtEnd = atMs === timeline.endedAtMs
  if (isAtEnd && (cuts.size === 1 || losses.size > 0)) return true
  return losses.size === 0 && (isAtEnd || step === failed.step) && isShortAppend(timeline, failed)
}
