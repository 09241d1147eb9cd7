// Sorts the writes into their groups.
import {Group, idOf, type Step, type Write} from './group.ts'
import {groupOf, markerOf, type WatchCall} from './keys.ts'

export class StoreHistory {
  /** By prefix. */
  readonly groups = new Map<string, Group>()
  /** In the order of their invocation within each group. */
  readonly steps: readonly Step[]
  /** By the id of each of their changes. */
  readonly stepOf: ReadonlyMap<string, Step>
  /** The last acknowledged write of the marker. */
  readonly marker: Step | undefined
  readonly #byLease = new Map<string, Group>()

  constructor(calls: readonly WatchCall[]) {
    for (const call of calls.toSorted((a, b) => a.number - b.number)) {
      if (!isWrite(call)) continue
      if (call.f !== 'write' || call.request.change.key !== markerOf(call.request.bucket))
        this.#groupOf(call)?.add(call)
      else if (call.result === 'ok') {
        const group = new Group(groupOf(call.request.change.key))
        group.add(call)
        this.marker = group.steps[0]
      }
    }
    this.steps = [...this.groups.values()].flatMap(group => group.steps)
    this.stepOf = new Map(this.steps.flatMap(step => step.changes.map(change => [idOf(change), step])))
  }

  groupsUnder(prefix: string): Group[] {
    const group = this.groups.get(prefix)
    return group ? [group] : [...this.groups.values()].filter(one => one.prefix.startsWith(prefix))
  }

  #groupOf({f, request}: Write): Group | undefined {
    if (f === 'revokeLease') return this.#byLease.get(request.lease)
    const prefix = groupOf(
      f === 'deleteRange' ? request.prefix : f === 'write' ? request.change.key : request.changes[0].key,
    )
    const group = this.groups.get(prefix) ?? new Group(prefix)
    this.groups.set(prefix, group)
    if (f === 'write' && request.lease !== undefined) this.#byLease.set(request.lease, group)
    return group
  }
}

export function isWrite(call: WatchCall): call is Write {
  return call.f === 'write' || call.f === 'transact' || call.f === 'deleteRange' || call.f === 'revokeLease'
}

/** The revisions at which the store was compacted, or may have been. */
export function compactionsOf(calls: readonly WatchCall[]): Set<number> {
  return new Set(
    calls.flatMap(({f, request, result, value}) => {
      if (f === 'compact' && result !== 'fail') return request.revision
      return f === 'watch' && value && 'oldest' in value ? value.oldest : []
    }),
  )
}
