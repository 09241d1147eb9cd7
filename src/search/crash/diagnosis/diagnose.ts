// Reduces a failure to the one operation that causes it, and tests that explanation before anybody sees it.

import {type Failure, SearchTimeOver} from '../subject.ts'
import {asKill} from '../trace/state-losses.ts'
import {explainByCachedPages, explainError, injectedStep} from './error.ts'
import type {Experiments, Hypothesis, Probe} from './hypothesis.ts'
import {explainKill} from './kill.ts'
import {explainPowerLoss} from './power-loss.ts'

/** A cause needs a state that fails this often in a row, and a control that passes as often. */
export const REPEATS = 3

export interface Diagnosis extends Failure, Partial<Pick<Hypothesis, 'culprit' | 'lost'>> {
  repeats: {tried: number; failed: number}
  /** Why there is no culprit. `no crash`: the traced run has failed. `clean stop`: the restart after one fails. */
  undecided?: 'intermittent' | 'not isolated' | 'no time' | 'no crash' | 'clean stop'
}

export interface DiagnosisContext extends Experiments {
  /** Does a hypothesis name a bug that has been confirmed before? */
  isKnown(hypothesis: Hypothesis & Pick<Failure, 'violation'>): boolean
}

export async function diagnose(failure: Failure, context: DiagnosisContext): Promise<Diagnosis> {
  const {probe, isKnown} = context
  let repeats = {tried: 1, failed: 1}
  const repeat = async (times: number): Promise<boolean> => {
    const {tried, failures} = await probe(failure.state, times)
    repeats = {tried, failed: failures.length}
    return failures.length === tried
  }
  try {
    const hypothesis = (await repeat(2)) ? await explain(failure, context) : undefined
    const [seen] = hypothesis ? (await probe(hypothesis.state)).failures : []
    const times = hypothesis && seen && isKnown({...hypothesis, violation: seen.violation}) ? 1 : REPEATS
    const confirmed = hypothesis && (await confirm(hypothesis, probe, times))
    if (confirmed) return confirmed
    const undecided = (await repeat(REPEATS)) ? 'not isolated' : 'intermittent'
    return {...failure, repeats, undecided}
  } catch (error) {
    if (!(error instanceof SearchTimeOver)) throw error
    return {...failure, repeats, undecided: repeats.failed < repeats.tried ? 'intermittent' : 'no time'}
  }
}

async function explain(failure: Failure, experiments: Experiments): Promise<Hypothesis | undefined> {
  const injected = injectedStep(failure.state)
  if (injected) return explainError(failure, injected, experiments)
  const [ofKill] = (await experiments.probe(asKill(failure.state))).failures
  if (ofKill) return explainKill(ofKill, experiments)
  return (await explainByCachedPages(failure, experiments.probe)) ?? explainPowerLoss(failure, experiments)
}

async function confirm(
  {state, control, ...cause}: Hypothesis,
  probe: Probe,
  times: number,
): Promise<Diagnosis | undefined> {
  const {tried, failures} = await probe(state, times)
  if (failures.length < tried) return undefined
  const ofControl = await probe(control, times)
  if (ofControl.passed < ofControl.tried) return undefined
  return {...failures[0], ...cause, repeats: {tried, failed: tried}}
}
