// Tells from a follower's file operations whether it has caught up from a snapshot.
import type {NodeId} from '../../../base/ids.ts'
import type {Step} from '../../../disk/power-loss/states/disk-history.ts'
import {firstWritesSoFar} from './acknowledgements.ts'
import type {Timeline} from './timeline.ts'

/** The last entries before a follower's return come from the log, and the first may still have been queued for it. */
const SNAPSHOT_SHARE_MIN = 0.25

/** The first write of a snapshot: the node has caught up, and what it had missed did not arrive through its log. */
export function snapshotWrite(
  timeline: Timeline,
  node: NodeId,
  absence: {fromMs: number; toMs: number},
): Step | undefined {
  const writes = firstWritesSoFar(timeline, node)
  const acknowledgements = timeline.acknowledgements()
  const writesOf = (matches: (atMs: number) => boolean): Array<Step | undefined> =>
    acknowledgements.filter(({atMs}) => matches(atMs)).map(({id}) => writes.get(id))
  const later = writesOf(atMs => atMs > absence.toMs).findLast(step => step !== undefined)
  if (!later) return undefined
  // Those in between may have come with an earlier snapshot.
  const first = writesOf(atMs => atMs < absence.fromMs).find(Boolean) ?? later
  const isInLog = (step: Step | undefined): boolean => step?.site === first.site || step?.site === later.site
  const missed = writesOf(atMs => atMs > absence.fromMs && atMs < absence.toMs)
  const outside = missed.filter(step => !isInLog(step))
  if (outside.length <= SNAPSHOT_SHARE_MIN * missed.length) return undefined
  // A compressed snapshot shows no value, so the largest write is taken for it.
  const since = timeline
    .ownSteps(node)
    .filter(({operation}) => operation.kind === 'write' && operation.endedMs > absence.toMs)
  return (
    outside.find(Boolean) ??
    since.filter(step => !isInLog(step)).sort((a, b) => b.operation.length - a.operation.length)[0]
  )
}
