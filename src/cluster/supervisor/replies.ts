import type {GroupChange} from '../../base/contracts/node-state.ts'
import type {SupervisorReply} from '../../base/contracts/supervisor-protocol.ts'
import type {Cancellable, Clock} from '../../base/io/ports.ts'

/** How long a change of only the log position may wait to be batched. */
export const PROGRESS_WAITS_MS = 15
/** Bounded, because topics are created and deleted. The next change of an evicted replica is not delayed. */
const REPLICAS_KEPT = 4_096

/**
 * Batches the lines for one client of the supervisor, in order. Under load, every write changes the commit index on
 * each replica, and waking the client costs more than the change itself. Such changes therefore wait briefly, or until
 * any other line is sent. A new role, term or leader is sent at the end of the event loop turn.
 */
export class Replies {
  readonly #write: (text: string) => void
  readonly #clock: Pick<Clock, 'after' | 'soon'>
  /** The last change of each replica, by node, process and group. */
  readonly #last = new Map<string, GroupChange>()
  #waiting = ''
  #timer: Cancellable | undefined
  #leavesSoon = false

  constructor(write: (text: string) => void, clock: Pick<Clock, 'after' | 'soon'>) {
    this.#write = write
    this.#clock = clock
  }

  send(reply: SupervisorReply): void {
    this.#waiting += `${JSON.stringify(reply)}\n`
    if (!('group' in reply)) {
      this.#flush()
      return
    }
    const replica = `${reply.group.node} ${reply.group.incarnation} ${reply.group.group}`
    const before = this.#last.get(replica)
    if (this.#last.size >= REPLICAS_KEPT) this.#last.clear()
    this.#last.set(replica, reply.group)
    if (this.#leavesSoon) return
    if (before && isOnlyProgress(before, reply.group))
      this.#timer ??= this.#clock.after(PROGRESS_WAITS_MS, () => this.#flush())
    else {
      this.#leavesSoon = true
      this.#clock.soon(() => this.#flush())
    }
  }

  #flush(): void {
    const text = this.#waiting
    this.#waiting = ''
    this.#timer?.cancel()
    this.#timer = undefined
    this.#leavesSoon = false
    if (text !== '') this.#write(text)
  }
}

function isOnlyProgress(before: GroupChange, now: GroupChange): boolean {
  const {role, term, vote, leader, serving, members} = now
  const isSameElection = role === before.role && term === before.term && vote === before.vote
  return isSameElection && leader === before.leader && serving === before.serving && !members
}
