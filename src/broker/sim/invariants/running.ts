import {formatMembers} from '../../../base/format-members.ts'
import {type GroupName, type Index, METADATA_GROUP, type NodeId, splitGroupName, type Term} from '../../../base/ids.ts'
import type {ConfState} from '../../../protocol/wal/eraftpb.ts'
import type {Group} from '../../server/group/group.ts'
import type {NodeView} from '../../server/node.ts'
import {PartitionReplica} from '../../server/partition/partition.ts'
import {type GroupIdentity, groupIdentity, identityOf, idOf, topicKey} from '../group-identity.ts'
import type {Incarnation} from '../machine.ts'
import {CheckedMember} from './checked-member.ts'
import {decides, sameMembers} from './configurations.ts'
import {notDurable} from './durable.ts'
import type {Known} from './known.ts'
import {Leases} from './leases.ts'
import {leftUndone} from './sleep.ts'
import type {LogMirror} from './wal-mirror.ts'

interface Seen {
  group: Group
  is: GroupIdentity
  term: Term
  role: string
  commit: Index
  applied: Index
  asleep: boolean
  /** It was waiting for its turn at the last check. */
  queued: boolean
  configuration: ConfState | undefined
  /** A new leader whose log must still be compared with what is committed. */
  newLeader: boolean
}

/**
 * May the group have changed since the last check? Whatever changes a group schedules a turn for it, so one that
 * neither waits for its turn nor has just had it is the same.
 */
function mayHaveMoved(group: Group, seen: Seen): boolean {
  return group.queued || seen.queued || seen.newLeader || group.asleep !== seen.asleep || group.applied !== seen.applied
}

/**
 * What must hold for the state of a running node, after each event that was about it: terms, commits, leaders, members
 * and what was applied.
 */
export class Running {
  readonly #known: Known
  readonly #leases: Leases
  /** The groups of each process in order, for the check after every event. */
  readonly #seen = new WeakMap<Incarnation, Seen[]>()
  /** What each leader showed at the last check. */
  readonly #shown = new WeakMap<PartitionReplica, {epoch: Term; offset: number}>()
  /** The topic that each process knew by each name at the last check. */
  readonly #knows = new WeakMap<Incarnation, Map<string, string>>()
  /**
   * By topic id, the replicas of topics that each process knew to have leaders from the beginning. A topic may be
   * deleted or reassigned while a slow disk still creates its logs.
   */
  readonly #ledFirst = new WeakMap<Incarnation, Map<string, ReadonlyArray<readonly NodeId[]>>>()
  /** Called for every change of role. */
  became: (incarnation: Incarnation, role: string, group: GroupName) => void = () => {}

  constructor(known: Known) {
    this.#known = known
    this.#leases = new Leases(known)
  }

