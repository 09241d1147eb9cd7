// Names what a power loss has undone before a failure, and the fsync that would have kept it.
import {posix} from 'node:path'
import type {DescribedAnomaly} from '../base/contracts/anomaly.ts'
import type {RevertedChange} from '../base/contracts/power-loss.ts'
import {count} from '../base/plural.ts'
import type {FaultRecord, Place} from '../checks/evidence.ts'
import {labelled, type VerdictLine} from '../checks/verdict.ts'

const SHOWN_MAX = 2

/**
 * A change counts as the cause only if the anomaly is in its file. Otherwise the lines say what the last power loss of
 * the anomaly's nodes has undone, unless it is only a wrong result, which seldom comes from a disk.
 */
export function revertedLines({facts, harm, nodes}: DescribedAnomaly, faults: readonly FaultRecord[]): VerdictLine[] {
  if (harm === 'timeout') return []
  const isSuspect = (node: number): boolean => nodes.length === 0 || nodes.includes(node)
  const losses = faults.map(({removed = []}) => removed.filter(({node, reverted}) => isSuspect(node) && reverted))
  const changes = (losses.findLast(some => some.length > 0) ?? []).flatMap(({node, reverted = []}) =>
    reverted.map(change => ({node, ...change})),
  )
  const file = (facts.place as Place | undefined)?.file
  const guilty = changes.filter(({path}) => file !== undefined && (file === path || file.endsWith(`/${path}`)))
  if (guilty.length === 0 && harm === 'wrong result') return []
  const shown = (guilty.length > 0 ? guilty : changes).slice(0, SHOWN_MAX)
  const lines = labelled(
    guilty.length > 0 ? 'cause' : 'lost',
    shown.map(change => `a power loss on n${change.node} has undone ${describeChange(change)}`),
  )
  return guilty.length > 0 ? lines : lines.map(line => ({...line, context: true}))
}

function describeChange({path, what, bytes}: RevertedChange): string {
  if (what === 'bytes')
    return `the write of ${count(bytes, 'byte')} to ${path}, which no fsync of that file had followed`
  const synced = what === 'truncation' ? 'that file' : `the directory ${posix.dirname(path)}`
  return `the ${what === 'name' ? 'creation or rename' : what} of ${path}, which no fsync of ${synced} had followed`
}
