import {afterEach, expect, it, vi} from 'vitest'
import type {EngineNode, NodeProcess, RaftState} from '../../src/engines/api.ts'
import {LeaderReports} from '../../src/engines/defined/leader-reports.ts'
import {PollingMonitor} from '../../src/engines/defined/polling-monitor.ts'
import type {Incarnation} from '../../src/engines/engine.ts'

const members = [1, 2, 3].map(number => ({number, id: number, roles: ['broker', 'controller']}))
const monitors: PollingMonitor[] = []
afterEach(() => {
  for (const monitor of monitors.splice(0)) monitor.close()
})

function monitored(number: number, state: () => RaftState, leaders = new LeaderReports()) {
  const process = {ready: vi.fn(), failed: vi.fn(), changed: vi.fn(), publish: vi.fn()}
  const incarnation = {stateFailed: vi.fn()}
  const definition = {
    command: () => [],
    durability: {acknowledged: 'fsynced'},
    ready: () => true,
    state,
    client: vi.fn(),
  } as const
  const monitor = new PollingMonitor(
    {definition, metadataGroup: 'g/0', leaders},
    {number, members, clusterId: 'c'} as unknown as EngineNode<string>,
    process as unknown as NodeProcess,
    incarnation as unknown as Incarnation,
  )
  monitors.push(monitor)
  return {monitor, process, life: incarnation}
}

it('a node is ready although state() fails, and the reason is reported', async () => {
  const {monitor, process, life} = monitored(1, () => {
    throw new Error('no quorum')
  })
  await expect.poll(() => process.ready).toHaveBeenCalled()
  await monitor.start()
  expect(monitor.status()).toBeUndefined()
  expect(life.stateFailed).toHaveBeenCalledExactlyOnceWith({message: 'no quorum', isMistake: false})
})

it.each<[Partial<RaftState>, number]>([
  [{}, 1],
  [{term: 3}, 0],
  [{role: 'candidate'}, 0],
  [{leader: null}, 0],
  [{leader: 3}, 3],
])('while n1 leads term 2, a follower of that term with %j has the leader %i', async (own, leader) => {
  const leaders = new LeaderReports()
  const state = {term: 2, commit: 5, lastIndex: 5}
  await monitored(1, () => ({...state, role: 'leader'}), leaders).monitor.start()
  const {monitor} = monitored(2, () => ({...state, role: 'follower', ...own}), leaders)
  await monitor.start()
  expect(monitor.status()?.group).toMatchObject({leader, applied: 5, vote: undefined})
})
