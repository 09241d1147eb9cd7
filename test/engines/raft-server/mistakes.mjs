/** The mistakes that `--set mistake=NAME` plants in the server. Each is a well-known way to get Raft wrong. */
export const MISTAKES = {
  'vote-by-length': 'A vote compares only the lengths of the logs.',
  'read-without-quorum': 'A leader serves reads without confirming that it still leads.',
  'acknowledge-by-index': 'A write is acknowledged when its index is applied, whichever entry is there.',
  'match-own-last-index': "A leader takes a follower's success to cover its own whole log.",
  'no-previous-term-check': 'A follower accepts entries after one of another term.',
  'commit-earlier-term': 'A leader appends no empty entry, and commits those of earlier terms by counting replicas.',
  'count-stale-vote': 'A candidate counts a vote that it was given in an older term.',
  'truncate-always': 'A follower removes what follows the entries of a request, also without a conflict.',
  'commit-beyond-request': "A follower limits its commit index by its own last index, and not by the request's.",
  'read-before-commit': 'A new leader serves reads before it has committed an entry of its term.',
  'follower-exits': 'A follower throws once it has applied ten entries. Only the first one to get there does so.',
}
