// Decides whether a fault in a shortened run stands for the same fault in a run of its own.
import type {Step} from '../model/disk-history.ts'
import {failedStep} from '../plan/injections.ts'
import type {FaultPeriod} from '../subject.ts'
import {firstWrites} from '../trace/acknowledgements.ts'
import type {Occurrence, Timeline} from '../trace/timeline.ts'

/** A short write stores half of its bytes, and the sizes of batches vary. */
const LENGTH_RATIO_MAX = 4

/** Has the error met an operation like the planned one? After a restart or another error, a count can select any. */
export function isAtPlannedOperation(timeline: Timeline, period: FaultPeriod): boolean {
  const {source, node, step: planned, fault} = period.injection
  // Each node is killed at an occurrence of its own in any run.
  if (fault === 'all-nodes') return true
  const step = failedStep(timeline, period)
  if (step?.site !== planned.site || timeline.phaseOf(step) !== source.phaseOf(planned)) return false
  // A failed change of a name belongs to no file.
  if (planned.entries.length > 0) return true
  return hasSimilarLength(step, planned) && siteBefore(timeline, {node, step}) === siteBefore(source, period.injection)
}

/** Has the node stored an acknowledged write after the error? One that has stopped writing would pass any other. */
export function worksAgain(timeline: Timeline, period: FaultPeriod): boolean {
  const {source, node} = period.injection
  const failed = failedStep(timeline, period)
  const last = timeline
    .acknowledgements()
    .filter(({atMs}) => atMs <= period.untilMs)
    .slice(-2)
  if (!failed || last.length === 0 || last[0].atMs < failed.operation.endedMs) return false
  if (firstWrites(source, node).size === 0) return true
  return last.some(({id}) => (firstWrites(timeline, node).get(id)?.index ?? -1) > failed.index)
}

function hasSimilarLength(...steps: Step[]): boolean {
  const lengths = steps.map(({operation}) => (operation.kind === 'write' ? operation.length : 0))
  return lengths.includes(0) || Math.max(...lengths) <= LENGTH_RATIO_MAX * Math.min(...lengths)
}

/** That of the previous operation on the same file. */
function siteBefore(timeline: Timeline, {node, step}: Occurrence): string | undefined {
  return timeline.disk(node).steps.findLast(one => one.index < step.index && one.inode === step.inode)?.site
}
