import type {LoggedState} from '../../base/contracts/node-state.ts'
import type {GroupName, NodeId, Term} from '../../base/ids.ts'
import type {OutputLine, RecoveredValues} from '../api.ts'

/** Collects what one process has printed about its recovery. */
export class PrintedRecovery {
  /** Undefined until a line has stated it. */
  state: LoggedState | undefined
  readonly #file: string
  readonly #group: GroupName

  constructor(file: string, group: GroupName) {
    this.#file = file
    this.#group = group
  }

  /** The first values are those of the recovery. Later ones can only add the vote of the same term. */
  add({text: _, ...line}: OutputLine, values: Omit<RecoveredValues, 'vote'> & {vote?: NodeId}): void {
    const {term, vote, commit, lastIndex} = values
    this.addVote(term, vote)
    this.state ??= {
      file: this.#file,
      bytes: line.at + line.bytes + 1,
      began: line,
      recoveries: 1,
      group: this.#group,
      hardState: {...line, term, vote, commit},
      entries: lastIndex === undefined ? undefined : {...line, lastIndex},
      leaderships: [],
    }
  }

  addVote(term: Term, vote: NodeId | undefined): void {
    const {state} = this
    if (state?.hardState?.term !== term || state.hardState.vote !== undefined || vote === undefined) return
    // Earlier readings keep the object that they were given.
    this.state = {...state, hardState: {...state.hardState, vote, isVoteLater: true}}
  }
}
