// Reduces a failure to its guilty operation, confirms that with a control, and then tests the causes that may apply.

import {type Failure, SearchTimeOver} from '../subject.ts'
import {asKill} from '../trace/state-losses.ts'
import {type TestedCause, testCauses} from './causes.ts'
import {explainByCachedPages, explainError, injectedStep} from './error.ts'
import type {Experiments, Hypothesis, Probe} from './hypothesis.ts'
import {explainKill} from './kill.ts'
import {explainPowerLoss} from './power-loss.ts'

/** A culprit needs a state that fails this often in a row, and a control that passes as often. */
export const REPEATS = 3

export interface Diagnosis extends Failure, Partial<Pick<Hypothesis, 'culprit' | 'lost'>> {
  /** Absent: no prediction has held. It is not tested again for a bug that is known. */
  cause?: TestedCause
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
    if (confirmed)
      return isKnown({...hypothesis, violation: confirmed.violation}) ? confirmed : withCause(confirmed, probe)
    const undecided = (await repeat(REPEATS)) ? 'not isolated' : 'intermittent'
    return {...failure, repeats, undecided}
  } catch (error) {
    if (!(error instanceof SearchTimeOver)) throw error
    return {...failure, repeats, undecided: repeats.failed < repeats.tried ? 'intermittent' : 'no time'}
  }
}

/** A finding whose predictions get no time keeps its culprit, and has no cause. */
export async function withCause<T extends Diagnosis>(diagnosis: T, probe: Probe): Promise<T> {
  const {state, violation, culprit, lost} = diagnosis
  try {
    return {...diagnosis, cause: culprit && (await testCauses({state, violation, culprit, lost, probe}))}
  } catch (error) {
    if (error instanceof SearchTimeOver) return diagnosis
    throw error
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
  {state, control, ...found}: Hypothesis,
  probe: Probe,
  times: number,
): Promise<Diagnosis | undefined> {
  const {tried, failures} = await probe(state, times)
  if (failures.length < tried) return undefined
  const ofControl = await probe(control, times)
  if (ofControl.passed < ofControl.tried) return undefined
  return {...failures[0], ...found, repeats: {tried, failed: tried}}
}
