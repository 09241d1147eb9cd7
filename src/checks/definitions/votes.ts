import type {GroupName} from '../../base/ids.ts'
import {count} from '../../base/plural.ts'
import {anomaly, type KnownAnomaly} from '../anomalies/index.ts'
import {defineCheck} from '../check.ts'
import type {About, Evidence, PushedChange} from '../evidence.ts'
import {startsAnew, withoutLateReports} from '../lost-state.ts'
import {Permissions} from '../promise/permissions.ts'
import {Terms} from '../terms.ts'
import {fail, notTested, pass} from '../verdict.ts'
import {changeCite} from '../words.ts'

/** Two reports of one replica in one term, with different votes. */
interface ChangedVote {
  voted: PushedChange
  later: PushedChange
}

export const voteKept = defineCheck({
  name: 'vote-kept',
  title: 'a node keeps its vote for the whole term, even across restarts',
  description:
    'A vote that a node reports neither changes nor disappears within its term. Across a restart, that holds once the node has acted on the vote, because it may report one before it has stored it.',
  source: 'Raft state',
  needs: ['raft-state', 'per-node-state'],
  evidence: ['changes'],
  judge: (e, about) => {
    if (e.changes.every(({vote}) => vote === undefined))
      return notTested({id: 'votes', what: 'reported votes', why: 'The nodes report no `vote` in their state.'})
    const expected = 'each replica has at most one vote in a term, and keeps it until the term ends'
    const {changed, compared, votes, restarts} = followVotes(e, about)
    if (changed.length === 0)
      return pass({
        expected,
        seen: `${count(votes, 'vote')} observed, ${restarts} of them again after a restart`,
        occasions: compared,
      })
    return fail({
      expected,
      anomalies: changed.map(anomalyOf),
      because: 'a node that forgets or changes its vote can help to elect two leaders in one term',
      cites: changed.slice(0, 3).flatMap(({voted, later}) => [changeCite(voted), changeCite(later)]),
    })
  },
})

interface FollowedVotes {
  changed: ChangedVote[]
  /** The reports that had to repeat an earlier vote. */
  compared: number
  votes: number
  restarts: number
}

function followVotes(e: Evidence, about: About): FollowedVotes {
  const permissions = new Permissions(e, about)
  const mayStartAnew = startsAnew(e, about)
  const termsOfGroups = new Map<GroupName, Terms>()
  /** The newest report of each replica that had a vote. */
  const lastVotes = new Map<string, PushedChange>()
  const found: FollowedVotes = {changed: [], compared: 0, votes: 0, restarts: 0}

  const mustRepeat = (voted: PushedChange, later: PushedChange, terms: Terms): boolean => {
    if (mayStartAnew(voted, later)) return false
    if (voted.incarnation === later.incarnation) return true
    const binding = terms.latestOf(voted.node)
    const isBinding = binding?.term === voted.term && binding.vote === voted.vote
    return isBinding && !permissions.mayForgetVote(voted.node, binding.atMs, later.atMs)
  }

  for (const change of withoutLateReports(e.changes)) {
    const terms = termsOfGroups.get(change.group) ?? new Terms()
    termsOfGroups.set(change.group, terms)
    const key = `${change.node} ${change.group}`
    const voted = lastVotes.get(key)
    const isSameTerm = voted?.term === change.term
    if (hasCurrentVote(change) && !(isSameTerm && permissions.mayReplaceVote(voted.vote, change))) {
      if (!isSameTerm && change.vote) found.votes++
      if (isSameTerm && voted.vote === change.vote && voted.incarnation !== change.incarnation) found.restarts++
      if (isSameTerm && mustRepeat(voted, change, terms)) {
        found.compared++
        if (voted.vote !== change.vote) found.changed.push({voted, later: change})
      }
      if (change.vote) lastVotes.set(key, change)
      else lastVotes.delete(key)
    }
    terms.observe(change, change.atMs)
  }
  return found
}

/** A new candidate may have raised its term, and not yet replaced its vote of the last one with the vote for itself. */
function hasCurrentVote({node, role, vote}: PushedChange): boolean {
  return vote !== undefined && (role !== 'candidate' || vote === node)
}

function anomalyOf({voted: {group, incarnation, node, term, vote = 0}, later}: ChangedVote): KnownAnomaly {
  const kind = incarnation === later.incarnation ? 'vote-changed' : 'vote-forgotten'
  return anomaly(kind, {nodes: [node], atMs: later.atMs}, {group, term, vote, laterVote: later.vote ?? 0})
}
