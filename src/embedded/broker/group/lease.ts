import {shortLivedBytes, viewOf} from '../../../base/bytes.ts'
import type {Index, NodeId, Term} from '../../../base/ids.ts'
import {isTransferCampaign} from '../../raft/elections.ts'
import {type Message, MessageType} from '../../raft/types.ts'

const {MsgApp, MsgAppResp, MsgHeartbeat, MsgHeartbeatResp, MsgPreVote, MsgSnap, MsgTimeoutNow, MsgVote} = MessageType

/** How many unanswered appends are remembered per voter. Forgetting some only delays a proof. */
const KEPT_MAX = 16
const STAMP_BYTES = 8

interface Voter {
  /** When the newest message was sent that this voter accepted, which began its election timeout anew. */
  heardMs: number
  /** The end of each append, and when the first append with that end was sent. */
  appends: Array<[end: Index, sentMs: number]>
  /** The highest end that was sent to it. Appends with the same end cannot be told apart. */
  endMax: Index
  /** When it was told to campaign. */
  transferredMs?: number
}

/**
 * The lease allows a leader to answer clients without asking anybody (Raft thesis 6.4.1). A voter that accepts a
 * message of its leader does not campaign or vote for others within the shortest election timeout. The leader counts
 * that time from when it sent the message, not from when the answer came, which may have been on its way for long. So
 * heartbeats carry their time, which the answer returns, and an append is recognized by its end.
 *
 * The voter keeps its promise even if its term changes meanwhile, unless the leader itself sent the candidate. After a
 * restart, a voter does not know what it promised before, so it begins with a promise.
 *
 * A leader that told a member to campaign answers no clients until that member has accepted a later heartbeat in the
 * same term. Then it did not campaign, and will not: an order that is older than a heartbeat it accepted is refused.
 */
export class Lease {
  readonly #promiseMs: number
  /** Until then (monotonic ms) this replica votes for nobody. */
  #heldUntilMs: number
  /** The term of this node's leadership that the facts below are about. */
  #term: Term = 0
  /** When a new transfer was last begun because an earlier one had failed. */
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

  /** To be called after a message was accepted from the leader of its term. */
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

  /** Makes a promise that began at that time. */
  promise(sinceMs: number): void {
    this.#heldUntilMs = Math.max(this.#heldUntilMs, sinceMs + this.#promiseMs)
  }

  hasPromised(nowMs: number): boolean {
    return nowMs < this.#heldUntilMs
  }

  /** Ends the promise, because the leader that it was made to is dead. */
  endPromise(): void {
    this.#heldUntilMs = Number.NEGATIVE_INFINITY
  }

  /**
   * To be called before a message leaves: heartbeats and orders to campaign get their time in front of their context.
   */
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

  /** To be called before an answer is stepped: the answer to a heartbeat gets the original context back. */
  readAnswer(message: Message): void {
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

  /** May a member be campaigning because the leader of this term told it to? */
  isTransferring(term: Term): boolean {
    if (term !== this.#term) return false
    for (const {transferredMs} of this.#voters.values()) if (transferredMs !== undefined) return true
    return false
  }

  /**
   * A member that was told to campaign longer ago than this, and says nothing. It is returned once per that time, so
   * that another one can be told.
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

/** The time in front of a context; undefined when there is none. */
function stampOf({context}: Message): number | undefined {
  return context === undefined || context.length < STAMP_BYTES ? undefined : viewOf(context).getFloat64(0)
}

function stamped(nowMs: number, context: Uint8Array | undefined): Uint8Array {
  const bytes = shortLivedBytes(STAMP_BYTES + (context?.length ?? 0))
  viewOf(bytes).setFloat64(0, nowMs)
  if (context) bytes.set(context, STAMP_BYTES)
  return bytes
}
