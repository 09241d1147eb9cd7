import type {RaftHistory} from '../history.ts'
import type {Violation} from '../violation.ts'
import {type Commit, earlyCommits, incompleteLeaders, wrongEntriesCommitted} from './commits.ts'
import {
  changedVotes,
  fallingTerms,
  forgetfulRestarts,
  leadersWithoutMajority,
  type VotePermissions,
  votesForOlderLogs,
} from './elections.ts'
import {mismatchedLogs, needlessTruncations} from './logs.ts'

/** The earliest comes first. Of those that one write causes, a rule precedes the rules that depend on it. */
export function violationsIn(
  history: RaftHistory,
  commits: readonly Commit[],
  permissions: VotePermissions,
): Violation[] {
  return [
    ...forgetfulRestarts(history, permissions),
    ...fallingTerms(history),
    ...changedVotes(history, permissions),
    ...votesForOlderLogs(history),
    ...leadersWithoutMajority(history),
    ...incompleteLeaders(history, commits),
    ...mismatchedLogs(history),
    ...needlessTruncations(history),
    ...earlyCommits(history, commits),
    ...wrongEntriesCommitted(history),
  ].sort((a, b) => a.atMs - b.atMs)
}
