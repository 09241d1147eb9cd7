import type {DescribedAnomaly} from '../../../base/contracts/anomaly.ts'
import {described} from '../../../checks/anomalies/index.ts'
import {exitIdentity} from '../../../checks/definitions/process.ts'
import type {Evidence} from '../investigation.ts'

/** `kind`: the main difference, without names and numbers. */
export function anomalyOf(kind: string, {exit, run}: Evidence, text: string): DescribedAnomaly {
  if (exit) return described('exit', 'crash', text, {identity: exitIdentity({error: exit.output})})
  const {across, differences = []} = run?.failure ?? {}
  const isLoss = differences.some(({after}) => after === undefined)
  const harm = across === 'replica' ? 'divergence' : isLoss ? 'loss' : 'wrong result'
  return described('state-differs', harm, text, {identity: [kind], facts: {paths: differences.map(({path}) => path)}})
}
