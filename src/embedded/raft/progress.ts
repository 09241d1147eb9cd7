import type {Index, NodeId} from '../../base/ids.ts'
import {invariant} from '../../base/invariant.ts'
import type {Inflights} from './inflights.ts'

export type ProgressState = 'probe' | 'replicate' | 'snapshot'

const STATE_WORDS = {probe: 'StateProbe', replicate: 'StateReplicate', snapshot: 'StateSnapshot'} as const

/**
 * What a leader knows of one member, as in etcd/raft's tracker.
 *
 * probe: one append at a time, until it is known where the logs agree · replicate: appends follow without waiting for
 * answers, within the inflight window · snapshot: nothing is sent until the snapshot is installed or has failed. Always
 * match < next.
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
  /** Wait for an answer: in state probe an append with entries was sent, or the window is full. */
  appendPaused = false
  /** The highest commit index that the member was told, as far as it had the entries. */
  sentCommit: Index = 0
  learner: boolean
  readonly inflights: Inflights

  constructor(id: NodeId, next: Index, learner: boolean, inflights: Inflights) {
    this.id = id
    this.next = next
    this.learner = learner
    this.inflights = inflights
  }

  /** Shares the inflight window: copies are made to try a configuration, and only one of the two is used afterwards. */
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

  /** Forgets what was known: at a new term, or when the member's process is another one. */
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

  /** An append with so many entries and `bytes` of payload was sent. */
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

  /** Would the commit index `committed` be news for the member, given the entries that it was sent? */
  mayLearnCommit(committed: Index): boolean {
    return committed > this.sentCommit && this.sentCommit < this.next - 1
  }

  /** The member acknowledged `index`. False when that was known. */
  maybeUpdate(index: Index): boolean {
    if (index <= this.match) return false
    this.match = index
    if (this.next <= index) this.next = index + 1
    this.appendPaused = false
    return true
  }

  /**
   * The member refused the append that follows `rejected`, and the logs may agree at `hint`. False when the refusal
   * answers an older append.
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
    let text = `${STATE_WORDS[this.state]} match=${this.match} next=${this.next}`
    if (this.learner) text += ' learner'
    if (this.paused) text += ' paused'
    if (this.pendingSnapshot > 0) text += ` pendingSnap=${this.pendingSnapshot}`
    if (!this.recentActive) text += ' inactive'
    if (this.inflights.count > 0) text += ` inflight=${this.inflights.count}${this.inflights.full ? '[full]' : ''}`
    return text
  }
}
