// The claims that acknowledged writes survive a kill, and a power loss.
import {offers} from '../../base/contracts/capabilities.ts'
import {partitionPoint} from '../../base/lists.ts'
import {countWithCommas} from '../../base/plural.ts'
import {formatCount} from '../../base/units.ts'
import type {FaultRecord, Operation} from '../evidence.ts'
import {isAcknowledged} from '../history/columns.ts'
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
  const wasHit = aimed.some(({heldSyncs}) => heldSyncs?.wasHit)
  const lastReadMs = lastReadsIn(evidence.history)
  const cutMs = Math.max(...aimed.map(({atMs}) => atMs))
  const haveSurvived = early.length > 0 && early.every(({value}) => (lastReadMs.get(value) ?? 0) > cutMs)
  if (haveSurvived && !wasHit && offers(about.engine, 'simulated-disk'))
    return {obstacle: '`simulatedDisk.setFaults` has held no fsync for `holdsSyncs`'}
  // They cannot have been fsynced, so they have survived in files that the power loss has not reached.
  if (haveSurvived)
    return {obstacle: `${meanwhile} survived the power loss, so the program keeps them outside \`node.dir\``}
  if (early.length === 0 && !wasHit) return {obstacle: 'no write reached an fsync while fsyncs were held'}
  return {...checked, text: `${meanwhile}; ${readBack}`}
}

/** The writes that were both sent and acknowledged in this period. */
export function acknowledgedBetween(history: readonly Operation[], fromMs: number, toMs = Infinity): Operation[] {
  const isWithin = ({endedAtMs = 0, invokedAtMs}: Operation): boolean => invokedAtMs >= fromMs && endedAtMs <= toMs
  return history.filter(one => one.do === 'send' && isAcknowledged(one) && isWithin(one))
}

/** The writes that a check has looked for after one of these faults had followed their acknowledgement. */
function checkedAcross(
  faults: readonly FaultRecord[],
  {evidence: {history}, verdicts}: RunEvidence,
): {occasions: number; readBack: number} {
  if (decidedBy(LOSS_CHECKS, verdicts).length === 0) return {occasions: 0, readBack: 0}
  const lastReadMs = lastReadsIn(history)
  const times = faults.map(({atMs, landedAtMs = atMs}) => landedAtMs).sort((a, b) => a - b)
  const isReadAfterFault = ({endedAtMs = Infinity, value}: Operation): boolean => {
    const faultMs = times[partitionPoint(times, ms => ms < endedAtMs)] ?? Infinity
    return (lastReadMs.get(value) ?? 0) > faultMs
  }
  const earlier = acknowledgedBetween(history, -Infinity, times.at(-1))
  const readBack = earlier.filter(isReadAfterFault).length
  return {readBack, occasions: Math.min(earlier.length, readBack + readHistory(history).lost)}
}

/** When each value was last read. */
function lastReadsIn(history: readonly Operation[]): Map<string | undefined, number> {
  const times = new Map<string | undefined, number>()
  for (const {endedAtMs = 0, records = []} of history) for (const {value} of records) times.set(value, endedAtMs)
  return times
}
