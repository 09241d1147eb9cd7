import {expect, it, vi} from 'vitest'
import {timeoutClock} from '../../../src/base/io/node/timeout-clock.ts'
import {describeCpuShare} from '../../../src/base/units.ts'
import type {Judgement} from '../../../src/checks/verdict.ts'
import {CATCHES_UP, RECOVERS} from '../../../src/lab/schedule/model.ts'
import {awaitCatchUp, awaitRecovery} from '../../../src/lab/schedule/recovery.ts'
import {group, reading} from '../../checks/evidence.ts'

interface Case {
  /** When n2 catches up. */
  catchesUp: 'at once' | 'with writes' | 'never'
  isLevelWithLeader?: boolean
  /** n1 then also needs a write to reach what was committed, but is level with its leader. */
  isCommitLost?: boolean
  acknowledged?: number
  isDown?: boolean
  damaged?: number[]
  hasUnfinishedChange?: boolean
  cpuPercent?: number
  /** What n2 reports during the wait, while n1 has committed 900. */
  indexes?: number[]
  /** What n2 uses during the wait. */
  cpuMs?: number
  onFound?(nodes: number[]): void
}

const at = (node: number, index: number) =>
  reading(node, {groups: [group({synced: index, commit: index, applied: index})]}, 1_000)

function spendCpu(ms: number): void {
  const before = process.cpuUsage()
  const spent = () => Object.values(process.cpuUsage(before)).reduce((user, system) => user + system)
  while (spent() < ms * 1_000);
}

/** Each wait looks once, when its limit is nearly over. */
async function recovered({catchesUp, acknowledged = 3, damaged, hasUnfinishedChange = false, ...given}: Case) {
  vi.spyOn(timeoutClock, 'countedSince').mockImplementation(sinceMs => 1_900 - sinceMs)
  vi.spyOn(timeoutClock, 'describeBusySince').mockImplementation((_, enough) =>
    describeCpuShare(100, 100 - (given.cpuPercent ?? 100), enough),
  )
  const throttle = {isSuspended: true}
  const caughtUp = () => catchesUp === 'at once' || (catchesUp === 'with writes' && !throttle.isSuspended)
  const nodes = [
    {id: 1, state: 'up', caughtUp: () => !given.isCommitLost || !throttle.isSuspended},
    {id: 2, pid: given.cpuMs && process.pid, state: given.isDown ? 'CRASHED' : 'up', caughtUp},
  ]
  const verdicts: unknown[] = []
  const that = (title: string, holds: boolean | undefined) => verdicts.push([title, holds])
  const found = (title: string, {result, nodes: named}: Judgement) => {
    that(title, result === 'fail' ? false : undefined)
    given.onFound?.(named)
  }
  const times = [0]
  const {acceptsWrites, reportProblem} = await awaitRecovery({
    cluster: {
      nodes,
      failoverTimeoutMs: 1_000,
      has: () => false,
      snapshot: () => ({nodes}),
      isLevelWithLeaders: (id: number) => id === 1 || (given.isLevelWithLeader ?? false),
      async seen(condition: (state: object) => unknown) {
        spendCpu(given.cpuMs ?? 0)
        return condition({}) || undefined
      },
    },
    load: {acknowledged: async () => (throttle.isSuspended ? 0 : acknowledged)},
    check: Object.assign((name: string) => verdicts.push(name), {that}),
    found,
    readings: [...(given.indexes ?? []).map(index => at(2, index)), at(1, 900)],
    now: () => times.pop() ?? 1_900,
    throttle,
    damaged: new Set(damaged),
    hasUnfinishedChange,
  } as never)
  await reportProblem?.()
  return {acceptsWrites, verdicts}
}

