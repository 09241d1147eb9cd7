// Compares what each watcher has received with the writes, and with the other watchers.
import {changeWords, type WatchAnomaly} from './anomaly.ts'
import type {KeyChange, WatchEvent} from './client.ts'
import {commitAt, idOf, type Step} from './group.ts'
import {markerOf} from './keys.ts'
import type {StoreHistory} from './store-history.ts'
import {nextRequest, type Watch} from './subscription.ts'

/** What one watcher has received since it began, or since compaction made it skip ahead. */
export interface WatchedRange {
  /** The first call of its subscription, or of an earlier one. */
  opening: Watch
  prefix: string
  /** It covers the revisions after `from`, up to `to`. */
  from: number
  to: number
  /** The ids of the changes. */
  seen: Set<string>
  /** The calls that returned events. */
  calls: Watch[]
  /** That of the last event. Its other events may still arrive. */
  lastStep?: Step
}

export class Events {
  readonly anomalies: WatchAnomaly[] = []
  readonly ranges: WatchedRange[] = []
  readonly #history: StoreHistory
  readonly #current = new Map<string, WatchedRange>()
  readonly #firstSeen = new Map<string, {revision: number; call: Watch}>()

  /** An event shows that a write with an unknown outcome was committed. That is noted in its step. */
  constructor(history: StoreHistory, watches: readonly Watch[]) {
    this.#history = history
    for (const call of watches) {
      if (!call.value) continue
      const {watcher, after} = call.request
      if ('oldest' in call.value) this.#begin(call, nextRequest(call).after)
      else this.#receive(this.#current.get(watcher) ?? this.#begin(call, after), call, call.value.events)
    }
  }

  /** The committed changes that a watcher has passed over. */
  gaps(compactions: ReadonlySet<number>): WatchAnomaly[] {
    return this.ranges.flatMap(({prefix, from, to, seen, calls, lastStep}) =>
      this.#history.steps.flatMap((step): WatchAnomaly | [] => {
        const {after, by, changes, group, proof} = step
        if (!proof || after < from || by > to || step === lastStep || !group.prefix.startsWith(prefix)) return []
        const missed = changes.find(change => !seen.has(idOf(change)))
        if (!missed) return []
        const passing = calls.find(call => nextRequest(call).after > by) ?? calls[calls.length - 1]
        const kind = compactions.has(by) ? 'gap-at-compaction' : 'gap'
        const revision = `revision ${by}${compactions.has(by) ? ', at which the store was compacted' : ''}`
        const text = `${passing.request.watcher} did not receive ${changeWords(missed)} of ${revision}, but later events`
        // The deletion of a key whose creation was lost has no event.
        const earlier = missed.value === null ? group.versionsOf(missed.key) : []
        const lost = [{step, change: missed}, ...earlier.filter(one => one.step.call.number < step.call.number)].map(
          one => ({call: one.step.call, change: one.change}),
        )
        return {kind, text, calls: [step.call, proof, passing], conditions: [{lost, renumbered: step}]}
      }),
    )
  }

  /** The latest call after which the bucket is known to have had this change. */
  lastSeenBy(change: KeyChange): Watch | undefined {
    const id = idOf(change)
    return this.ranges.findLast(({opening, seen}) => opening.request.mirror === undefined && seen.has(id))?.opening
  }

  #begin(opening: Watch, from: number): WatchedRange {
    const {watcher, prefix} = opening.request
    const range = {opening, prefix, from, to: from, seen: new Set<string>(), calls: []}
    this.#current.set(watcher, range)
    this.ranges.push(range)
    return range
  }

  #receive(range: WatchedRange, call: Watch, events: readonly WatchEvent[]): void {
    if (events.length > 0) range.calls.push(call)
    for (const event of events) {
      const {key, revision} = event
      const id = idOf(event)
      const step = key.startsWith(range.prefix) ? this.#history.stepOf.get(id) : undefined
      const problem = key === markerOf(call.request.bucket) ? undefined : this.#problemOf(event, step, range)
      if (problem) {
        const text = `${call.request.watcher} received ${changeWords(event)} at revision ${revision}, ${problem.why}`
        const earlier = [step?.call, this.#firstSeen.get(id)?.call].filter(one => one !== undefined)
        // A key whose deletion was lost can be deleted again.
        const lost = step && event.value === null ? [{call: step.call}] : []
        const renumbered = problem.kind === 'reordered' ? step : undefined
        this.anomalies.push({kind: problem.kind, text, calls: [...earlier, call], conditions: [{lost, renumbered}]})
      }
      if (step && !step.proof) commitAt(step, revision, call)
      if (!this.#firstSeen.has(id)) this.#firstSeen.set(id, {revision, call})
      range.seen.add(id)
      if (revision >= range.to) Object.assign(range, {to: revision, lastStep: step})
    }
  }

  #problemOf(
    event: WatchEvent,
    step: Step | undefined,
    {from, to, seen}: WatchedRange,
  ): {kind: WatchAnomaly['kind']; why: string} | undefined {
    const {revision} = event
    if (!step) return {kind: 'unexpected', why: 'which no accepted call wrote to its keys'}
    if (seen.has(idOf(event))) return {kind: 'duplicate', why: 'for the second time'}
    if (revision < to || revision <= from) return {kind: 'reordered', why: `after revision ${to}`}
    const earlier = this.#firstSeen.get(idOf(event))?.revision ?? revision
    if (earlier !== revision) return {kind: 'moved', why: `but another watcher at ${earlier}`}
    // An acknowledgement has the last revision of its write. An event may have any.
    const slack = step.changes.length - 1
    const isNear = step.by - slack <= revision && revision <= step.by + (step.proof?.f === 'watch' ? slack : 0)
    return isNear || !step.proof ? undefined : {kind: 'moved', why: `but its write has revision ${step.by}`}
  }
}
