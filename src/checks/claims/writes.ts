// The claims that acknowledged writes survive a kill, and a power loss.
import {partitionPoint} from '../../base/lists.ts'
import {countWithCommas} from '../../base/plural.ts'
import {formatCount} from '../../base/units.ts'
import type {FaultRecord, Operation} from '../evidence.ts'
import {readHistory} from '../history.ts'
import {decidedBy, type RunEvidence, type Showing} from './evidence.ts'

const LOSS_CHECKS = ['no-lost-write', 'history']

export function survivesKill(run: RunEvidence): Showing {
  const kills = run.evidence.faults.filter(({landed, what}) => landed && (what === 'kill' || what === 'power loss'))
  if (kills.length === 0) return {missing: 'no node was killed'}
  const checked = checkedAcross(kills, run)
  if (checked.occasions === 0) return {missing: 'no write from before a kill was read back'}
  const nodes = kills.reduce((sum, kill) => sum + kill.nodes.length, 0)
  const writes = countWithCommas(checked.readBack, 'earlier write')
  return {...checked, text: `${countWithCommas(nodes, 'kill')} closed the node's ports; ${writes} read back`}
}

/**
 * A power loss at an arbitrary moment finds a late fsync only by luck. So a program that promises an fsync must have
 * lost its power while its fsyncs were held.
 */
export function survivesPowerLoss(run: RunEvidence, {mustBeAimed}: {mustBeAimed: boolean}): Showing {
  const {about, evidence} = run
  const losses = evidence.faults.filter(({landed, what}) => landed && what === 'power loss')
  const isPromised = about.promise?.unsynced === undefined
  if (losses.length === 0)
    return isPromised ? {missing: 'no node lost its power'} : {lacked: 'the program does not promise an fsync'}
  const checked = checkedAcross(losses, run)
  if (checked.occasions === 0) return {missing: 'no write from before a power loss was read back'}
  const readBack = `${formatCount(checked.readBack)} read back`
  const aimed = losses.filter(({heldSyncs}) => heldSyncs)
  if (aimed.length === 0 && isPromised && mustBeAimed) return {missing: 'no power loss came while fsyncs were held'}
  if (aimed.length === 0)
    return {...checked, text: `${countWithCommas(losses.length, 'power loss', 'power losses')}; ${readBack}`}
  const early = aimed.flatMap(({doneAtMs, heldSyncs}) =>
    acknowledgedBetween(evidence.history, heldSyncs?.fromMs ?? Infinity, doneAtMs),
  )
  const meanwhile = `${countWithCommas(early.length, 'write')} acknowledged while fsyncs were held`
  const hasLost = readHistory(evidence.history).lost > 0
  // They cannot have been fsynced, so they have survived in files that the power loss has not reached.
  if (early.length > 0 && !hasLost)
    return {missing: `${meanwhile} survived the power loss, so the program keeps them outside \`node.dir\``}
  if (!hasLost && !aimed.some(({heldSyncs}) => heldSyncs?.wasHit))
    return {missing: 'no write reached an fsync while fsyncs were held'}
  return {...checked, text: `${meanwhile}; ${readBack}`}
}

/** The writes that were both sent and acknowledged in this period. */
export function acknowledgedBetween(history: readonly Operation[], fromMs: number, toMs = Infinity): Operation[] {
  return history.filter(one => isAcknowledged(one) && one.invokedAtMs >= fromMs && (one.endedAtMs ?? 0) <= toMs)
}

function isAcknowledged({acks, do: what, result}: Operation): boolean {
  return what === 'send' && result === 'ok' && acks !== 0
}

/** The writes that a check has looked for after one of these faults had followed their acknowledgement. */
function checkedAcross(
  faults: readonly FaultRecord[],
  {evidence: {history}, verdicts}: RunEvidence,
): {occasions: number; readBack: number} {
  if (decidedBy(LOSS_CHECKS, verdicts).length === 0) return {occasions: 0, readBack: 0}
  const lastReadMs = new Map<string | undefined, number>()
  for (const {endedAtMs = 0, records = []} of history) for (const {value} of records) lastReadMs.set(value, endedAtMs)
  const times = faults.map(({atMs, landedAtMs = atMs}) => landedAtMs).sort((a, b) => a - b)
  const isReadAfterFault = ({endedAtMs = Infinity, value}: Operation): boolean => {
    const faultMs = times[partitionPoint(times, ms => ms < endedAtMs)] ?? Infinity
    return (lastReadMs.get(value) ?? 0) > faultMs
  }
  const readBack = history.filter(one => isAcknowledged(one) && isReadAfterFault(one)).length
  return {readBack, occasions: readBack + readHistory(history).lost}
}
