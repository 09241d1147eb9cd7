import type {GroupName, Index, NodeId, Term} from '../../../base/ids.ts'
import type {Group} from '../../server/group/group.ts'
import type {BadCopies} from '../bad-copies.ts'
import {type GroupIdentity, identityOf, idOf, nameOf} from '../group-identity.ts'
import type {Machine} from '../machine.ts'
import {type GroupTruth, newTruth, type Violation} from './truth.ts'
import type {LogMirror, WalMirror} from './wal-mirror.ts'

export interface InvariantsHost {
  machines: readonly Machine[]
  bad: BadCopies
  event(): number
  now(): number
  violated(violation: Violation): void
}

/**
 * What a run has written, promised and shown so far, over all nodes and all their processes. Each new event is compared
 * with it.
 */
export class Known {
  readonly machines: readonly Machine[]
  readonly bad: BadCopies
  readonly #host: InvariantsHost
  readonly truths = new Map<GroupIdentity, GroupTruth>()
  /** The first digits of the ids of topics whose deletion a node has applied. */
  readonly deleted = new Set<string>()
  /** What was written to each node's disk. */
  readonly mirrors = new Map<NodeId, WalMirror>()
  /** Logs that were moved aside, the last one of each node and group: `2 orders/1`. */
  readonly #aside = new Map<string, LogMirror>()
  /** How often each state of the code was reached. */
  readonly reached = new Map<string, number>()
  /**
   * The names of topics that are deleted and created again. For these it is recorded to which topic each record is
   * written.
   */
  again: ReadonlySet<string> = new Set()
  /** By the value of a record: the topics (by `topicKey`) to whose logs it was written. */
  readonly writtenTo = new Map<string, Set<string>>()
  /** By `topicKey`: when a node last had the topic in its metadata, µs. */
  readonly lastKnown = new Map<string, number>()

  constructor(host: InvariantsHost) {
    this.#host = host
    this.machines = host.machines
    this.bad = host.bad
  }

  /** How many events there were so far. */
  event(): number {
    return this.#host.event()
  }

  /** Simulated time, µs. */
  now(): number {
    return this.#host.now()
  }

  count(what: string): void {
    this.reached.set(what, (this.reached.get(what) ?? 0) + 1)
  }

  fail(check: string, text: string): void {
    this.#host.violated({check, text, event: this.#host.event(), at: this.#host.now()})
  }

  truth(group: GroupIdentity): GroupTruth {
    let truth = this.truths.get(group)
    if (!truth) {
      truth = newTruth()
      this.truths.set(group, truth)
    }
    return truth
  }

  /** Is the deletion of its topic committed? Then what was promised about it has ended. */
  isDeleted(group: GroupIdentity): boolean {
    return this.deleted.has(idOf(group))
  }

  /** The open replica of this group, not one of another topic with the same name. */
  open(machine: Machine, group: GroupIdentity): Group | undefined {
    const here = machine.incarnation?.view?.group(nameOf(group))
    return here && identityOf(here) === group ? here : undefined
  }

  vote({id: voter, disks}: Machine, group: GroupIdentity, term: Term, candidate: NodeId, where: string): void {
    const {votes} = this.truth(group)
    const key = `${voter}.${disks} ${term}`
    const given = votes.get(key)
    if (given === undefined) votes.set(key, candidate)
    else if (given !== candidate)
      this.fail(
        'one-vote-per-term',
        `n${voter} votes in ${group}, term ${term}, for ${given} and for ${candidate} (${where})`,
      )
  }

  /** The logs of these groups were moved aside, but what the node had promised to others in them still holds. */
  aside({id, disks}: Machine, groups: ReadonlySet<GroupName>): void {
    const mirror = this.mirrors.get(id)
    for (const [group, log] of [...(mirror?.groups ?? [])]) {
      if (!groups.has(nameOf(group))) continue
      mirror?.groups.delete(group)
      this.#aside.set(`${id} ${group}`, log)
    }
    for (const [group, {votes}] of this.truths) {
      if (!groups.has(nameOf(group))) continue
      // A candidate's vote for itself binds only that process.
      for (const [key, candidate] of votes) if (candidate === id && key.startsWith(`${id}.${disks} `)) votes.delete(key)
    }
  }

  /** The log that a node once had of this group, and that was moved aside. */
  asideOf(node: NodeId, group: GroupIdentity): LogMirror | undefined {
    return this.#aside.get(`${node} ${group}`)
  }

  committedOf(group: GroupName): Index {
    let entries = 0
    for (const [is, {committed}] of this.truths) if (nameOf(is) === group) entries += Math.max(0, committed.length - 1)
    return entries
  }
}
