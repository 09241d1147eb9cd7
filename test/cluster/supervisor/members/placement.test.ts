import {expect, it} from 'vitest'
import type {PartitionState} from '../../../../src/base/contracts/node-state.ts'
import {placementsOf, type Report} from '../../../../src/cluster/supervisor/members/placement.ts'

function report(node: number, state: Partial<PartitionState>): Report {
  const replicas = state.replicas ?? [1, 2, 3]
  return {node, partitions: [{topic: 't', partition: 0, leader: 1, epoch: 1, replicas, isr: replicas, ...state}]}
}

it('takes the replicas from the newest leader', () => {
  const reports = [report(1, {}), report(2, {leader: 2, epoch: 2, replicas: [2, 3, 4], isr: [2, 4]})]
  expect(placementsOf(reports)).toEqual([{group: 't/0', replicas: [2, 3, 4], inSync: [2, 4]}])
})

it('counts no replica as in sync that says it is not, or has no leader', () => {
  expect(placementsOf([report(1, {}), report(2, {isr: [1, 3]})])[0].inSync).toEqual([1, 3])
  expect(placementsOf([report(2, {})])[0].inSync).toEqual([])
})

it('uses the last report of a node that is down only for what no other node knows', () => {
  const last = [report(3, {leader: 3, replicas: [3]})]
  expect(placementsOf([], last)).toEqual([{group: 't/0', replicas: [3], inSync: []}])
  expect(placementsOf([report(1, {replicas: [1]})], last)[0].replicas).toEqual([1])
})