  touched(incarnation: Incarnation): void {
    const {view} = incarnation
    if (!view || !incarnation.alive) return
    this.#knowsNow(incarnation, view)
    if (this.#known.bad.isWiped(incarnation.machine)) {
      for (const {name, raft} of view.groups())
        if (raft.role === 'leader')
          this.#known.fail(
            'leader-has-committed',
            `${incarnation.name} leads ${name}; its disk was replaced by an empty one`,
          )
      return
    }
    const all = this.#seenIn(incarnation)
    let at = 0
    for (const group of view.groups()) {
      const seen = all[at]?.group === group ? all[at] : this.#putAt(all, at, incarnation, group)
      at++
      if (!mayHaveMoved(group, seen)) continue
      seen.queued = group.queued
      this.#group(incarnation, group, seen)
      // Until its group's next turn, a deposed leader still has a leader's state, but does not expose it.
      if (group.raft.role !== 'leader') continue
      if (group.leading) this.#leases.leads(incarnation, group, seen.is)
      const {machine} = group
      if (machine instanceof PartitionReplica && machine.leading && group.leading)
        this.#highWatermark(incarnation, machine)
    }
  }

  #noteFirstLeaders(incarnation: Incarnation): void {
    if (!this.#ledFirst.has(incarnation)) this.#ledFirst.set(incarnation, new Map())
    const known = this.#ledFirst.get(incarnation)
    for (const {id, led, born, replicas} of incarnation.view?.image.topics.values() ?? [])
      if (led && !born) known?.set(id, replicas)
  }

  /** The group's initial leader according to the metadata; undefined if it is elected. */
  #firstLeaderOf(incarnation: Incarnation, {name, topicId}: Group): NodeId | undefined {
    return this.#ledFirst.get(incarnation)?.get(topicId)?.[splitGroupName(name).partition]?.[0]
  }

  /** A node serves only the topic that it currently knows by that name. */
  #knowsNow(incarnation: Incarnation, {image}: NodeView): void {
    if (this.#known.again.size === 0) return
    const before = this.#knows.get(incarnation) ?? new Map<string, string>()
    this.#knows.set(incarnation, before)
    for (const name of this.#known.again) {
      const topic = image.topics.get(name)
      const key = topic && topicKey(name, topic.id)
      const last = before.get(name)
      // It may have responded during the event in which it learned of the new one.
      if (last !== undefined && last !== key) this.#known.lastKnown.set(last, this.#known.now())
      if (key !== undefined) this.#known.lastKnown.set(key, this.#known.now())
      if (key !== undefined) before.set(name, key)
      else before.delete(name)
    }
  }

  #group(incarnation: Incarnation, group: Group, seen: Seen): void {
    const {raft, applied} = group
    const {term, role, commit} = raft
    if (term !== seen.term) {
      if (term < seen.term)
        this.#known.fail(
          'term-monotonic',
          `${incarnation.name} ${group.name}: the term decreases from ${seen.term} to ${term}`,
        )
      seen.term = term
    }
    if (commit !== seen.commit) {
      if (commit < seen.commit)
        this.#known.fail(
          'commit-monotonic',
          `${incarnation.name} ${group.name}: the commit index decreases from ${seen.commit} to ${commit}`,
        )
      else if (role === 'leader' && seen.role === 'leader') this.#ledCommit(incarnation, group)
      seen.commit = commit
    }
    if (group.asleep !== seen.asleep) {
      if (group.asleep) this.#known.count('asleep')
      seen.asleep = group.asleep
    }
    if (role !== seen.role) {
      this.#known.count(role)
      this.became(incarnation, role, group.name)
      if (role === 'leader') this.#leads(incarnation, group, seen)
      else if (role !== 'follower' && group.state().rebuilding)
        this.#known.fail(
          'follows-protocol',
          `${incarnation.name} campaigns in ${group.name}, whose log it is rebuilding`,
        )
      seen.role = role
    }
    if (applied !== seen.applied) {
      this.#applied(incarnation, group, seen)
      seen.applied = applied
      this.#configured(incarnation, group, seen)
    }
    if (seen.newLeader) this.#complete(incarnation, group, seen)
    const undone = group.asleep && !group.queued ? leftUndone(group) : undefined
    if (undone) this.#known.fail('leader-elected', `${incarnation.name} ${group.name} is quiescent ${undone}`)
  }

  #seenIn(incarnation: Incarnation): Seen[] {
    let all = this.#seen.get(incarnation)
    if (!all) {
      all = []
      this.#seen.set(incarnation, all)
    }
    return all
  }

  /** The group now has this position among the groups of its process: it is new, or an earlier one was closed. */
  #putAt(all: Seen[], at: number, incarnation: Incarnation, group: Group): Seen {
    const elsewhere = all.findIndex(s => s.group === group)
    const [seen] = elsewhere < 0 ? [this.#first(incarnation, group)] : all.splice(elsewhere, 1)
    all.splice(at, 0, seen)
    return seen
  }

  #first(incarnation: Incarnation, group: Group): Seen {
    const is = identityOf(group)
    const mirror = this.#known.mirrors.get(incarnation.machine.id)?.groups.get(is)
    const {term, commit} = group.raft
    if (group.raft instanceof CheckedMember) group.raft.group = group
    this.#known.truth(is).configurations.born(group.configuration)
    if (mirror && term < mirror.hardState.term)
      this.#known.fail(
        'term-monotonic',
        `${incarnation.name} ${group.name} starts in term ${term}; the synced term was ${mirror.hardState.term}`,
      )
    if (mirror && commit < mirror.hardState.commit)
      this.#known.fail(
        'commit-monotonic',
        `${incarnation.name} ${group.name} starts with commit ${commit}; the synced commit was ${mirror.hardState.commit}`,
      )
    const lacks = notDurable(incarnation.machine.disk, group)
    if (lacks)
      this.#known.fail('synced-before-use', `${incarnation.name} has opened ${group.name}; ${lacks} is not synced`)
    // A node that leads from its first moment on counts as a new leader.
    return {
      group,
      is,
      term,
      role: 'follower',
      commit,
      applied: 0,
      newLeader: false,
      asleep: false,
      queued: true,
      configuration: undefined,
    }
  }

  #leads(incarnation: Incarnation, group: Group, seen: Seen): void {
    const {leaders} = this.#known.truth(seen.is)
    const {term} = group.raft
    const other = leaders.get(term)
    if (other !== undefined && other !== incarnation.name)
      this.#known.fail(
        'one-leader-per-term',
        `${other} and ${incarnation.name} both lead ${group.name} in term ${term}`,
      )
    leaders.set(term, incarnation.name)
    seen.newLeader = true
    this.#elected(incarnation, group, seen.is)
  }

  /** A leader has votes from a majority of its configuration, and of both halves in a joint one. */
  #elected(incarnation: Incarnation, group: Group, is: GroupIdentity): void {
    const {machine, name} = incarnation
    const {term} = group.raft
    const {votes} = this.#known.truth(is)
    const has = (voter: NodeId): boolean => {
      for (let disk = this.#known.machines[voter - 1]?.disks ?? 0; disk > 0; disk--)
        if (votes.get(`${voter}.${disk} ${term}`) === machine.id) return true
      return false
    }
    // Every log of the group begins with this vote, also one that is not there yet: another vote of that term is
    // `one-vote-per-term`.
    if (term === 1 && this.#firstLeaderOf(incarnation, group) === machine.id)
      for (const voter of group.voters)
        this.#known.vote(this.#known.machines[voter - 1], is, term, machine.id, 'as it begins')
    if (!decides(group.configuration, has))
      this.#known.fail(
        'elected-by-majority',
        `${name} leads ${group.name} in term ${term} by the votes of ${group.voters.filter(has).join(' ')} of ${formatMembers(group.configuration)}`,
      )
  }

  /**
   * Leader completeness. It is checked when the leader's first entry is in its log, because then everything of earlier
   * terms has to be there, too.
   */
  #complete(incarnation: Incarnation, group: Group, seen: Seen): void {
    if (group.raft.role !== 'leader') {
      seen.newLeader = false
      return
    }
    const written = this.#known.mirrors.get(incarnation.machine.id)?.groups.get(seen.is)?.written
    if (!written || written.term(written.last) !== group.raft.term) return
    seen.newLeader = false
    if (this.#known.isDeleted(seen.is)) return
    const {committed, committedBy} = this.#known.truth(seen.is)
    for (let at = committed.length - 1; at > Math.max(0, written.base); at--) {
      const is = committed[at]
      // A leader that was paused may not know yet that others have led and committed entries since. It only needs what
      // was committed before its term.
      if (is === undefined || committedBy[at] >= group.raft.term || written.term(at) === is) continue
      this.#known.fail(
        'leader-has-committed',
        `${incarnation.name} leads ${group.name} in term ${group.raft.term}; its entry ${at} has term ${written.term(at) ?? 'none'}, but the committed entry has term ${is}`,
      )
      return
    }
  }

  #applied(incarnation: Incarnation, group: Group, seen: Seen): void {
    const truth = this.#known.truth(seen.is)
    const mirror = this.#known.mirrors.get(incarnation.machine.id)?.groups.get(seen.is)
    const {applied} = group
    if (applied < seen.applied)
      this.#known.fail(
        'commit-monotonic',
        `${incarnation.name} ${group.name}: the applied index decreases from ${seen.applied} to ${applied}`,
      )
    for (let at = seen.applied + 1; at <= applied; at++) {
      const term = mirror?.synced.term(at) ?? mirror?.written.term(at)
      if (term === undefined) {
        if (at > (mirror?.written.base ?? 0))
          this.#known.fail(
            'acknowledged-on-quorum',
            `${incarnation.name} applies entry ${at} of ${group.name}, which is not on its disk`,
          )
        continue
      }
      const is = truth.committed[at]
      if (is === undefined) {
        truth.committed[at] = term
        truth.committedBy[at] = group.raft.term
        this.#onQuorum(incarnation, group, seen.is, at, term)
        truth.configurations.committed(at, term)
      } else if (is !== term)
        this.#known.fail(
          'commit-monotonic',
          `${incarnation.name} applies entry ${at} of ${group.name} with term ${term}; the committed entry has term ${is}`,
        )
    }
    if (group.name === METADATA_GROUP) {
      this.#deletions(incarnation)
      this.#noteFirstLeaders(incarnation)
    }
    const hash = group.machine.stateHash()
    const known = truth.states.get(applied)
    if (!known) truth.states.set(applied, {hash, by: incarnation.name})
    else if (known.hash !== hash)
      this.#known.fail(
        'same-state',
        `${incarnation.name} and ${known.by} have different states of ${group.name} at applied index ${applied}`,
      )
  }

  /** A deletion that one node has applied is committed. */
  #deletions({view}: Incarnation): void {
    for (const id of view?.image.deleted ?? []) {
      const digits = idOf(groupIdentity('', id))
      if (this.#known.deleted.has(digits)) continue
      this.#known.deleted.add(digits)
      this.#known.count('topic deleted')
    }
  }

  /** Paper 5.4.2: a leader counts replicas only for entries of its own term; earlier ones are committed with them. */
  #ledCommit(incarnation: Incarnation, group: Group): void {
    const {term, commit} = group.raft
    const is = this.#known.mirrors.get(incarnation.machine.id)?.groups.get(identityOf(group))?.written.term(commit)
    if (is !== undefined && is !== term)
      this.#known.fail(
        'leader-has-committed',
        `${incarnation.name} leads ${group.name} in term ${term} and commits entry ${commit} of term ${is}`,
      )
  }

  /** An entry is committed only when a majority has synced it. */
  #onQuorum(incarnation: Incarnation, group: Group, is: GroupIdentity, at: Index, term: Term): void {
    // A node that knows of the topic's deletion keeps nothing of it, and the others may go on without it.
    if (this.#known.isDeleted(is)) return

    const holds = (log: LogMirror | undefined): boolean => log?.synced.term(at) === term
    // A log that was moved aside still counts. Its rebuild request covers its entries: they were acknowledged, and the
    // acknowledgement may be in flight.
    const has = (voter: NodeId): boolean =>
      holds(this.#known.mirrors.get(voter)?.groups.get(is)) ||
      (this.#known.bad.isDamaged(voter, group.name) && holds(this.#known.asideOf(voter, is)))
    const deciding = this.#known.truth(is).configurations.deciding(at)
    if (deciding.some(state => decides(state, has))) return
    const holders = group.voters.filter(has).length
    this.#known.fail(
      'acknowledged-on-quorum',
      `${incarnation.name} applies entry ${at} of ${group.name}, term ${term}: it is synced on ${holders} of ${group.voters.length} nodes`,
    )
  }

  /**
   * The configuration must be the one that results from the log up to the applied index, and the leader must be one of
   * its voters.
   */
  #configured(incarnation: Incarnation, {name, applied, configuration, voters, raft}: Group, seen: Seen): void {
    const {configurations} = this.#known.truth(seen.is)
    const is = configurations.at(applied)
    if (is && !sameMembers(is, configuration))
      this.#known.fail(
        'same-members',
        `${incarnation.name} ${name}: the members at applied index ${applied} are ${formatMembers(configuration)}; the log specifies ${formatMembers(is)}`,
      )
    if (seen.configuration !== configuration) {
      seen.configuration = configuration
      // The core may already have accepted a newer snapshot that is not stored yet.
      const {confState} = raft.status()
      if (is && !configurations.isFrom(applied, confState))
        this.#known.fail(
          'same-members',
          `${incarnation.name} ${name}: the Raft core uses ${formatMembers(confState)} at applied index ${applied}; the log specifies ${formatMembers(is)}`,
        )
    }
    if (raft.role === 'leader' && !voters.includes(incarnation.machine.id))
      this.#known.fail(
        'same-members',
        `${incarnation.name} leads ${name} in term ${raft.term}; its voters are ${formatMembers(configuration)}`,
      )
  }

  /** Leaders of later terms never show a lower high watermark than those of earlier terms. */
  #highWatermark(incarnation: Incarnation, replica: PartitionReplica): void {
    const {highWatermark: offset, epoch} = replica
    const last = this.#shown.get(replica)
    if (last && last.epoch === epoch && last.offset === offset) return
    this.#shown.set(replica, {epoch, offset})
    const {name} = replica.group
    const {highWatermarks: shown} = this.#known.truth(identityOf(replica.group))
    for (const other of shown) {
      const fell = other.epoch <= epoch ? other.offset > offset : other.offset < offset
      if (fell)
        this.#known.fail(
          'commit-monotonic',
          `${incarnation.name} shows high watermark ${offset} of ${name} in epoch ${epoch}; ${other.by} had shown ${other.offset} in epoch ${other.epoch}`,
        )
    }
    const own = shown.find(s => s.epoch === epoch)
    if (own) own.offset = Math.max(own.offset, offset)
    else shown.push({epoch, offset, by: incarnation.name})
  }
}
