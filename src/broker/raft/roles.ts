import {EMPTY} from '../../base/bytes.ts'
import type {NodeId, Term} from '../../base/ids.ts'
import {invariant} from '../../base/invariant.ts'
import {EntryType} from '../../protocol/wal/eraftpb.ts'
import type {Core} from './core.ts'
import {ReadRequests} from './read-requests.ts'
import {appendOwn} from './replication.ts'

/** Role transitions. Raft paper 5.1 and 5.2. */

/** Starts a new term or role: resets the progress of the other members, and in a new term the vote. */
function reset(core: Core, term: Term): void {
  if (core.term !== term) {
    invariant(term > core.term || core.options.acceptTermless, 'the term never goes back', {from: core.term, to: term})
    core.term = term
    core.vote = 0
    core.agreed = 0
  }
  core.leader = 0
  core.electionElapsed = 0
  core.heartbeatElapsed = 0
  core.electionTimeout = core.options.electionTicks + core.options.random.below(core.options.electionTicks)
  core.transferee = 0
  core.leadsFirst = false
  core.tracker.resetVotes()
  const {lastIndex} = core.log
  for (const member of core.tracker.members) member.forget(member.id === core.id ? lastIndex : 0, lastIndex + 1)
  core.pendingConfIndex = 0
  core.uncommittedBytes = 0
  core.reads = new ReadRequests()
  core.fetching.clear()
  core.unsent = false
  core.ownResponse = undefined
}

export function becomeFollower(core: Core, term: Term, leader: NodeId): void {
  if (core.term === term) core.vote = core.parts.voteAsFollower(core.vote, core.role)
  reset(core, term)
  core.waitingCampaign = undefined
  core.leader = leader
  core.role = 'follower'
  core.info?.(`${core.name} became follower at term ${core.term}`)
}

/** Term and vote are unchanged, because a pre-vote must not disrupt the group (thesis 9.6). */
export function becomePreCandidate(core: Core): void {
  invariant(core.role !== 'leader', 'a leader does not campaign')
  core.tracker.resetVotes()
  core.leader = 0
  core.role = 'pre-candidate'
  core.info?.(`${core.name} became pre-candidate at term ${core.term}`)
}

export function becomeCandidate(core: Core): void {
  invariant(core.role !== 'leader', 'a leader does not campaign')
  reset(core, core.term + 1)
  core.vote = core.id
  core.role = 'candidate'
  core.info?.(`${core.name} became candidate at term ${core.term}`)
}

/** The role after a restart, or in a new log. */
export function resumeRole(core: Core): void {
  const recovered = {term: core.term, vote: core.vote, commit: core.log.committed}
  const {firstLeader = 0} = core.options
  becomeFollower(core, core.term, firstLeader)
  if (firstLeader === core.id) leadFirst(core)
  else if (core.parts.roleAtStart(core.id, recovered) === 'leader') {
    core.role = 'candidate'
    becomeLeader(core)
  }
}

/**
 * The first leader of a new log. It needs no entry of its own term to learn the commit index, because nothing is
 * committed. All logs are empty, so they are known to match.
 */
function leadFirst(core: Core): void {
  const {log, term, vote} = core
  invariant(term > 0 && vote === core.id && log.lastIndex === 0, 'the first leader has the vote of a new log', {
    term,
    vote,
    lastIndex: log.lastIndex,
  })
  core.leadsFirst = true
  core.role = 'leader'
  for (const member of core.tracker.members) {
    member.becomeReplicate()
    member.recentActive = true
  }
  core.info?.(`${core.name} became leader at term ${term}, the first one`)
}

/**
 * A new leader appends an empty entry, because only an entry of its own term commits what came before (paper 5.4.2 and
 * 8).
 */
export function becomeLeader(core: Core): void {
  invariant(core.role === 'candidate', 'only a candidate becomes leader', {role: core.role})
  reset(core, core.term)
  core.leader = core.id
  core.role = 'leader'
  const own = core.tracker.get(core.id)
  invariant(own, 'a leader is a member when it is elected')
  own.becomeReplicate()
  own.recentActive = true
  // A change of the configuration may be in the log and not be applied yet.
  core.pendingConfIndex = core.log.lastIndex
  appendOwn(core, [{type: EntryType.Normal, term: 0, index: 0, data: EMPTY, context: EMPTY}])
  core.info?.(`${core.name} became leader at term ${core.term}`)
}
