import type {RaftRule} from '../../../src/base/contracts/raft-story.ts'
import {ORDERS} from '../../servers/raft-server/batches.mjs'

/**
 * The mistakes of test/servers/raft-server that rapid faults find, with the rules that each finding may begin with.
 * Undefined: the logs can be right, so that only a client sees the harm.
 */
export const PROTOCOL_MISTAKES: Record<string, Array<RaftRule | undefined>> = {
  'vote-by-length': ['vote-for-current-log'],
  'acknowledge-by-index': ['acknowledge-own-entry'],
  'match-own-last-index': ['commit-on-majority'],
  'no-previous-term-check': ['log-matching'],
  'commit-earlier-term': ['commit-in-own-term'],
  'count-stale-vote': ['majority-of-votes'],
  'truncate-always': ['truncate-at-conflict'],
  'commit-beyond-request': ['state-machine-safety', undefined],
  'read-before-commit': [undefined],
}

/** The runs of that server without a mistake, by the names of their evidence. */
export const CORRECT_RUNS: Record<string, string[]> = {
  'three-nodes': ['-n', '3'],
  'five-nodes': ['-n', '5'],
  ...Object.fromEntries(ORDERS.map(order => [order, ['--set', `order=${order}`, '--no-shortcuts']])),
}
