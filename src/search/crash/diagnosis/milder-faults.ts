// Finds out whether a bug needs all the faults of the state that has shown it.

import {isLasting} from '../plan/injections.ts'
import {harmKindOf} from '../subject.ts'
import {asKill} from '../trace/state-losses.ts'
import {type CrashState, endOf, isCleanStop} from '../trace/timeline.ts'
import type {Diagnosis} from './diagnose.ts'
import type {Probe} from './hypothesis.ts'
import {type Fault, type FaultRepeater, faultsOf, firstRunOf} from './same-faults.ts'

export interface MilderFaultsContext {
  repeater: FaultRepeater
  probe: Probe
  /** Diagnoses a failure. Returns undefined unless it shows the same bug. */
  confirm(state: CrashState): Promise<Diagnosis | undefined>
}

/** Returns the diagnosis of the same bug with as few faults as were found to be enough. They are tried in `run`. */
export async function withMildestFaults(
  diagnosis: Diagnosis,
  context: MilderFaultsContext,
  run = firstRunOf(diagnosis.state.timeline),
): Promise<Diagnosis> {
  const {repeater, probe, confirm} = context
  if (diagnosis.state.timeline.injected?.fault === 'all-nodes') return diagnosis
  for (const faults of milderThan(diagnosis)) {
    for await (const state of repeater.states(faults, run)) {
      const [failure] = (await probe(state)).failures
      const milder = failure && harmKindOf(failure) === harmKindOf(diagnosis) ? await confirm(state) : undefined
      if (milder && faultRankOf(milder.state) < faultRankOf(diagnosis.state)) return withMildestFaults(milder, context)
    }
  }
  return diagnosis
}

/** It is lower for a state that needs less to happen: no fault, a kill, a power loss, an error, or two crashes. */
export function faultRankOf(state: CrashState): number {
  const faults = faultsOf(state)
  const crashes = faults.flatMap(fault => ('crash' in fault && !isCleanStop(fault.crash) ? fault.crash : []))
  const errors = faults.filter(fault => 'error' in fault).length
  const powerLosses = crashes.filter(({losses}) => losses.size > 0).length
  const lasting = faults.filter(fault => 'error' in fault && isLasting(fault.error.rule)).length
  return 100 * crashes.length + 10 * errors + 3 * lasting + powerLosses
}

/** Each list lacks one fault that precedes the last crash, or has a milder one in its place. A guilty error stays. */
function milderThan({state, culprit}: Diagnosis): Fault[][] {
  const faults = faultsOf(state)
  const lastError = faults.findLast(fault => 'error' in fault)
  return faults.slice(0, -1).flatMap((fault, at) => {
    const without = faults.toSpliced(at, 1)
    if ('error' in fault) {
      const {error} = fault
      const single = isLasting(error.rule)
        ? [faults.with(at, {error: {...error, rule: {...error.rule, times: 1}}})]
        : []
      return fault === lastError && culprit?.step.operation.isInjected ? single : [without, ...single]
    }
    const {crash} = fault
    // The second crash of a guilty error needs the restart between them.
    if (crash.timeline.injected || isCleanStop(crash)) return []
    const replaced = [endOf(crash.timeline, crash.node), ...(crash.losses.size > 0 ? [asKill(crash)] : [])]
    return [without, ...replaced.map(milder => faults.with(at, {crash: milder}))]
  })
}
