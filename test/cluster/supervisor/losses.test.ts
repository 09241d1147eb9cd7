import {describe, expect, it, vi} from 'vitest'
import {describeLoss} from '../../../src/base/contracts/describe-facts.ts'
import type {Loss} from '../../../src/base/contracts/fact.ts'
import type {NodeConfig} from '../../../src/base/contracts/node-config.ts'
import type {GroupState, LoggedState} from '../../../src/base/contracts/node-state.ts'
import {Losses} from '../../../src/cluster/supervisor/losses.ts'

/** n2 dies with term 3, a vote for n1 and commit 40, and comes back with this. */
function restarted(
  {term, vote, lastIndex}: {term: number; vote?: number; lastIndex: number},
  onDisk?: object,
  members = {},
) {
  const losses = new Losses('meta/0', {add: vi.fn()})
  const state = {role: 'follower', term: 3, vote: 1, commit: 40} as GroupState
  const told = {hardState: {term, vote}, entries: {lastIndex}} as LoggedState
  const node = {config: {node: 2, ...members} as NodeConfig, group: () => state, loggedState: () => told}
  losses.died(node)
  state.commit = 0
  const tells = (change: Partial<GroupState>): Loss[] => {
    Object.assign(state, change)
    losses.look()
    return [...losses.forGood]
  }
  return {said: losses.started(node, onDisk), tells}
}

describe('what a node has lost while it was down', () => {
  it('nothing, when it recovers what it had', () => {
    const {said, tells} = restarted({term: 3, lastIndex: 40})
    expect([...said, ...tells({role: 'leader'})]).toEqual([])
  })

  it.each([
    ['with its term', {term: 2}, undefined],
    ['within its term', {term: 3, vote: 0}, undefined],
    ['with the file that held it', {term: 3}, {}],
  ])('its vote, %s', (_, recovered, onDisk) => {
    expect(restarted({...recovered, lastIndex: 45}, onDisk).said).toEqual([{lost: 'term', node: 2, term: 3, vote: 1}])
  })

  it('committed entries that it fetches again are not lost to the cluster', () => {
    const {said, tells} = restarted({term: 3, lastIndex: 20})
    expect(said).toEqual([{lost: 'entries', node: 2, from: 21, to: 40}])
    expect([...tells({commit: 40}), ...tells({role: 'leader'})]).toEqual([])
  })

  it('an observer need not keep committed entries', () => {
    expect(restarted({term: 3, lastIndex: 20}, undefined, {voters: [1], observers: [2]}).said).toEqual([])
  })

  it('they are, when it is elected first', () => {
    expect(restarted({term: 3, lastIndex: 20}).tells({role: 'leader'})).toEqual([
      {lost: 'for good', node: 2, from: 21, to: 40},
    ])
  })

  it('is described with its node and its indexes', () => {
    const losses: Loss[] = [
      {lost: 'term', node: 2, term: 3, vote: 1},
      {lost: 'entries', node: 2, from: 21, to: 40},
      {lost: 'for good', node: 2, from: 21, to: 40},
    ]
    expect(losses.map(describeLoss)).toMatchInlineSnapshot(`
      [
        "n2 has LOST its vote for n1 in term 3: it could vote twice in that term",
        "n2 restarted without the committed metadata entries 21 to 40",
        "LOST: the committed metadata entries 21 to 40 are missing because n2 was elected without them",
      ]
    `)
  })
})
