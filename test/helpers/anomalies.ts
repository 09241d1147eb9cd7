// Failures for tests that need one, but no evidence.
import type {AnomalyHarm, DescribedAnomaly} from '../../src/base/contracts/anomaly.ts'
import {described} from '../../src/checks/anomalies/index.ts'
import {exitIdentity} from '../../src/checks/definitions/process.ts'
import {fail, type Judgement, type Parts} from '../../src/checks/verdict.ts'

const USUAL: Record<string, [kind: string, harm: AnomalyHarm]> = {
  'no-lost-write': ['lost-write', 'loss'],
  'nothing-vanished': ['vanished', 'loss'],
  'term-monotonic': ['term-decreased', 'loss'],
  'same-state': ['states-differ', 'divergence'],
  'no-unexpected-exit': ['exit', 'crash'],
  'writes-resume': ['no-writes', 'timeout'],
  'leader-elected': ['no-leader', 'timeout'],
  'rejoined-and-caught-up': ['not-caught-up', 'timeout'],
  'no-transaction-hangs': ['hanging-transaction', 'timeout'],
}

/** An anomaly that this check can find. */
export function anomalyOf(check: string, text = `${check} is broken`): DescribedAnomaly {
  if (check.startsWith('workload-')) return workloadAnomaly(check.slice('workload-'.length), 'wrong')
  const [kind, harm] = USUAL[check] ?? ['wrong', 'wrong result']
  return described(kind, harm, text)
}

export function workloadAnomaly(workload: string, kind: string, harm: AnomalyHarm = 'wrong result'): DescribedAnomaly {
  return described(kind, harm, kind, {facts: {workload}, identity: [kind]})
}

export function brokenRule(rule: string): DescribedAnomaly {
  return described('broken-rule', 'wrong result', `${rule} is broken`, {facts: {rule}, identity: [rule]})
}

export function exitWith(error: string, {location, callPath}: {location?: string; callPath?: string} = {}) {
  return described('exit', 'crash', error, {facts: {callPath}, identity: exitIdentity({error: [error], location})})
}

export function failure(parts: Parts, check = ''): Judgement {
  return fail({...parts, anomalies: [anomalyOf(check, parts.seen)]})
}
