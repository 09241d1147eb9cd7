import {describeLoss} from '../../base/contracts/describe-facts.ts'
import type {Loss} from '../../base/contracts/fact.ts'
import {isObserver} from '../../base/contracts/first-members.ts'
import type {GroupState, LoggedState} from '../../base/contracts/node-state.ts'
import type {GroupName, Index, NodeId} from '../../base/ids.ts'
import type {Journal} from './journal.ts'
import type {NodeHandle} from './processes/node-handle.ts'

type Watched = Pick<NodeHandle, 'config' | 'group' | 'loggedState'>
type Before = Pick<GroupState, 'term' | 'vote' | 'commit'>

/**
 * Detects state of the metadata group that nodes lose while they are down. A broker may continue with whatever it
 * finds, so its recovered state is compared with its last report before the crash.
 */
export class Losses {
  readonly #group: GroupName
  readonly #journal: Pick<Journal, 'add'>
  readonly #before = new Map<NodeId, Before>()
  /** Committed entries that a node has lost, until it has fetched them again. */
  readonly #lacked = new Map<Watched, {from: Index; to: Index}>()
  /** Losses that no node can recover. */
  readonly forGood: Loss[] = []

  constructor(group: GroupName, journal: Pick<Journal, 'add'>) {
    this.#group = group
    this.#journal = journal
  }

  died(n: Watched): void {
    const state = n.group(this.#group)
    // A polled node may report a term, a vote or an entry before it has stored that.
    if (!state || state.firstObserved) return
    // No commit depends on an observer's copy of the log, so it need not be durable.
    const commit = isObserver(n.config, n.config.node) ? 0 : state.commit
    this.#before.set(n.config.node, {term: state.term, vote: state.vote, commit})
  }

  /** A replaced node is expected to start without its state. */
  replaced(n: Watched): void {
    this.#before.delete(n.config.node)
    this.#lacked.delete(n)
  }

  /** What a restarted node has lost. `onDisk`: the group's state on disk before the start, if readable. */
  started(n: Watched, onDisk?: {hardState?: object}): Loss[] {
    const {node} = n.config
    const before = this.#before.get(node)
    const reported = n.loggedState()
    const losses = before && reported ? compare(node, before, reported, onDisk !== undefined && !onDisk.hardState) : []
    for (const loss of losses) {
      this.#report(loss)
      if (loss.lost === 'entries') this.#lacked.set(n, loss)
    }
    this.look()
    return losses
  }

  /** Followers adopt their leader's log, so entries that a node lacks when it is elected are lost on all nodes. */
  look(): void {
    for (const [n, {from, to}] of this.#lacked) {
      const state = n.group(this.#group)
      if (state?.role === 'leader') {
        const loss: Loss = {lost: 'for good', node: n.config.node, from, to}
        this.forGood.push(loss)
        this.#report(loss)
        this.#lacked.clear()
      } else if (state && state.commit >= to) this.#lacked.delete(n)
    }
  }

  #report(loss: Loss): void {
    this.#journal.add('node', describeLoss(loss), {node: loss.node})
  }
}

/** Without its `quorum-state` Kafka takes the term from its log, which says nothing of a vote. */
function compare(
  node: NodeId,
  {term, vote, commit}: Before,
  {hardState, entries}: LoggedState,
  hasNoState: boolean,
): Loss[] {
  const losses: Loss[] = []
  const recoveredTerm = hasNoState ? 0 : (hardState?.term ?? term)
  const lostVote = recoveredTerm === term && Boolean(vote) && hardState?.vote === 0
  if (recoveredTerm < term || lostVote) losses.push({lost: 'term', node, term, vote})
  const last = entries?.lastIndex
  if (last !== undefined && commit > 0 && last < commit)
    losses.push({lost: 'entries', node, from: last + 1, to: commit})
  return losses
}
