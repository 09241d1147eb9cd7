import {expect, it} from 'vitest'
import {describeFact} from '../../../src/base/contracts/describe-facts.ts'
import type {Fact} from '../../../src/base/contracts/fact.ts'

const group = '__raft_metadata/0'
const quorum = {quorum: 2, nodes: 3}
const up = {now: 'up', role: 'follower', term: 4, caughtUp: true, afterMs: 90, noQuorum: false} as const
const hardState = {term: 3, vote: 1, commit: 40}

const FACTS: Record<string, Fact[]> = {
  kill: [
    {fact: 'was leader', node: 1, group, term: 3, leadsToo: ['orders/0']},
    {fact: 'gone', node: 1, signal: 'SIGKILL', pid: 7, afterMs: 5},
    {fact: 'new leader', node: 2, term: 4, afterMs: 180, ...quorum},
    {fact: 'no quorum', running: 1, ...quorum},
    {fact: 'died at point', node: 2, point: 'metadata-wal.sync.before', afterMs: 20, wasStarted: false},
  ],
  start: [
    {
      fact: 'started',
      node: 1,
      upMs: 60,
      is: up,
      recovered: hardState,
      onDisk: {...hardState, file: 'wal_0_0.log', at: 512},
      match: {result: 'same'},
    },
    {fact: 'started', node: 1, upMs: 60, is: {...up, caughtUp: false, noQuorum: true}},
    {fact: 'started', node: 1, upMs: 60, is: {now: 'another disk'}},
  ],
  partition: [
    {fact: 'fault', name: 'f1', kind: 'partition', what: 'n1 | n2 n3', forMs: 3_000},
    {fact: 'proof', seen: 'EVIDENCE'},
    {fact: 'no proof', seen: 'EVIDENCE'},
  ],
  'cluster remove and replace': [
    {fact: 'hands over', node: 1, groups: [group], to: 2},
    {fact: 'replicas moved', node: 1, groups: ['orders/0', 'orders/1']},
    {fact: 'members changed', node: 1, how: 'removed', group, voters: [2, 3, 4], afterMs: 300, ...quorum},
    {fact: 'voter of', node: 4, groups: [group]},
    {fact: 'observer of', node: 13, group},
  ],
  repair: [
    {fact: 'nothing to repair', node: 1, running: true},
    {fact: 'listing renewed', node: 2, at: 40, why: 'REASON', groups: 2, lost: 1, kept: 'aside/groups.log'},
    {fact: 'deleted groups unlisted', node: 2, groups: ['old/0'], kept: 'aside/groups.log'},
    {fact: 'still rebuilding', node: 2, group, afterMs: 5_000},
  ],
}

it.each(Object.keys(FACTS))('what %s prints', command => {
  expect(FACTS[command].flatMap(describeFact).join('\n')).toMatchSnapshot()
})
