import type {NodeId, Term} from '../../../base/ids.ts'
import {type Message, MessageType, type RawNode} from '../../raft/types.ts'

/** Until a leader knows where a member's log matches its own, it sends one append and waits for the response. */
export class Probes {
  /** The members whose response is awaited, with the term of the append. */
  readonly #awaited = new Map<NodeId, Term>()

  /** The member has responded or restarted. Without a node: the membership has changed. */
  end(node?: NodeId): void {
    if (node === undefined) this.#awaited.clear()
    else this.#awaited.delete(node)
  }

  /** Returns the violation in the messages of one Ready, if any. */
  sends(messages: readonly Message[], {progress}: Pick<RawNode, 'progress'>): string | undefined {
    const appends = messages.filter(({type}) => type === MessageType.MsgApp)
    const early = appends.find(({term, to}) => this.#awaited.get(to) === term)
    for (const {term, to} of appends) {
      const member = progress.get(to)
      if (member?.state === 'probe' && member.paused) this.#awaited.set(to, term)
    }
    return early && `sends n${early.to} another append before the response to its probe`
  }
}
