// Chooses the captured logs that the page shows, and marks what changed between them.
import {lengthOf} from '../../base/term-runs.ts'
import {formatCount} from '../../base/units.ts'
import {compareReplicas, referenceOf, removedTail} from '../../cluster/replica-logs/compare.ts'
import {type GroupLogs, lastIndexOf, type Mark} from '../../cluster/replica-logs/model.ts'
import type {LogCapture} from '../../lab/evidence/log-captures/file.ts'

const GROUPS_OF_RESTART = 2

export interface CapturedLogs {
  capture: LogCapture
  logs: GroupLogs
}

/** One group at two times. Either may not have been captured. */
export interface LogChange {
  before?: CapturedLogs
  after?: CapturedLogs
}

/** The groups with marked entries first, then the metadata and a partition. */
export function changesOfRestart(captures: readonly LogCapture[], restart: LogCapture): LogChange[] {
  const later = captures.slice(captures.indexOf(restart) + 1)
  const changes = restart.groups.map(logs => changeOf({capture: restart, logs}, historyOf(later, logs)[0]))
  return changes.sort((a, b) => Number(hasMarks(b)) - Number(hasMarks(a))).slice(0, GROUPS_OF_RESTART)
}

/** The log that a check concerns, and the earlier capture that best explains it. */
export function changeOfFailure(captures: readonly LogCapture[], check: string): LogChange | undefined {
  const capture = captures.find(one => one.check === check)
  if (!capture) return undefined
  const after = {capture, logs: capture.groups[0]}
  const earlier = historyOf(captures.slice(0, captures.indexOf(capture)), after.logs)
  const restarts = earlier.filter(one => one.capture.restarts)
  const marked = Math.min(...after.logs.replicas.flatMap(({marks = []}) => marks.map(mark => mark.from)))
  const before =
    earlier.findLast(({logs}) => losesCommitted(logs, after.logs)) ??
    restarts.find(({logs}) => logs.replicas.some(replica => lastIndexOf(replica) >= marked - 1)) ??
    restarts.at(-1)
  return before ? changeOf(before, after) : {after}
}

export function hasMarks({before}: LogChange): boolean {
  return before !== undefined && compareReplicas(before.logs).some(({marks}) => marks.length > 0)
}

function historyOf(captures: readonly LogCapture[], {group}: GroupLogs): CapturedLogs[] {
  return captures.flatMap(capture => capture.groups.filter(logs => logs.group === group).map(logs => ({capture, logs})))
}

/** Does a replica count entries as committed that no disk has, or that are gone later? */
function losesCommitted(before: GroupLogs, after: GroupLogs): boolean {
  const [end, reference] = [Math.max(...before.replicas.map(lastIndexOf)), referenceOf(after.replicas)]
  return before.replicas.some(replica => (replica.commit ?? -1) >= (removedTail(replica, reference)?.from ?? end + 1))
}

function changeOf(before: CapturedLogs, after: CapturedLogs | undefined): LogChange {
  const replicas = before.logs.replicas.map(replica => {
    const later = after?.logs.replicas.find(({name}) => name === replica.name)
    const removed = later && later.problem === undefined && removedTail(replica, later)
    const marks: Mark[] = removed ? [{...removed, note: `${formatCount(lengthOf(removed))} removed later`}] : []
    return {...replica, marks: [...(replica.marks ?? []), ...marks]}
  })
  return {before: {...before, logs: {...before.logs, replicas}}, after}
}
