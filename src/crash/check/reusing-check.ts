// Checks a state in a reused process first. Only its pass counts: everything that is reported comes from a new process.
import {lostSteps} from '../model/crash-state.ts'
import type {CheckOptions, CheckOutcome, Subject} from '../subject.ts'
import type {CrashState, Timeline} from '../trace/timeline.ts'
import type {ProcessReuse} from './process-reuse.ts'

export async function checkReusing(
  subject: Subject,
  reuse: ProcessReuse,
  state: CrashState,
  options: CheckOptions,
): Promise<CheckOutcome> {
  const inNewProcess = (): Promise<CheckOutcome> => subject.check(state, {...options, reusesProcess: false})
  if (!options.reusesProcess || !subject.stopReusedProcesses) return inNewProcess()
  if (!reuse.isTrusted) {
    await subject.stopReusedProcesses()
    return inNewProcess()
  }

  // The trace of a reused process has no stacks, so a recovery that gets second crashes is made again.
  let isTraceWanted = false
  const wantsTrace = (recovery: Timeline): boolean => {
    isTraceWanted = options.wantsTrace?.(recovery) ?? false
    return false
  }
  const reused = await subject.check(state, {...options, wantsTrace: options.wantsTrace && wantsTrace})
  if (reused.result === 'pass' && !isTraceWanted && reuse.isTrusted && !isSample(reuse, state)) return reused
  if (reused.result === 'fail' && options.isAccepted?.(reused)) return reused

  let outcome = await inNewProcess()
  if (reused.result === 'pass' && outcome.result !== 'pass') {
    await subject.stopReusedProcesses()
    reuse.distrust('it passed a state that a new one failed')
    // The new process may not have started only because the reused one held a port, or a lock outside the directory.
    if (!showsDamage(outcome)) outcome = await inNewProcess()
  }
  if (outcome.result !== 'pass') return outcome
  if (reused.result === 'pass') {
    if (reused.responses !== outcome.responses) reuse.distrust('it read other data than a new one')
  } else if (isTimeout(reused)) reuse.noteTimeout()
  else reuse.distrust('it failed a state that a new one passed')
  return outcome
}

function isSample(reuse: ProcessReuse, state: CrashState): boolean {
  const {timeline, step, losses} = state
  const isPlainKill = step && losses.size === 0 && !timeline.origin && !timeline.injected
  return (isPlainKill && reuse.isFirstKillAt(step.site)) || reuse.isSample(kindOf(state))
}

/** A recovery takes another path after each of these, so each has samples of its own. */
function kindOf(state: CrashState): string {
  const {origin, injected, script} = state.timeline
  const loss = lostSteps(state).some(({isTorn}) => isTorn) ? 'torn write' : 'power loss'
  const history = origin ? 'second crash' : injected ? 'error' : script
  return `${state.losses.size > 0 ? loss : 'kill'} ${history}`
}

function showsDamage(outcome: CheckOutcome): boolean {
  return outcome.result === 'fail' && outcome.violations.some(({harm}) => harm === 'loss' || harm === 'wrong-data')
}

function isTimeout(outcome: CheckOutcome): boolean {
  return outcome.result === 'fail' && outcome.violations.every(({anomalies}) => anomalies?.includes('hang'))
}
