// Follows the log as `NewRaft` does (api.go). It reads the last entry, and fails if it cannot. It then restores a
// snapshot, and reads every entry after that snapshot's index, or from 1, up to the last. It panics if one is missing.
import type {DiskMarker, FilePosition, NextStart} from '../api.ts'
import {
  CANNOT_TELL,
  type CheckedSnapshots,
  type Damage,
  entriesText,
  type IndexRange,
  raftWill,
  refusal,
  type Snapshot,
  type StoredLog,
} from './store.ts'
import {flawOf} from './summaries.ts'

export interface Start extends Omit<CheckedSnapshots, 'items'> {
  /** The last index of the log. */
  lastIndex: number
  /** False: this is a part of a node, so the log may begin anywhere. */
  isWholeNode: boolean
  /** Reads the newest snapshot again. A running node may have made one, and removed entries, since the first time. */
  newestSnapshot(): Snapshot | undefined
}

export class LogCheck {
  readonly #start: Start
  readonly #snapshotIndex: number
  #previous: StoredLog | undefined
  /** The entries that the damage since the previous entry accounts for. */
  #explained: IndexRange | undefined

  constructor(start: Start) {
    this.#start = start
    this.#snapshotIndex = start.restored?.index ?? 0
  }

  /** Adds what the damage does to the next start. */
  judge(damage: Damage): Damage {
    const {unreadable} = damage
    if (!unreadable) return damage
    const {from = Infinity, to = 0} = this.#explained ?? {}
    this.#explained = {from: Math.min(from, unreadable.from), to: Math.max(to, unreadable.to)}
    if (damage.nextStart?.action === 'refuses-to-start' || !this.#start.isWholeNode) return damage
    const nextStart = this.#effectOf(unreadable, damage.nextStart)
    return {...damage, problem: nextStart.action === 'refuses-to-start' ? 'corrupt' : damage.problem, nextStart}
  }

  /** What is to be reported before an entry. Entries must be passed in ascending order. */
  before(log: StoredLog): Damage | DiskMarker | undefined {
    if (log.isTruncated) return undefined
    const [previous, explained] = [this.#previous, this.#explained]
    this.#previous = log
    this.#explained = undefined
    const from = previous ? previous.index + 1 : this.#start.isWholeNode ? 1 : log.index
    if (from < log.index) return this.#gap(log, {from, to: log.index - 1}, explained) ?? flawed(log, flawOf(log))
    // Below a snapshot from the leader, a follower may keep entries that were never committed.
    const isFalling = previous && previous.index > this.#snapshotIndex && previous.term > log.term
    return flawed(log, isFalling ? `has term ${log.term}, after an entry of term ${previous.term}` : flawOf(log))
  }

  #effectOf({to, isCertain}: Required<Damage>['unreadable'], own: NextStart | undefined): NextStart {
    const {isUnknown, lastIndex} = this.#start
    if (to < lastIndex && to <= this.#snapshotIndex)
      return own ?? raftWill('none', 'start, because its snapshot covers these entries')
    if (!isCertain || (isUnknown && to < lastIndex)) return CANNOT_TELL
    return refusal('it reads its last entry, and every entry after its snapshot')
  }

  #gap({file, at}: FilePosition, gap: IndexRange, explained: IndexRange | undefined): Damage | DiskMarker | undefined {
    const {restored, skipped, isUnknown, isWholeNode, newestSnapshot} = this.#start
    const missing = {from: Math.max(gap.from, this.#snapshotIndex + 1), to: gap.to}
    if (restored && restored.index >= gap.to) return isWholeNode ? undefined : markerOf(file, at, restored)
    if (explained && explained.from <= missing.from && explained.to >= missing.to) return undefined
    const newest = newestSnapshot()
    if (newest && newest.index >= gap.to) return markerOf(file, at, newest)
    const lacks = `the log lacks ${entriesText(missing)}`
    if (isUnknown || !isWholeNode) {
      const why = `${lacks}, and no snapshot that covers them has been found`
      return {file, at, problem: 'warning', loss: 'possible', why, nextStart: CANNOT_TELL}
    }
    const usable = skipped.length > 0 ? 'usable ' : ''
    const snapshot = restored
      ? `the newest ${usable}snapshot ends at ${restored.index}`
      : `there is no ${usable}snapshot`
    const cause = skipped.length > 0 ? `, because ${skipped.at(-1)} is damaged` : ''
    const nextStart = refusal(`it panics with "log not found" at index ${missing.from}`)
    return {file, at, problem: 'corrupt', why: `${lacks}, and ${snapshot}${cause}`, nextStart}
  }
}

function markerOf(file: string, at: number | undefined, {index, term}: Snapshot): DiskMarker {
  return {file, at, marker: 'SnapshotMarker', index, term}
}

function flawed({file, at, bytes, index}: StoredLog, what: string | undefined): Damage | undefined {
  return what ? {file, at, bytes, problem: 'corrupt', why: `entry ${index} ${what}`, nextStart: CANNOT_TELL} : undefined
}
