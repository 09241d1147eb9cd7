// Compares logs by their terms. Only `wal diff` and the checks compare the content of entries.
import type {Index} from '../../base/ids.ts'
import {type IndexRange, termAt} from '../../base/term-runs.ts'
import {formatCount} from '../../base/units.ts'
import {firstIndexOf, type GroupLogs, lastIndexOf, type Mark, type ReplicaLog, type StoredLog} from './model.ts'

const OTHER_TOPIC = 'another topic ID'
/** The log may be corrupt, encrypted or without read permission. `wal verify` tells these apart. */
export const NOT_FULLY_READABLE = 'not fully readable'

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
  if (before.runs.length === 0 || before.topicId !== (after.topicId ?? before.topicId)) return undefined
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
  const current = ofCurrentTopic(logs.replicas)
  const reference = referenceOf(current)
  // The reference may have compacted the entries that a follower with the same log still has.
  const upToDate = current.filter(replica => replica === reference || follows(replica, reference))
  return logs.replicas.map(replica => {
    const to = lastIndexOf(replica)
    if (!current.includes(replica))
      return {...replica, marks: [{from: firstIndexOf(logs), to, note: OTHER_TOPIC}], notes: [OTHER_TOPIC]}
    const from = Math.min(...upToDate.flatMap(other => firstConflict(replica, other) ?? []))
    const marks = [...(replica.marks ?? []), ...(from <= to ? [{from, to, note: `diverges at ${from}`}] : [])]
    const counts = Object.entries(countsOf(replica, reference, from, logs)).filter(([, count]) => count > 0)
    const notes = [
      ...(replica.problem === undefined ? [] : [NOT_FULLY_READABLE]),
      ...new Set(marks.map(mark => mark.note)),
      ...(replica.notes ?? []),
      ...counts.map(([what, count]) => `${formatCount(count)} ${what}`),
    ]
    return {...replica, marks, notes}
  })
}

/** A node that was down while a topic was recreated still has the old one. The current one is that of most replicas. */
function ofCurrentTopic(replicas: readonly ReplicaLog[]): ReplicaLog[] {
  const sets = replicas.map(({topicId}) => replicas.filter(other => (other.topicId ?? topicId) === topicId))
  return sets.sort((a, b) => b.length - a.length)[0] ?? []
}

/** `conflict` is Infinity if the replica has none. */
function countsOf(
  replica: ReplicaLog,
  reference: ReplicaLog,
  conflict: Index,
  logs: GroupLogs,
): Record<string, number> {
  const beforeFirst = firstIndexOf(logs) - 1
  const last = Math.max(beforeFirst, lastIndexOf(replica))
  const entriesAbove = (index: Index): number =>
    replica.runs.reduce((sum, {from, to}) => sum + Math.max(0, to - Math.max(index, from - 1)), 0)
  const {snapshot = beforeFirst, commit = last, synced = last} = replica
  // A follower may not have learned yet that its entries are committed.
  const committed = Math.max(commit, Math.min(conflict - 1, reference.commit ?? beforeFirst))
  return {
    // Compaction leaves gaps in Kafka's logs.
    missing: logs.kind === 'raft' ? last - snapshot - entriesAbove(snapshot) : 0,
    [replica.isCommitCurrent ? 'uncommitted' : 'above commit']: entriesAbove(committed),
    'not fsynced': entriesAbove(Math.max(synced, snapshot)),
    behind: conflict > last && replica.problem === undefined ? lastIndexOf(reference) - last : 0,
  }
}
