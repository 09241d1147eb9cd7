// What a crash state has led to, as anomalies.
import type {AnomalyHarm, DescribedAnomaly} from '../../../base/contracts/anomaly.ts'
import type {Harm} from '../../../base/contracts/crash-search.ts'
import {described} from '../../../checks/anomalies/index.ts'
import {exitIdentity} from '../../../checks/definitions/process.ts'
import {placeOfExit} from '../../../lab/evidence/unrequested-exit.ts'
import type {Violation} from '../violation.ts'

const HARMS: Record<Harm, AnomalyHarm> = {
  loss: 'loss',
  'forgotten-vote': 'loss',
  'wrong-data': 'wrong result',
  exit: 'crash',
  unavailable: 'timeout',
}

/** An exit and a workload's anomalies have the identities that they would have in a suite. */
export function anomaliesOf(violation: Omit<Violation, 'message'>, text: string): DescribedAnomaly[] {
  const {anomalies: kinds = [], harm, nodes, output, traceback, workload} = violation
  if (harm === 'exit') {
    const {location, callPath} = placeOfExit(output ?? [], traceback)
    return [
      described('exit', 'crash', text, {nodes, facts: {callPath}, identity: exitIdentity({error: output, location})}),
    ]
  }
  // The search has repeated the state, and has compared it with others.
  const common = {nodes, ...(harm === 'unavailable' && {isConfirmed: true as const})}
  if (workload === undefined || kinds.length === 0) return [described(harm, HARMS[harm], text, common)]
  return kinds.map(kind => described(kind, HARMS[harm], text, {...common, facts: {workload}, identity: [kind]}))
}
