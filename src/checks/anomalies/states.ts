// The anomalies of the states that the nodes report.
import type {GroupName, Index, NodeId, Term} from '../../base/ids.ts'
import {both, inGroup, kind} from './kind.ts'

type InTerm = {
  group: GroupName
  term: Term
}

type Vote = InTerm & {
  vote: NodeId
  /** 0: none. */
  laterVote: NodeId
}

type Lack = InTerm & {
  lastIndex: Index
  lastTerm?: Term
  /** The report that shows a later entry as committed. */
  committed: {node: NodeId; index: Index; term: Term}
}

const voteWords = (vote: NodeId): string => (vote ? `a vote for n${vote}` : 'no vote')

export const OF_STATES = {
  'two-leaders': kind(
    'wrong result',
    ({group, term}: InTerm, nodes) => `${both(nodes)} both lead term ${term}${inGroup(group)}`,
  ),
  'term-decreased': kind(
    'loss',
    ({group, from, to, isAfterRestart}: {group: GroupName; from: Term; to: Term; isAfterRestart: boolean}, [node]) =>
      `n${node} goes back from term ${from} to term ${to}${inGroup(group)}, ${isAfterRestart ? 'after' : 'without'} a restart`,
  ),
  'commit-decreased': kind(
    'wrong result',
    ({group, term, from, to}: InTerm & {from: Index; to: Index}, [node]) =>
      `n${node} lowers its commit index from ${from} to ${to} in term ${term}${inGroup(group)}`,
  ),
  'vote-forgotten': kind(
    'loss',
    ({group, term, vote, laterVote}: Vote, [node]) =>
      `n${node} has voted for n${vote} in term ${term}${inGroup(group)}, and has ${voteWords(laterVote)} after its restart`,
  ),
  'vote-changed': kind(
    'wrong result',
    ({group, term, vote, laterVote}: Vote, [node]) =>
      `n${node} has voted for n${vote} in term ${term}${inGroup(group)}, and then has ${voteWords(laterVote)}`,
  ),
  'leader-lacks-entries': kind('loss', ({group, term, lastIndex, lastTerm, committed}: Lack, [node]) => {
    const leads = `n${node} leads term ${term}${inGroup(group)}`
    return lastIndex < committed.index
      ? `${leads} with entries up to ${lastIndex}, although n${committed.node} had reported commit ${committed.index} in term ${committed.term}`
      : `${leads} with a log that ends in term ${lastTerm}, although n${committed.node} had committed an entry of term ${committed.term}`
  }),
  'leader-in-old-term': kind(
    'wrong result',
    ({term, knownTerm}: {term: Term; knownTerm: Term}, [node]) =>
      `n${node} becomes the leader of term ${term}, although the cluster had reached term ${knownTerm}`,
  ),
  'leader-without-election': kind(
    'wrong result',
    ({term}: {term: Term}, [node]) => `n${node} leads term ${term} after its restart, without an election`,
  ),
  'leader-not-voter': kind(
    'wrong result',
    ({group, term, members}: InTerm & {members: string}, [node]) =>
      `n${node} leads term ${term}${inGroup(group)}, although its voters are ${members}`,
  ),
  'members-differ': kind(
    'divergence',
    ({group, index, members}: {group: GroupName; index?: Index; members: [string, string]}, [one, other = one]) =>
      `n${one} has the members ${members[0]}${inGroup(group)}, and n${other} has ${members[1]}, ${index === undefined ? 'without a change of nodes' : `both at index ${index}`}`,
  ),
  'states-differ': kind('divergence', ({group, index}: {group: GroupName; index: Index}, nodes) =>
    nodes.length > 1
      ? `${both(nodes)} have different states at index ${index}${inGroup(group)}`
      : `n${nodes[0]} has another state than before at index ${index}${inGroup(group)}`,
  ),
}
