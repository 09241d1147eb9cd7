import type {GroupChange} from '../../base/contracts/node-state.ts'
import type {NodeId} from '../../base/ids.ts'
import type {Journal} from './journal.ts'

/** Journals each candidacy and leadership once, however often a node reports it. */
export class ElectionJournal {
  readonly #journal: Journal
  readonly #journalled = new Map<NodeId, string>()

  constructor(journal: Journal) {
    this.#journal = journal
  }

  record(node: NodeId, {role, term, votes}: Pick<GroupChange, 'role' | 'term' | 'votes'>): void {
    if (role !== 'leader' && role !== 'candidate') return
    const now = `${role} ${term}`
    if (this.#journalled.get(node) === now) return
    this.#journalled.set(node, now)
    if (role === 'candidate') this.#journal.add('raft', `n${node} candidate at term ${term}`, {node, data: {term}})
    else {
      const from = votes ? `, votes ${votes.map(v => `n${v}`).join(' ')}` : ''
      this.#journal.add('raft', `n${node} LEADER at term ${term}${from}`, {node, data: {term, votes: votes ?? []}})
    }
  }
}
