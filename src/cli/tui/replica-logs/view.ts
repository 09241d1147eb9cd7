// The state of the pane that shows the replicas' logs.
import type {GroupName, Index, NodeId, Term} from '../../../base/ids.ts'
import {type IndexRange, termAt} from '../../../base/term-runs.ts'
import {removedTail} from '../../../cluster/replica-logs/compare.ts'
import type {DecodedEntry, GroupLogs} from '../../../cluster/replica-logs/model.ts'

/** How long a replica's row says that its tail was truncated. */
const TRUNCATION_SHOWN_MS = 30_000

export interface Truncation extends IndexRange {
  /** Of the first entry that was removed. */
  term?: Term
  atMs: number
}

export interface ReplicaView {
  /** Absent until the files have been read. */
  logs?: GroupLogs
  /** Why this cluster's logs cannot be shown. */
  whyNot?: string
  /** The latest of each replica, by its name. */
  truncations: Readonly<Record<string, Truncation>>
  /** Without it, the pane follows the end of the logs. */
  cursor?: Index
  /** The last entry that was read for the cursor. */
  entry?: DecodedEntry & {node: NodeId; index: Index}
}

/** `group` is as in the model. A result for a group that is no longer selected is ignored. */
export type ReplicaInput = {what: 'replicas'; group: GroupName} & Pick<ReplicaView, 'logs' | 'whyNot' | 'entry'>

export const EMPTY_VIEW: ReplicaView = {truncations: {}}

export function withInput(
  view: ReplicaView,
  {logs = view.logs, whyNot, entry}: ReplicaInput,
  nowMs: number,
): ReplicaView {
  const truncations = Object.entries(view.truncations).filter(([, {atMs}]) => nowMs - atMs < TRUNCATION_SHOWN_MS)
  for (const replica of logs?.replicas ?? []) {
    const before = view.logs?.replicas.find(({name}) => name === replica.name)
    const removed = before && replica.problem === undefined && removedTail(before, replica)
    if (removed) truncations.push([replica.name, {...removed, term: termAt(before.runs, removed.from), atMs: nowMs}])
  }
  return {...view, logs, whyNot, entry, truncations: Object.fromEntries(truncations)}
}
