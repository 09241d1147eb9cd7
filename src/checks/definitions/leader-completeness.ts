import {offers} from '../../base/contracts/capabilities.ts'
import {reportedIndexes} from '../../base/contracts/reported-indexes.ts'
import type {GroupName, Index, Term} from '../../base/ids.ts'
import {count} from '../../base/plural.ts'
import {anomaly, type KnownAnomaly} from '../anomalies/index.ts'
import {defineCheck, nothingToCheck} from '../check.ts'
import type {About, Evidence, PushedChange} from '../evidence.ts'
import {mayBeNewReplica, wasDeletedIn} from '../lost-state.ts'
import {Permissions} from '../promise/permissions.ts'
import {type FaultyEntries, fail, notTested, pass} from '../verdict.ts'
import {changeCite} from '../words.ts'

/** A new leader, and where its log ended at most when it was elected. */
interface Elected {
  leader: PushedChange
  end: {index: Index; term?: Term}
}

/** A leader that lacks an entry, and the report that shows that the entry had been committed. */
interface Lacking extends Elected {
  committed: PushedChange
}

/** What the nodes have reported of one term of a group. */
interface OfTerm {
  /** The report with the highest commit index. */
  committed: PushedChange
  /** A report of its leader while that was serving. */
  served?: PushedChange
}

/**
 * Leader completeness (Raft 5.4.3). A serving leader has committed an entry of its own term, so the log of each later
 * leader ends in that term or a later one, and reaches the highest reported commit index.
 */
export const leaderHasCommitted = defineCheck({
  name: 'leader-has-committed',
  title: 'a new leader has all committed entries',
  description:
    "A new leader's last index and term are at least those committed in earlier terms. The nodes must report their last index.",
  source: 'Raft state',
  needs: ['raft-state', 'commit-index'],
  evidence: ['changes'],
  judge: (e, about) => {
    if (e.changes.every(change => reportedIndexes(change).lastIndex === undefined))
      return notTested({
        id: 'last-index',
        what: 'leader completeness',
        why: 'The nodes report no `lastIndex` in their state.',
      })
    const expected =
      "each new leader's last index and last term are at least those of the entries committed in earlier terms"
    const groups = termsByGroup(e.changes)
    const lacking: Lacking[] = []
    let compared = 0
    for (const elected of electionsIn(e.changes, about)) {
      const terms = [...(groups.get(elected.leader.group)?.values() ?? [])]
      const earlier = terms.filter(({committed}) => committed.term < elected.leader.term)
      if (earlier.length === 0) continue
      compared++
      const committed = whatIsLacking(elected, earlier).find(one => !mayLack({...elected, committed: one}, e, about))
      if (committed) lacking.push({...elected, committed})
    }
    if (compared === 0)
      return nothingToCheck(
        {expected, seen: 'no leader was elected after a commit', because: 'no leader change was observed'},
        about,
      )
    if (lacking.length === 0)
      return pass({
        expected,
        seen: `${count(compared, 'new leader')}, each with all committed entries`,
        occasions: compared,
      })
    return fail({
      expected,
      anomalies: lacking.map(anomalyOf),
      because: "committed entries are missing from the leader's log",
      entries: lacking.slice(0, 1).map(lackedEntries),
      cites: lacking.slice(0, 3).flatMap(({leader, committed}) => [changeCite(leader), changeCite(committed)]),
    })
  },
})

/** The terms in which a node has reported a commit. */
function termsByGroup(changes: readonly PushedChange[]): Map<GroupName, Map<Term, OfTerm>> {
  const groups = new Map<GroupName, Map<Term, OfTerm>>()
  for (const change of changes) {
    if (change.commit === 0) continue
    const terms = groups.get(change.group) ?? new Map<Term, OfTerm>()
    const ofTerm = terms.get(change.term) ?? {committed: change}
    if (change.commit > ofTerm.committed.commit) ofTerm.committed = change
    if (change.role === 'leader' && change.serving) ofTerm.served = change
    groups.set(change.group, terms.set(change.term, ofTerm))
  }
  return groups
}

/**
 * If a node pushes each change, its log as a candidate is known. The last index of a node that is polled is
 * current only once it serves as the leader. Its log has grown since the election, so that index is an upper bound.
 */
function electionsIn(changes: readonly PushedChange[], {engine}: About): Elected[] {
  const isPolled = !offers(engine, 'pushed-changes')
  const elections = new Map<string, Elected>()
  const lastReports = new Map<string, PushedChange>()
  for (const change of changes) {
    const {node, group, incarnation, role, serving, term} = change
    const replica = `${group} ${node} ${incarnation}`
    const before = lastReports.get(replica)
    lastReports.set(replica, change)
    const {lastIndex} = reportedIndexes(change)
    if (role !== 'leader' || lastIndex === undefined || (isPolled && !serving) || elections.has(`${group} ${term}`))
      continue
    const candidate = !isPolled && before?.role === 'candidate' && before.term === term ? before : undefined
    // A log that is compacted to its end may report no last index but 0.
    const index = candidate?.lastIndex ?? Math.max(lastIndex, change.commit)
    elections.set(`${group} ${term}`, {leader: change, end: {index, term: candidate?.lastTerm}})
  }
  return [...elections.values()]
}

/** The reports of earlier terms that show a committed entry beyond the end of this log, the highest first. */
function whatIsLacking({end}: Elected, earlier: readonly OfTerm[]): PushedChange[] {
  const beyondIndex = earlier.map(({committed}) => committed).filter(({commit}) => commit > end.index)
  const beyondTerm = earlier.flatMap(({served}) => served ?? []).filter(({term}) => term > (end.term ?? Infinity))
  return [...beyondIndex.sort((a, b) => b.commit - a.commit), ...beyondTerm.sort((a, b) => b.term - a.term)]
}

function mayLack({committed, end, leader}: Lacking, e: Evidence, about: About): boolean {
  const {group} = leader
  const ofGroup = e.changes.filter(change => change.group === group)
  // A node may report a commit index long after the commit, even after the fault that has destroyed its entry.
  const first = ofGroup.find(({commit, term}) => commit > end.index && term < leader.term) ?? committed
  const period = {fromMs: first.atMs, toMs: leader.atMs}
  const permissions = new Permissions(e, about)
  return (
    mayBeNewReplica(group, period, e, about) ||
    wasDeletedIn(group, {fromMs: ofGroup[0].atMs, toMs: leader.atMs}, e) ||
    permissions.mayLoseEntry(group, period, committed.atMs) ||
    ofGroup.every(report => report.term >= leader.term || permissions.mayLackReportedCommit(report, end.index))
  )
}

function lackedEntries({leader: {group, node}, end, committed: {commit}}: Lacking): FaultyEntries {
  return {group, node, indexes: {from: Math.min(end.index + 1, commit), to: commit}, note: 'lacked when elected'}
}

function anomalyOf({committed, end, leader: {atMs, group, node, term}}: Lacking): KnownAnomaly {
  const reported = {node: committed.node, index: committed.commit, term: committed.term}
  const facts = {group, term, lastIndex: end.index, lastTerm: end.term, committed: reported}
  return anomaly('leader-lacks-entries', {nodes: [node], atMs}, facts)
}
