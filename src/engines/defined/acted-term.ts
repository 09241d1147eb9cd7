import type {Index, Term} from '../../base/ids.ts'
import type {RaftState} from '../api.ts'

/** A new leader sends a follower one append without waiting for its response, so only a second one shows a response. */
const ROUNDS = 2

/**
 * Infers from the polled states of one replica the highest term that it has acted on. Raft requires a term and vote to
 * be stored before a message depends on them, but a node may report them earlier, as etcd's library does.
 */
export class ActedTerm {
  #acted: Term = 0
  /** How often in this term it has applied entries above the commit index of the previous round. */
  #progress: {term: Term; commit: Index; rounds: number} | undefined

  after({role, term, commit, applied = commit, lastIndex}: RaftState, voters: number): Term {
    if (this.#progress?.term !== term) this.#progress = {term, commit, rounds: 0}
    else if (applied > this.#progress.commit) this.#progress = {term, commit, rounds: this.#progress.rounds + 1}
    // A leader has requested votes. The only voter need not, so it must have applied its whole log.
    const hasLed = role === 'leader' && (voters > 1 || applied >= lastIndex)
    if (hasLed || this.#progress.rounds >= ROUNDS) this.#acted = Math.max(this.#acted, term)
    return this.#acted
  }
}
