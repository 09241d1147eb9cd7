import {expect, it} from 'vitest'
import {leaderAt} from '../../../src/lab/schedule/story/leader-at.ts'

const leads = (group: string, node: number, term: number, atMs: number) => ({group, node, term, atMs, role: 'leader'})
const lists = (leader: number, monotonicMs: number) => ({
  monotonicMs,
  live: {partitions: [{topic: 'orders', partition: 0, leader}]},
})

it.each([
  {
    of: 'its own Raft group, although an old leader has reported later',
    changes: [
      leads('meta', 3, 9, 1),
      leads('orders/0', 2, 2, 2),
      leads('orders/0', 1, 1, 3),
      leads('orders/0', 3, 3, 20),
    ],
    leader: {node: 2, term: 2},
  },
  {
    of: 'the partition, and not the controller',
    changes: [leads('meta', 3, 1, 1)],
    readings: [lists(1, 5), lists(2, 15)],
    leader: {node: 1},
  },
  {of: 'no partition that has none', changes: [leads('meta', 3, 1, 1)], readings: [lists(0, 5)]},
  {of: 'the only Raft group', changes: [leads('meta', 3, 1, 1)], leader: {node: 3, term: 1}},
  {of: 'none of several other groups', changes: [leads('meta', 3, 1, 1), leads('other', 1, 1, 1)]},
])('names the leader of $of', ({changes, readings = [], leader}) => {
  expect(leaderAt({changes, readings} as never, 'orders/0', 10)).toEqual(leader)
})
