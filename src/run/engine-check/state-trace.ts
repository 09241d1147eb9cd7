import type {GroupChange} from '../../base/contracts/node-state.ts'
import {commitMonotonic, oneLeaderPerTerm, termMonotonic} from '../../checks/definitions/live.ts'
import {voteKept} from '../../checks/definitions/votes.ts'
import {type About, emptyEvidence, type PushedChange} from '../../checks/evidence.ts'

const CURRENT_TERM = "`term` must be Raft's currentTerm, not the term of the last applied entry"

/** The checks that a wrong `state` function fails on a correct broker, each with the usual cause. */
const CHECKS = [
  {check: oneLeaderPerTerm, hint: CURRENT_TERM},
  {check: termMonotonic, hint: `${CURRENT_TERM}. Throw while the node has not recovered it yet`},
  {check: voteKept, hint: "`vote` must be Raft's votedFor in `term`. Leave it out while that is not known"},
  {
    check: commitMonotonic,
    hint: "`commit` must be Raft's commitIndex. If followers copy a lower one from a new leader, set the rule followerCommitMayFall",
  },
]

/** The Raft states that the nodes reported while the probes ran. */
export class StateTrace {
  readonly #changes: PushedChange[] = []

  add(change: GroupChange & Pick<PushedChange, 'node' | 'incarnation'>): void {
    this.#changes.push({...change, number: this.#changes.length + 1, atMs: performance.now()})
  }

  /** The first thing that Raft does not allow, with what to correct. */
  violation(about: About): string | undefined {
    const evidence = {...emptyEvidence(), changes: this.#changes}
    for (const {check, hint} of CHECKS) {
      const {result, seen} = check.judge(evidence, about)
      if (result === 'fail') return `${seen}, but Raft requires: ${check.title}. ${hint}.`
    }
    return undefined
  }
}
