import {expect, it} from 'vitest'
import {type About, emptyEvidence} from '../../../../../src/checks/evidence.ts'
import {Permissions} from '../../../../../src/checks/promise/permissions.ts'
import {describeForgotten, type TermReport, Terms} from '../../../../../src/checks/terms.ts'
import {misses} from '../../../../../src/search/crash/subjects/cluster/events/waiting-requests.ts'

const voted = {node: 1, role: 'follower', term: 3, vote: 2, actedTerm: 0} as const

it.each<[string, Array<Partial<TermReport>>, Array<number | undefined>]>([
  ['a vote that is only reported', [{}], [undefined, undefined]],
  ['a campaign', [{role: 'candidate', vote: 1, actedTerm: 2}], [2, undefined]],
  ['a leadership', [{role: 'leader', vote: 1, actedTerm: 3}], [3, 1]],
  ['a vote before an action', [{}, {actedTerm: 3}], [3, 2]],
  ['a vote after an action', [{vote: 0, actedTerm: 3}, {actedTerm: 3}, {actedTerm: 3}], [3, undefined]],
  ['a vote that the winner has counted', [{node: 2, role: 'leader', votes: [1, 2]}], [3, 2]],
  ['a vote that the running node clears', [{}, {actedTerm: 3}, {vote: 0, actedTerm: 3}], [3, undefined]],
  ['a restart', [{}, {actedTerm: 3}, {}], [3, 2]],
])('binds a node after %s', (_, reports, expected) => {
  const terms = new Terms()
  for (const [at, report] of reports.entries()) terms.observe({...voted, ...report}, at)
  expect([terms.latestOf(1)?.term, terms.latestOf(1)?.vote]).toEqual(expected)
  expect(terms.until(-1)).toEqual([])
})

it.each([
  [{term: 2, vote: 2}, {}, true],
  [{term: 3, vote: 0}, {}, true],
  [{term: 3, vote: 1}, {}, true],
  [{term: 3, vote: 1}, {preVoteStoresOwnVote: true}, false],
  [{term: 3, vote: 3}, {preVoteStoresOwnVote: true}, true],
  [{term: 3, vote: 0}, {winnerForgetsItsVote: true}, false],
  [{term: 3, vote: 3}, {winnerForgetsItsVote: true}, true],
  [{term: 3, vote: 2}, {}, false],
  [{term: 3}, {}, false],
  [{term: 4, vote: 0}, {}, false],
])('a restart with %j under %j has forgotten a vote: %s', (state, rules, isForgotten) => {
  const permissions = new Permissions(emptyEvidence(), {engine: {rules}} as About)
  expect(describeForgotten({...voted, atMs: 0}, state, permissions) !== undefined).toBe(isForgotten)
})

it.each([
  [{highWatermark: 5, next: 5}, true, true],
  [{highWatermark: 6, next: 3}, true, false],
  [{highWatermark: 6, next: 6}, false, true],
  [{highWatermark: 4, next: 5}, false, false],
])('a read with %j, with offsets %s, misses offset 5: %s', (page, hasOffsets, isStale) => {
  expect(misses({records: [], ...page}, 5, hasOffsets)).toBe(isStale)
})
