import {expect, it} from 'vitest'
import {hasCaughtUp, lagOf} from '../../src/base/contracts/catch-up.ts'
import {group} from '../checks/evidence.ts'

const leader = group({role: 'leader', lastIndex: 40, synced: 40, commit: 33, applied: 33})

it.each([
  ['has all committed entries', {}, 0],
  ['has a log as long as the leader, and has not committed it', {lastIndex: 40, synced: 40, commit: 7, applied: 7}, 26],
  ['has not applied them', {applied: 30}, 3],
  ['has not stored them', {synced: 31}, 2],
])('a replica that %s', (_, indexes, lag) => {
  const replica = group(indexes)
  expect([lagOf(replica, leader), hasCaughtUp(replica, leader.commit)]).toEqual([lag, lag === 0])
})
