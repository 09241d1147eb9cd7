import {afterEach, expect, it, vi} from 'vitest'
import {reportedIndexes} from '../../src/base/contracts/reported-indexes.ts'
import {commitMonotonic, termMonotonic} from '../../src/checks/definitions/live.ts'
import type {EngineNode, NodeProcess, RaftState} from '../../src/engines/api.ts'
import {LeaderReports} from '../../src/engines/defined/leader-reports.ts'
import {PollingMonitor} from '../../src/engines/defined/polling-monitor.ts'
import type {Incarnation} from '../../src/engines/engine.ts'
import {about, change, evidence} from '../checks/evidence.ts'

const members = [1, 2, 3].map(number => ({number, id: number, roles: ['broker', 'controller']}))
const monitors: PollingMonitor[] = []
afterEach(() => {
  for (const monitor of monitors.splice(0)) monitor.close()
})

function monitored(number: number, state?: () => RaftState, leaders = new LeaderReports(), isLeader?: () => boolean) {
  const process = {ready: vi.fn(), failed: vi.fn(), changed: vi.fn(), publish: vi.fn()}
  const incarnation = {stateFailed: vi.fn()}
  const definition = {
    command: () => [],
    durability: {acknowledged: 'fsynced'},
    ready: () => true,
    state,
    isLeader,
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

it('reports the claim of isLeader(), and no claim while that fails', async () => {
  const answers = [true, 'fails', false, true]
  const {monitor} = monitored(1, undefined, undefined, () => {
    if (answers[0] === 'fails') throw new Error('no quorum')
    return answers[0] === true
  })
  const claims = []
  for (await monitor.start(); answers.length > 0; answers.shift()) {
    await monitor.refresh()
    claims.push(monitor.status()?.isLeader)
  }
  expect(claims).toEqual([true, false, false, true])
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

it('finds the leader of a term that repeats on earlier disks, and ignores a deposed one', () => {
  const leaders = new LeaderReports()
  const record = (number: number, term: number) => leaders.recordLeader({clusterId: 'c', number}, 'g/0', term)
  const followed = (term: number) => leaders.followedBy({clusterId: 'c', number: 3}, 'g/0', term)
  record(1, 5)
  record(2, 1)
  expect([followed(5), followed(1), followed(2)]).toEqual([1, 2, 0])
  record(1, 1)
  expect([followed(5), followed(1)]).toEqual([0, 1])
})

it.each<[string, Array<Partial<RaftState>>, string]>([
  ['only heard of it', [{}], 'pass'],
  ['received one append', [{}, {commit: 6}], 'pass'],
  ['applied only older entries', [{applied: 1}, {applied: 2, commit: 6}, {applied: 3, commit: 7}], 'pass'],
  ['replicated in it', [{}, {commit: 6}, {commit: 7}], 'fail'],
  ['shown no commit index', [6, 7, 8].map(applied => ({commit: undefined, applied})), 'pass'],
  ['led it without indexes', [{role: 'leader', commit: undefined, lastIndex: undefined}], 'fail'],
  ['led it', [{role: 'leader'}], 'fail'],
  ['led it, and then heard of term 5', [{role: 'leader'}, {term: 5}], 'fail'],
])('a node restarts below term 4 after it has %s', async (_, [first, ...later], result) => {
  let now = first
  const {monitor, process} = monitored(1, () => ({role: 'follower', term: 4, commit: 5, lastIndex: 9, ...now}))
  await monitor.start()
  for (now of later) await monitor.refresh()
  const before = process.changed.mock.calls.map(([state], atMs) => change(1, {...state, incarnation: 'old1', atMs}))
  const changes = [...before, change(1, {group: 'g/0', term: 3})]
  expect(termMonotonic.judge(evidence({changes}), about).result).toBe(result)
})

it.each<[Partial<RaftState>, object, string]>([
  [{}, {}, 'not applicable'],
  [{applied: 4}, {}, 'not applicable'],
  [{lastIndex: 9}, {lastIndex: 9, synced: 9}, 'not applicable'],
  [{commit: 5}, {commit: 5, applied: 5}, 'pass'],
])('a state with the indexes %j shows %j, and the check of commit indexes is: %s', async (indexes, shown, result) => {
  const {monitor, process} = monitored(1, () => ({role: 'leader', term: 2, ...indexes}))
  await monitor.start()
  const changes = process.changed.mock.calls.map(([state]) => change(1, state))
  expect(reportedIndexes(monitor.status()?.group)).toEqual(shown)
  expect(commitMonotonic.judge(evidence({changes}), about).result).toBe(result)
})
