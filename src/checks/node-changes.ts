// What the lab's `add`, `remove` and `replace` did to the nodes and their replicas.
import type {NodeId} from '../base/ids.ts'
import type {DiskReading, Evidence, FaultRecord, GroupReading} from './evidence.ts'

type Faults = Pick<Evidence, 'faults' | 'runFaults'>
type Period = {fromMs: number; toMs: number}

const CHANGES: ReadonlySet<string> = new Set(['add', 'remove', 'replace'])

/** May a node have lost a replica in this period, or received one? A replica that returns to a node starts empty. */
export function mayHaveMoved(evidence: Faults, period: Period): boolean {
  return changesIn(evidence, period).length > 0
}

/** A change that did not complete names no node. */
export function wasReplaced(evidence: Faults, node: NodeId, period: Period): boolean {
  return changesIn(evidence, period).some(f => f.what === 'replace' && (f.nodes.includes(node) || !f.landed))
}

/** The logs in a copy of a disk that no later change can have restarted. The metadata log is the first. */
export function logsKeptSince(copy: DiskReading | undefined, evidence: Faults): GroupReading[] {
  if (!copy) return []
  const since = {fromMs: copy.copiedAtMs, toMs: Infinity}
  if (wasReplaced(evidence, copy.node, since)) return []
  return mayHaveMoved(evidence, since) ? copy.groups.slice(0, 1) : copy.groups
}

function changesIn({faults, runFaults = faults}: Faults, {fromMs, toMs}: Period): FaultRecord[] {
  return runFaults.filter(f => CHANGES.has(f.what) && f.atMs <= toMs && (f.doneAtMs ?? Infinity) >= fromMs)
}
