// Follows the terms and votes that a node must not forget. It may report one before storing it, so a term or a vote
// binds the node only once it has acted on it.

import type {GroupChange} from '../base/contracts/node-state.ts'
import type {NodeId} from '../base/ids.ts'
import type {Permissions} from './promise/permissions.ts'

/** A term, and perhaps a vote in it, that must survive every crash from this time on. */
export interface BindingTerm {
  node: NodeId
  term: number
  vote: NodeId | undefined
  atMs: number
}

export type HardState = Pick<GroupChange, 'term' | 'vote'>
export type TermReport = HardState & Pick<GroupChange, 'role' | 'syncedTerm' | 'actedTerm' | 'votes'> & {node: NodeId}

export class Terms {
  readonly #bindings: BindingTerm[] = []
  readonly #lastReports = new Map<NodeId, TermReport>()

  /** In the order of their times. */
  until(atMs: number): BindingTerm[] {
    return this.#bindings.filter(one => one.atMs <= atMs)
  }

  latestOf(node: NodeId): BindingTerm | undefined {
    return this.#bindings.findLast(one => one.node === node)
  }

  bind(binding: BindingTerm): void {
    const {term = 0, vote} = this.latestOf(binding.node) ?? {}
    if (binding.term > term || (binding.term === term && binding.vote && !vote)) this.#bindings.push({...binding})
  }

  /** `atMs`: when the report arrived, which is after all that it describes. */
  observe(report: TermReport, atMs: number): void {
    const {node, role, term, vote, syncedTerm, actedTerm, votes = []} = report
    const last = this.#lastReports.get(node)
    this.#lastReports.set(node, report)
    const acted = syncedTerm ?? actedTerm ?? (role === 'leader' ? term : 0)
    // A vote that follows the node's first action in its term may not be stored yet.
    const votedFirst = actedTerm === term && last?.term === term && last.actedTerm !== term && last.vote === vote
    const isBinding = acted === term && (role === 'leader' || votedFirst)
    this.bind({node, term: acted, vote: (isBinding && vote) || undefined, atMs})
    for (const voter of votes) if (voter !== node) this.bind({node: voter, term, vote: node, atMs})
    // Some programs clear a vote once its election is decided. A crash is then not the reason that it is gone.
    if (last?.term === term && last.vote && vote !== undefined && vote !== last.vote)
      for (const one of this.#bindings) if (one.node === node && one.term === term) one.vote = undefined
  }
}

/** What a node that restarts with this state has forgotten, if anything. */
export function describeForgotten(
  {node, term, vote}: BindingTerm,
  state: HardState,
  permissions: Permissions,
): string | undefined {
  const hasOtherVote =
    vote !== undefined &&
    state.vote !== undefined &&
    state.vote !== vote &&
    !permissions.mayRestartWithVote(node, state.vote)
  if (state.term > term || (state.term === term && !hasOtherVote)) return undefined
  const action = vote === undefined ? 'acted' : vote === node ? 'voted for itself' : `granted n${vote} a vote`
  const itsVote = state.vote === undefined ? '' : state.vote ? ` with a vote for n${state.vote}` : ' with no vote'
  return `n${node} ${action} in term ${term}, and forgot it: it restarts in term ${state.term}${itsVote}`
}