it.each<[string, Case, unknown[]]>([
  ['every node catches up', {catchesUp: 'at once'}, []],
  ['only further writes repair a node', {catchesUp: 'with writes'}, [[CATCHES_UP, false]]],
  ['the leader itself needs a write to commit', {catchesUp: 'with writes', isLevelWithLeader: true}, []],
  [
    'a node stays level with a leader that lacks commits',
    {catchesUp: 'never', isLevelWithLeader: true},
    [[RECOVERS, false]],
  ],
  ['a node stays behind', {catchesUp: 'never'}, [[RECOVERS, false]]],
  ['a node is slow on a busy machine', {catchesUp: 'never', cpuPercent: 60, indexes: [7, 8]}, [[RECOVERS, undefined]]],
  ['a node is stuck on a busy machine', {catchesUp: 'never', cpuPercent: 60, indexes: [7, 7]}, [[RECOVERS, false]]],
  ['a node is stuck on a starved one', {catchesUp: 'never', cpuPercent: 40, indexes: [7, 7]}, [[RECOVERS, undefined]]],
  ['a node may be no member', {catchesUp: 'never', hasUnfinishedChange: true}, [[RECOVERS, undefined]]],
  ['a damaged node stays down', {catchesUp: 'never', isDown: true, damaged: [2]}, []],
])('a cluster that accepts writes: %s', async (_, given, verdicts) => {
  expect(await recovered(given)).toEqual({acceptsWrites: true, verdicts})
})

it.each<[string, Case, unknown[]]>([
  ['no write is acknowledged', {catchesUp: 'at once', acknowledged: 0}, ['writes-resume']],
  ['the same after damage', {catchesUp: 'at once', acknowledged: 0, damaged: [2]}, [[RECOVERS, undefined]]],
  ['an intact node is down', {catchesUp: 'at once', isDown: true}, [[RECOVERS, undefined]]],
])('a cluster without a final read: %s', async (_, given, verdicts) => {
  expect(await recovered(given)).toEqual({acceptsWrites: false, verdicts})
})

it('names only the node that is behind its leader', async () => {
  const named: unknown[] = []
  await recovered({catchesUp: 'with writes', isCommitLost: true, onFound: nodes => named.push(nodes)})
  expect(named).toEqual([[2]])
})

/** n2 is this process, and has reported the same index twice on a starved machine. */
async function waitedFor({isCaughtUp = false, exited = [] as number[], cpuMs = 0}) {
  vi.spyOn(timeoutClock, 'describeBusySince').mockImplementation((_, enough) => describeCpuShare(100, 60, enough))
  const nodes = [{id: 2, pid: process.pid, state: 'up', caughtUp: () => isCaughtUp}]
  const found: Judgement[] = []
  const times = [0]
  const seen = async (condition: (state: object) => unknown) => {
    spendCpu(cpuMs)
    return condition({})
  }
  const context = {
    cluster: {nodes, failoverTimeoutMs: 1_000, has: () => true, snapshot: () => ({nodes}), seen},
    readings: [at(2, 7), at(2, 7), at(1, 900)],
    now: () => times.pop() ?? 1_900,
    exited: () => exited,
    found: (_: string, judgement: Judgement) => found.push(judgement),
  }
  const atMs = await awaitCatchUp(context as never, {})
  return [atMs, ...found.map(({reason, result}) => reason ?? result)]
}

it('a wait for nodes gives its own verdict', async () => {
  expect(await waitedFor({isCaughtUp: true})).toEqual([1_900, 'pass'])
  expect(await waitedFor({exited: [2]})).toEqual([undefined, 'node exited'])
  expect(await waitedFor({})).toEqual([undefined, 'busy machine'])
})

it.runIf(process.platform === 'linux')(
  'a stuck node that has had CPU time fails on a starved machine too',
  async () => {
    expect(await waitedFor({cpuMs: 1_100})).toEqual([undefined, 'fail'])
  },
)

it.runIf(process.platform === 'linux')('such a node is the failure if no write is acknowledged either', async () => {
  const given: Case = {catchesUp: 'never', acknowledged: 0, cpuPercent: 40, indexes: [7, 7], cpuMs: 1_100}
  expect(await recovered(given)).toEqual({acceptsWrites: false, verdicts: [[RECOVERS, false]]})
})
