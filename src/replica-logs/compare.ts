// Compares logs by their terms. Only `wal diff` and the checks compare the content of entries.
import type {Index} from '../base/ids.ts'
import {type IndexRange, termAt} from '../base/term-runs.ts'
import {formatCount} from '../base/units.ts'
import {firstIndexOf, type GroupLogs, lastIndexOf, type Mark, type ReplicaLog, type StoredLog} from './model.ts'

/** A replica, with the result of its comparison with the others. */
export interface ComparedReplica extends ReplicaLog {
  marks: Mark[]
  /** The most important comes first. */
  notes: string[]
}

/** The first index at which both logs have an entry, with different terms. */
function firstConflict(a: StoredLog, b: StoredLog): Index | undefined {
  const starts = [...a.runs, ...b.runs].map(run => run.from).sort((x, y) => x - y)
  return starts.find(index => {
    const [own, other] = [termAt(a.runs, index), termAt(b.runs, index)]
    return own !== undefined && other !== undefined && own !== other
  })
}

/** The entries at the end of a log that a later state of it has overwritten or lacks. */
export function removedTail(before: StoredLog, after: StoredLog): IndexRange | undefined {
  if (before.runs.length === 0) return undefined
  const from = Math.max(before.runs[0].from, firstConflict(before, after) ?? lastIndexOf(after) + 1)
  const to = lastIndexOf(before)
  return from <= to ? {from, to} : undefined
}

/** The log that the others should come to match: the newest leader's, or else the most up-to-date (Raft, 5.4.1). */
export function referenceOf(replicas: readonly ReplicaLog[]): ReplicaLog {
  const term = ({leaderTerm, runs}: ReplicaLog): number => leaderTerm ?? runs.at(-1)?.term ?? -1
  const leads = ({leaderTerm}: ReplicaLog): number => Number(leaderTerm !== undefined)
  return replicas.toSorted((a, b) => term(b) - term(a) || leads(b) - leads(a) || lastIndexOf(b) - lastIndexOf(a))[0]
}

function follows(replica: StoredLog, reference: ReplicaLog): boolean {
  const term = reference.runs.at(-1)?.term ?? reference.leaderTerm
  return replica.runs.at(-1)?.term === term && firstConflict(replica, reference) === undefined
}

export function compareReplicas(logs: GroupLogs): ComparedReplica[] {
  const reference = referenceOf(logs.replicas)
  // The reference may have compacted the entries that a follower with the same log still has.
  const upToDate = logs.replicas.filter(replica => replica === reference || follows(replica, reference))
  const beforeFirst = firstIndexOf(logs) - 1
  return logs.replicas.map(replica => {
    const last = Math.max(beforeFirst, lastIndexOf(replica))
    const conflict = upToDate
      .flatMap(other => firstConflict(replica, other) ?? [])
      .sort((a, b) => a - b)
      .at(0)
    const marks = [...(replica.marks ?? [])]
    if (conflict !== undefined) marks.push({from: conflict, to: last, note: `diverges at ${conflict}`})
    const matched = conflict === undefined ? last : conflict - 1
    // A follower may not have learned yet that its entries are committed.
    const commit = Math.max(replica.commit ?? last, Math.min(matched, reference.commit ?? beforeFirst))
    const counts: Array<[number, string]> = [
      [last - commit, replica.isCommitCurrent ? 'uncommitted' : 'above commit'],
      [last - (replica.synced ?? last), 'not fsynced'],
      [conflict === undefined ? lastIndexOf(reference) - last : 0, 'behind'],
    ]
    const notes = [
      ...(replica.problem === undefined ? [] : ['DAMAGED']),
      ...new Set(marks.map(mark => mark.note)),
      ...(replica.notes ?? []),
      ...counts.filter(([count]) => count > 0).map(([count, what]) => `${formatCount(count)} ${what}`),
    ]
    return {...replica, marks, notes}
  })
}
