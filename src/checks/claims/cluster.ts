// The claims that the replicas agree, and that the cluster recovers.
import {unmetNeed} from '../../base/contracts/capabilities.ts'
import {countWithCommas} from '../../base/plural.ts'
import {formatCount} from '../../base/units.ts'
import {replicasAgree} from '../definitions/replicas.ts'
import {decidedBy, type RunEvidence, type Showing} from './evidence.ts'

export function replicasAreEqual({about, evidence: {replicas}, verdicts}: RunEvidence): Showing {
  const unmet = unmetNeed(about.lacks, replicasAgree.needs)
  if (unmet) return {lacked: unmet.reason}
  if (decidedBy([replicasAgree.name], verdicts).length === 0) {
    const unreadable = verdicts.find(({check, result}) => check === replicasAgree.name && result === 'not applicable')
    return unreadable ? {lacked: unreadable.because} : {missing: 'no replicas were compared'}
  }
  const read = replicas.filter(({source}) => source !== undefined)
  const forwarded = read.filter(({source}) => source === 'client').length
  const doubt = forwarded > 0 ? `; ${formatCount(forwarded)} through nodes that may forward reads` : ''
  return {
    occasions: read.length,
    text: `${formatCount(read.length)} of ${formatCount(replicas.length)} compared${doubt}`,
  }
}

export function recovers({catchUps, evidence: {faults, windows}}: RunEvidence): Showing {
  const injected = faults.filter(({landed}) => landed)
  if (injected.length === 0) return {missing: 'no fault took effect'}
  const waits = windows.filter(({fromMs}) => fromMs > injected[0].atMs)
  if (waits.length === 0) return {missing: 'no writes were awaited after a fault'}
  const resumed = waits.filter(({acknowledged, wanted}) => acknowledged >= wanted).length
  const nodes = catchUps > 0 ? `, and nodes caught up ${countWithCommas(catchUps, 'time')}` : ''
  return {
    occasions: waits.length + catchUps,
    text: `after ${countWithCommas(injected.length, 'fault')}, writes resumed ${countWithCommas(resumed, 'time')}${nodes}`,
  }
}
