import type {JournalEvent} from '../../../base/contracts/journal.ts'
import type {ClusterSnapshot, NodeView} from '../../../base/contracts/supervisor-protocol.ts'
import type {NodeId} from '../../../base/ids.ts'
import {focused, isRunning} from '../focused.ts'
import type {Model} from '../model.ts'
import {partitionsOf} from '../partitions.ts'

/** The state that decides whether a task is complete. */
export interface Seen {
  model: Model
  /** The cluster now and when the task began, both for the group that is selected now. */
  now: ClusterSnapshot
  was: ClusterSnapshot
  /** The model when the task began. */
  before: Model
  /** The journal events since then. */
  events: readonly JournalEvent[]
}

export function seenIn(model: Model): Seen | undefined {
  const {before, events} = model.tour ?? {}
  const now = focused(model)
  const was = before && focused({...before, group: model.group})
  return now && was && events ? {model, now, was, before, events} : undefined
}

export function nodeIn(shown: ClusterSnapshot, id: NodeId): NodeView | undefined {
  return shown.nodes.find(n => n.id === id)
}

export function down(shown: ClusterSnapshot): NodeView[] {
  return shown.nodes.filter(n => !isRunning(n))
}

/** `n1`, `n1 and n2`, `n1, n2 and n3` */
export function named(nodes: ReadonlyArray<NodeId | NodeView>): string {
  const names = nodes.map(n => `n${typeof n === 'number' ? n : n.id}`)
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`
}

/** Committed records of all topics. */
export function records(shown: ClusterSnapshot): number {
  return partitionsOf(shown).reduce((sum, p) => sum + (p.highWatermark ?? 0), 0)
}
