import {shortLivedBytes, viewOf} from '../../../base/bytes.ts'
import type {Index, NodeId, Term} from '../../../base/ids.ts'
import {isTransferCampaign} from '../../raft/elections.ts'
import {type Message, MessageType} from '../../raft/types.ts'

const {MsgApp, MsgAppResp, MsgHeartbeat, MsgHeartbeatResp, MsgPreVote, MsgSnap, MsgTimeoutNow, MsgVote} = MessageType

/** How many unacknowledged appends are tracked per voter. Dropping some only delays a lease renewal. */
const KEPT_MAX = 16
const STAMP_BYTES = 8

interface Voter {
  /** The send time of the newest message that this voter accepted, which reset its election timer. */
  heardMs: number
  /** The end of each append, and when the first append with that end was sent. */
  appends: Array<[end: Index, sentMs: number]>
  /** The highest end sent to it. Appends with the same end are indistinguishable. */
  endMax: Index
  /** When it was sent MsgTimeoutNow. */
  transferredMs?: number
}

/**
 * The lease lets a leader serve clients without a round trip (Raft thesis 6.4.1). A voter that accepts a message from
 * its leader promises not to campaign or vote for others within the shortest election timeout. The leader counts that
 * time from when it sent the message, because the response may have been delayed. Heartbeats therefore carry their send
 * time, which the response echoes, and an append is identified by its end index.
 *
 * The voter keeps its promise even if its term changes, except in a leadership transfer. A restarted voter does not
 * remember its promises, so it starts with one.
 *
 * After sending MsgTimeoutNow, a leader serves no clients until the transferee has accepted a later heartbeat in the
 * same term. Then it has not campaigned and never will, because it rejects a MsgTimeoutNow that is older than an
 * accepted heartbeat.
 */
export class Lease {
  readonly #promiseMs: number
  /** This replica grants no votes until then (monotonic ms). */
  #heldUntilMs: number
  /** The term that the following fields refer to. */
  #term: Term = 0
  /** When a failed transfer was last retried. */
  #triedMs = Number.NEGATIVE_INFINITY
  /** The newest heartbeat that was accepted from a leader. */
  #newestHeartbeat: {from: NodeId; term: Term; sentMs: number} = {from: 0, term: 0, sentMs: 0}
  readonly #voters = new Map<NodeId, Voter>()

  /**
   * `promiseMs`: how long a promise holds, by the clock of the voter. `promisedMs`: when an earlier process of this
   * node may have made its last promise.
   */
  constructor(promiseMs: number, promisedMs = Number.NEGATIVE_INFINITY) {
    this.#promiseMs = promiseMs
    this.#heldUntilMs = promisedMs + promiseMs
  }

  /** Must this message be ignored because of a promise? */
  refuses(message: Message, nowMs: number): boolean {
    const {type} = message
    if (type === MsgTimeoutNow) return this.#isOlder(message)
    return (type === MsgVote || type === MsgPreVote) && this.hasPromised(nowMs) && !isTransferCampaign(message)
  }

  /** Call after a message was accepted from the leader of its term. */
  accepted(message: Message, nowMs: number): void {
    const {type, from, term} = message
    if (type !== MsgHeartbeat && type !== MsgApp && type !== MsgSnap) return
    this.promise(nowMs)
    const sentMs = type === MsgHeartbeat ? stampOf(message) : undefined
    if (sentMs !== undefined && !this.#isOlder(message)) this.#newestHeartbeat = {from, term, sentMs}
  }

  /** Was it sent before the newest heartbeat that was accepted from the same sender in its term? */
  #isOlder(message: Message): boolean {
    const {from, sentMs, term} = this.#newestHeartbeat
    return message.from === from && message.term === term && (stampOf(message) ?? sentMs) < sentMs
  }

  /** Makes a promise that starts at that time. */
  promise(sinceMs: number): void {
    this.#heldUntilMs = Math.max(this.#heldUntilMs, sinceMs + this.#promiseMs)
  }

  hasPromised(nowMs: number): boolean {
    return nowMs < this.#heldUntilMs
  }

