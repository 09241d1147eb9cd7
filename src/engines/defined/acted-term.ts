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

  after(state: RaftState, voters: number): Term {
    const {role, term, commit, applied = commit ?? 0, lastIndex = Infinity} = state
    // A leader has requested votes. The only voter need not, so it must have applied its whole log.
    const hasLed = role === 'leader' && (voters > 1 || (commit !== undefined && applied >= lastIndex))
    const rounds = commit === undefined ? 0 : this.#countRounds(term, commit, applied)
    if (hasLed || rounds >= ROUNDS) this.#acted = Math.max(this.#acted, term)
    return this.#acted
  }

  #countRounds(term: Term, commit: Index, applied: Index): number {
    if (this.#progress?.term !== term) this.#progress = {term, commit, rounds: 0}
    else if (applied > this.#progress.commit) this.#progress = {term, commit, rounds: this.#progress.rounds + 1}
    return this.#progress.rounds
  }
}
