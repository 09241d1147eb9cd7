import {expect, it} from 'vitest'
import {findLeader, type LeaderRule, type NodeReport} from '../../../src/cluster/faults/leader.ts'

const raft = (node: number, term: number, serving: boolean, role = 'leader') =>
  ({node, live: {partitions: [], groups: [{group: 't/0', role, term, serving}]}}) as unknown as NodeReport
const broker = (node: number, epoch: number, ...leaders: number[]) => {
  const partitions = leaders.map((leader, partition) => ({topic: 't', partition, leader, epoch}))
  return {node, live: {groups: [], partitions}} as unknown as NodeReport
}

it.each<[LeaderRule, number | undefined, NodeReport[]]>([
  ['elected', 2, [raft(1, 1, true), raft(2, 2, false), raft(3, 3, false, 'candidate')]],
  ['serving', 1, [raft(1, 1, true), raft(2, 2, false)]],
  ['serving', 2, [raft(1, 1, true), raft(2, 2, true), {node: 3}]],
  ['metadata', 2, [broker(1, 1, 1), broker(2, 2, 2)]],
  ['metadata', undefined, [broker(1, 1, 3), broker(2, 1, 3)]],
  ['undisputed', 2, [broker(1, 2, 2), broker(2, 2, 2)]],
  ['undisputed', undefined, [raft(1, 1, true), raft(2, 2, true)]],
  ['presumed', 2, [broker(1, 1, 1, 2, 2), broker(2, 1, 1, 2, 2)]],
  ['presumed', 3, [{node: 3}, {node: 1}]],
])('the %s leader is %s', (rule, leader, reports) => {
  expect(findLeader(reports, 't/0', rule)).toBe(leader)
})
