import type {Index, NodeId} from '../../base/ids.ts'
import {invariant} from '../../base/invariant.ts'
import type {Inflights} from './inflights.ts'

export type ProgressState = 'probe' | 'replicate' | 'snapshot'

const STATE_NAMES = {probe: 'StateProbe', replicate: 'StateReplicate', snapshot: 'StateSnapshot'} as const

/**
 * A leader's view of one member, as in etcd/raft's tracker. Invariant: match < next.
 *
 * - probe: one append at a time, until the point where the logs match is found.
 * - replicate: appends are pipelined within the inflight window.
 * - snapshot: nothing is sent until the snapshot is installed or has failed.
 */
export class Progress {
  readonly id: NodeId
  /** The last index that the member is known to have. */
  match: Index = 0
  /** The first index of the next append. */
  next: Index
  state: ProgressState = 'probe'
  /** In state snapshot: the index of the snapshot that was sent. */
  pendingSnapshot: Index = 0
  /** The member was heard from since the last check-quorum. */
  recentActive = false
  /** Waiting for a response: a probe with entries was sent, or the window is full. */
  appendPaused = false
  /** The highest commit index sent to the member, capped at the entries that it had. */
  sentCommit: Index = 0
  learner: boolean
  readonly inflights: Inflights

  constructor(id: NodeId, next: Index, learner: boolean, inflights: Inflights) {
    this.id = id
    this.next = next
    this.learner = learner
    this.inflights = inflights
  }

  /**
   * The copy shares the inflight window. Copies serve to try a configuration, and only one of the two is used
   * afterwards.
   */
  copy(): Progress {
    const copy = new Progress(this.id, this.next, this.learner, this.inflights)
    copy.match = this.match
    copy.state = this.state
    copy.pendingSnapshot = this.pendingSnapshot
    copy.recentActive = this.recentActive
    copy.appendPaused = this.appendPaused
    copy.sentCommit = this.sentCommit
    return copy
  }

  /** Resets the progress, in a new term or after the member has restarted. */
  forget(match: Index, next: Index): void {
    this.#enter('probe')
    this.match = match
    this.next = next
    this.recentActive = false
    this.sentCommit = 0
  }

  get paused(): boolean {
    return this.state === 'snapshot' || this.appendPaused
  }

  becomeProbe(): void {
    // After a snapshot the member will have at least its index.
    const next = Math.max(this.match, this.state === 'snapshot' ? this.pendingSnapshot : 0) + 1
    this.#enter('probe')
    this.next = next
    this.#forgetCommitBeyond()
  }

  becomeReplicate(): void {
    this.#enter('replicate')
    this.next = this.match + 1
  }

  becomeSnapshot(index: Index): void {
    this.#enter('snapshot')
    this.pendingSnapshot = index
    this.next = index + 1
    this.sentCommit = index
  }

  #enter(state: ProgressState): void {
    this.state = state
    this.appendPaused = false
    this.pendingSnapshot = 0
    this.inflights.reset()
  }

  #forgetCommitBeyond(): void {
    this.sentCommit = Math.min(this.sentCommit, this.next - 1)
  }

  /** Records a sent append with this many entries and payload bytes. */
  sent(entries: number, bytes: number): void {
    invariant(this.state !== 'snapshot', 'no append is sent while a snapshot is', {to: this.id})
    if (this.state === 'replicate') {
      if (entries > 0) {
        this.next += entries
        this.inflights.add(this.next - 1, bytes)
      }
      this.appendPaused = this.inflights.full
    } else if (entries > 0) this.appendPaused = true
  }

  /** Would `committed` advance the member's commit index, given the entries that it was sent? */
  mayLearnCommit(committed: Index): boolean {
    return committed > this.sentCommit && this.sentCommit < this.next - 1
  }

  /** The member acknowledged `index`. Returns false if that is not new. */
  maybeUpdate(index: Index): boolean {
    if (index <= this.match) return false
    this.match = index
    if (this.next <= index) this.next = index + 1
    this.appendPaused = false
    return true
  }

  /**
   * The member rejected the append after `rejected`, and the logs may match at `hint`. Returns false for a stale
   * rejection.
   */
  maybeDecrease(rejected: Index, hint: Index): boolean {
    if (this.state === 'replicate') {
      if (rejected <= this.match) return false
      this.next = this.match + 1
    } else {
      if (this.next - 1 !== rejected) return false
      this.next = Math.max(Math.min(rejected, hint + 1), this.match + 1)
      this.appendPaused = false
    }
    this.#forgetCommitBeyond()
    return true
  }

  toString(): string {
    let text = `${STATE_NAMES[this.state]} match=${this.match} next=${this.next}`
    if (this.learner) text += ' learner'
    if (this.paused) text += ' paused'
    if (this.pendingSnapshot > 0) text += ` pendingSnap=${this.pendingSnapshot}`
    if (!this.recentActive) text += ' inactive'
    if (this.inflights.count > 0) text += ` inflight=${this.inflights.count}${this.inflights.full ? '[full]' : ''}`
    return text
  }
}
