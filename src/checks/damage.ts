// What the lab did to the files of a node. Checks expect nothing of that node's earlier state afterwards.
import type {NodeId} from '../base/ids.ts'
import type {DiskReading, Evidence, FaultRecord} from './evidence.ts'

/** Faults that destroy stored data. A torn write (`tear`) only appends, so a correct node survives it unchanged. */
const DESTRUCTIVE: ReadonlySet<string> = new Set(['damage', 'cut', 'wipe', 'lost file', 'flip'])

export function isDamage(fault: FaultRecord): boolean {
  return DESTRUCTIVE.has(fault.what)
}

/** Has the lab changed the files of a node in any way? */
export function changesFiles(fault: FaultRecord): boolean {
  return isDamage(fault) || fault.what === 'tear'
}

/** Was the node's disk wiped or damaged in this period? */
export function wasDamaged(
  {faults, runFaults = faults}: Pick<Evidence, 'faults' | 'runFaults'>,
  node: NodeId,
  {fromMs = -Infinity, toMs = Infinity} = {},
): boolean {
  return runFaults.some(f => isDamage(f) && f.nodes.includes(node) && f.atMs >= fromMs && f.atMs <= toMs)
}

/** Without the copies of a disk from before its last damage, if there is a later copy. */
export function sinceLastDamage(evidence: Evidence): DiskReading[] {
  const {disks} = evidence
  return disks.filter(({node, copiedAtMs: fromMs}) => {
    const toMs = disks.findLast(d => d.node === node)?.copiedAtMs
    return !wasDamaged(evidence, node, {fromMs, toMs})
  })
}

/**
 * The damage that may affect a node at this time. It ends when the lab restores the files, or when the node has caught
 * up after a wipe. Other damage may stay in a file unnoticed.
 */
export function lastingDamage(
  {
    faults,
    starts,
    runFaults = faults,
    runStarts = starts,
  }: Pick<Evidence, 'faults' | 'starts' | 'runFaults' | 'runStarts'>,
  node: NodeId,
  atMs = Infinity,
): FaultRecord[] {
  const isRestored = (f: FaultRecord): boolean => f.restored === true && (f.restoredAtMs ?? f.atMs) <= atMs
  const damage = runFaults.filter(
    f => isDamage(f) && f.landed && f.nodes.includes(node) && f.atMs <= atMs && !isRestored(f),
  )
  const caughtUp = runStarts.findLast(s => s.node === node && s.caughtUpAtMs !== undefined && s.caughtUpAtMs <= atMs)
  return damage.slice(damage.findLastIndex(f => f.what === 'wipe' && caughtUp && caughtUp.orderedAtMs > f.atMs) + 1)
}