  /** Ends the promise, because its leader is dead. */
  endPromise(): void {
    this.#heldUntilMs = Number.NEGATIVE_INFINITY
  }

  /** Call before sending a message: prefixes the context of heartbeats and MsgTimeoutNow with the send time. */
  stampOutgoing(message: Message, nowMs: number): void {
    const {type, to, term, index, entries, snapshot, context} = message
    if (type !== MsgHeartbeat && type !== MsgApp && type !== MsgSnap && type !== MsgTimeoutNow) return
    if (term > this.#term) this.#beginTerm(term)
    if (type === MsgHeartbeat || type === MsgTimeoutNow) message.context = stamped(nowMs, context)
    if (type === MsgHeartbeat) return
    const voter = this.#voter(to)
    if (type === MsgTimeoutNow) {
      voter.transferredMs = nowMs
      return
    }
    const end = snapshot ? snapshot.metadata.index : index + entries.length
    if (end <= voter.endMax) return
    voter.endMax = end
    if (type === MsgApp && voter.appends.length < KEPT_MAX) voter.appends.push([end, nowMs])
  }

  /** Call before stepping a response: restores the original context of a heartbeat response. */
  readResponse(message: Message): void {
    const {type, from, term, index, reject, context} = message
    if (type === MsgHeartbeatResp) {
      const sentMs = stampOf(message)
      if (sentMs === undefined) return
      message.context = context?.length === STAMP_BYTES ? undefined : context?.subarray(STAMP_BYTES)
      if (term !== this.#term) return
      const voter = this.#voter(from)
      this.#took(voter, sentMs)
      if (voter.transferredMs !== undefined && sentMs > voter.transferredMs) voter.transferredMs = undefined
    } else if (type === MsgAppResp && !reject && term === this.#term) {
      const voter = this.#voter(from)
      while (voter.appends.length > 0 && voter.appends[0][0] <= index)
        this.#took(voter, (voter.appends.shift() as [Index, number])[1])
    }
  }

  /** From when this voter's promise counts; -Infinity: it has made none. */
  promisedFromMs(node: NodeId): number {
    return this.#voters.get(node)?.heardMs ?? Number.NEGATIVE_INFINITY
  }

  /** Might a member be campaigning because of a leadership transfer in this term? */
  isTransferring(term: Term): boolean {
    if (term !== this.#term) return false
    for (const {transferredMs} of this.#voters.values()) if (transferredMs !== undefined) return true
    return false
  }

  /**
   * A transferee that has been silent for longer than `afterMs`. It is returned once per that interval, so that another
   * can be tried.
   */
  overdueTransfer(term: Term, nowMs: number, afterMs: number): NodeId | undefined {
    if (term !== this.#term || nowMs - this.#triedMs <= afterMs) return undefined
    for (const [node, {transferredMs}] of this.#voters)
      if (transferredMs !== undefined && nowMs - transferredMs > afterMs) {
        this.#triedMs = nowMs
        return node
      }
    return undefined
  }

  #beginTerm(term: Term): void {
    this.#term = term
    this.#triedMs = Number.NEGATIVE_INFINITY
    this.#voters.clear()
  }

  #voter(node: NodeId): Voter {
    let voter = this.#voters.get(node)
    if (!voter) {
      voter = {heardMs: Number.NEGATIVE_INFINITY, appends: [], endMax: 0}
      this.#voters.set(node, voter)
    }
    return voter
  }

  #took(voter: Voter, sentMs: number): void {
    voter.heardMs = Math.max(voter.heardMs, sentMs)
  }
}

/** The timestamp that prefixes a context, if any. */
function stampOf({context}: Message): number | undefined {
  return context === undefined || context.length < STAMP_BYTES ? undefined : viewOf(context).getFloat64(0)
}

function stamped(nowMs: number, context: Uint8Array | undefined): Uint8Array {
  const bytes = shortLivedBytes(STAMP_BYTES + (context?.length ?? 0))
  viewOf(bytes).setFloat64(0, nowMs)
  if (context) bytes.set(context, STAMP_BYTES)
  return bytes
}
