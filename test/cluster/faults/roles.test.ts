import {describe, expect, it} from 'vitest'
import type {ClusterSnapshot} from '../../../src/base/contracts/supervisor-protocol.ts'
import {abstractState, groupView, nodesWithRole} from '../../../src/cluster/faults/roles.ts'
import type {LabContext} from '../../../src/lab/api.ts'
import type {Trigger} from '../../../src/lab/schedule/model.ts'
import {isImpossible, triggerCondition} from '../../../src/lab/schedule/triggers.ts'

function snapshot(nodes: object[], isolated: number[] = []): ClusterSnapshot {
  const faults = [{kind: 'partition', nodes: isolated}]
  return {
    group: 'meta/0',
    faults,
    nodes: nodes.map((node, at) => ({id: at + 1, state: 'up', ...node})),
  } as ClusterSnapshot
}

function broker(leader: number, isr: number[], state = 'up'): object {
  return {
    state,
    live: {groups: [], partitions: [{topic: 't', partition: 0, replicas: [1, 2, 3], epoch: 1, leader, isr}]},
  }
}

function voter(role: string, term: number, lastIndex: number, commit = lastIndex): object {
  return {live: {partitions: [], groups: [{group: 'meta/0', voters: [1, 2, 3], role, term, lastIndex, commit}]}}
}

describe('roles', () => {
  it('follow the highest term, and ignore an isolated leader', () => {
    const view = groupView(
      snapshot([voter('leader', 1, 52, 50), voter('follower', 2, 20), voter('leader', 2, 55)], [1]),
      'meta/0',
    )
    expect((['leader', 'followers', 'stalest'] as const).map(role => nodesWithRole(role, view))).toEqual([
      [3],
      [2],
      [2],
    ])
    expect(abstractState(view)).toBe('isolated leader old-term uncommitted, up follower behind, up leader')
  })

  it('come from the metadata of running brokers, and leave out a separate controller', () => {
    const view = groupView(snapshot([broker(1, [1, 2, 3], 'killed'), broker(3, [3]), broker(3, [3]), {}]), 't/0')
    expect(nodesWithRole('replicas', view)).toEqual([3, 2])
  })

  it('select some node on an engine that reports nothing', () => {
    const view = groupView(snapshot([{state: 'paused'}, {}, {}]), 't/0')
    expect(nodesWithRole('leader', view)).toEqual([2])
  })
})

it.each<[Trigger, number, number[], object | false]>([
  ['isr-changed', 1, [3, 2, 1], false],
  ['isr-changed', 1, [1], {node: 1}],
  ['leader-changed', 0, [1], false],
  ['leader-changed', 2, [2, 3], {node: 2}],
])('%s with leader %i and ISR %j: %j', (on, leader, isr, fired) => {
  const baseline = {atMs: 0, started: [], snapshot: snapshot(Array(3).fill(broker(1, [1, 2, 3])))}
  const now = groupView(snapshot(Array(3).fill(broker(leader, isr))), 't/0')
  const monitor = {latest: undefined, group: () => 't/0', view: () => now}
  expect(triggerCondition({on, partition: 0}, baseline, {} as LabContext, monitor)()).toEqual(fired)
})

describe('a trigger', () => {
  const follower = voter('follower', 1, 5)
  const killed = {...follower, state: 'killed'}

  it.each<[Trigger, boolean, object[], number[]]>([
    ['writes', true, [killed, killed, {...follower, state: 'paused'}], []],
    ['writes', false, [killed, follower, follower], []],
    ['leader-changed', true, [killed, killed, follower], []],
    ['leader-changed', false, [killed, follower, follower], []],
    ['caught-up', true, [killed, follower, follower], [1]],
    ['caught-up', false, [killed, follower, follower], [2]],
  ])('%s is impossible: %s', (on, expected, nodes, started) => {
    expect(isImpossible(on, snapshot(nodes), 'meta/0', started)).toBe(expected)
  })

  it('stays possible while a fault has a duration', () => {
    const timed = {...snapshot([killed]), faults: [{kind: 'kill', nodes: [1], endsWallMs: 1}]} as ClusterSnapshot
    expect(isImpossible('writes', timed, 'meta/0', [])).toBe(false)
  })
})
