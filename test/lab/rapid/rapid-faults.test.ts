import {once} from 'node:events'
import {describe, expect, it} from 'vitest'
import {Pace} from '../../../src/lab/rapid/pace.ts'
import {RapidRequests} from '../../../src/lab/rapid/requests.ts'
import {type LeaderSource, LeaderWatch} from '../../../src/lab/schedule/leader-watch.ts'
import type {EveryNode} from '../../../src/workloads/every-node/pace.ts'
import {Throttle} from '../../../src/workloads/throttle.ts'

function watchOf(source: LeaderSource | undefined) {
  const cluster = {group: 'g/0', changes: [] as object[], nodes: [] as object[], nowMs: 1}
  const watched = {...cluster, snapshot: () => ({nodes: cluster.nodes}), now: () => cluster.nowMs++}
  return {cluster, watch: new LeaderWatch(watched as never, source)}
}
const leads = (node: number, term: number, group = 'g/0') => ({node, term, group, role: 'leader', atMs: term})
const claims = (...leaders: number[]) =>
  [1, 2, 3].map(id => ({id, state: 'up', live: {isLeader: leaders.includes(id), groups: []}}))

describe('the leaders under rapid faults', () => {
  it('count once for each term of their own group, and a late report does not move the aim', () => {
    const {cluster, watch} = watchOf('terms')
    cluster.changes.push(leads(1, 1), leads(1, 1), leads(3, 9, 'other/0'), leads(1, 4), leads(2, 3))
    watch.update()
    expect(watch.leaderships.map(({term}) => term)).toEqual([1, 4, 3])
    expect(watch).toMatchObject({leader: 1, hasTwoInOneTerm: false})
    cluster.changes.push(leads(2, 4))
    watch.update()
    expect(watch.hasTwoInOneTerm).toBe(true)
  })

  it('begin with one that has reported no change since its election', () => {
    const {cluster, watch} = watchOf('terms')
    cluster.nodes = [{id: 3, live: {groups: [leads(3, 7)]}}]
    watch.update()
    expect(watch.leader).toBe(3)
    cluster.changes.push(leads(3, 7))
    watch.update()
    expect(watch.leaderships).toHaveLength(1)
  })

  it('do not change while a deposed leader goes on claiming', () => {
    const {cluster, watch} = watchOf('claims')
    for (const claimants of [[2], [2, 1], [2, 1], [1], [1, 3]]) {
      cluster.nodes = claims(...claimants)
      watch.update()
    }
    expect(watch.leaderships.map(({node}) => node)).toEqual([2, 1, 3])
  })

  it('do not change when a deposed leader acknowledges an earlier write', () => {
    const {watch} = watchOf('acknowledgements')
    watch.writing(1)(true)
    const late = watch.writing(1)
    watch.writing(2)(true)
    late(true)
    watch.writing(3)(false)
    expect(watch.leaderships.map(({node}) => node)).toEqual([1, 2])
  })

  it('are not inferred from acknowledgements before every other node has refused a write', () => {
    const {watch} = watchOf(undefined)
    watch.writing(1)(true)
    watch.writing(2)(false)
    expect(watch.onlyAcceptingNode([1, 2, 3])).toBeUndefined()
    watch.writing(3)(false)
    expect(watch.onlyAcceptingNode([1, 2, 3])).toBe(1)
  })

  it('may be any node that has not refused a write, or that claims to lead', () => {
    const {cluster, watch} = watchOf('claims')
    cluster.nodes = claims(1)
    for (const node of [1, 2]) watch.writing(node)(false)
    expect([1, 2, 3].filter(node => watch.mayLead(node))).toEqual([1, 3])
  })
})

describe('the pace of rapid faults', () => {
  it.each([
    ['keeps the first measurement after one odd election', [10], 1_000],
    ['corrects one that was too high', [100, 120, 110], 120],
    ['grows if the waits for an election are given up', Array(6).fill(4_000), 4_000],
    ['stays within the failover timeout', Array(9).fill(9_000), 5_000],
  ])('%s', (_, elections, electionMs) => {
    const pace = new Pace(1_000, 5_000)
    for (const ms of elections) pace.addElection(ms)
    expect(pace.electionMs).toBe(electionMs)
  })
})

describe('the requests under rapid faults', () => {
  function requestsOf(send: (target: EveryNode) => Promise<void>) {
    const throttle = new Throttle()
    const watch = {mayLead: (node: number) => node === 1}
    const {signal} = new AbortController()
    return {throttle, requests: new RapidRequests({send, throttle, watch, signal, electionMs: () => 1} as never)}
  }

  it("go only to an isolated node, and the lab's load resumes after the incident", async () => {
    const targets: EveryNode[] = []
    const {requests, throttle} = requestsOf(async target => void targets.push(target))
    const writes = () => [1, 2, 3].map(targets[0].writesAtOnce)
    const ownWrite = () => throttle.write(0, async () => 'sent', AbortSignal.abort())
    const stop = requests.start()
    requests.follow({hasBurst: true})
    expect(writes()).toEqual([4, 1, 1])
    requests.follow({oldLeader: 1})
    expect(writes()).toEqual([0, 1, 1])
    requests.follow({writesOnlyTo: [2]})
    expect(writes()).toEqual([0, 1, 0])
    expect(await ownWrite()).toBeUndefined()
    stop()
    expect(await ownWrite()).toBe('sent')
  })

  it('keep an error that comes after their round', async () => {
    const late = new AbortController()
    const {requests} = requestsOf(() => once(late.signal, 'abort').then(() => Promise.reject(new RangeError())))
    requests.start()()
    late.abort()
    await new Promise(setImmediate)
    expect(() => requests.throwIfFailed()).toThrow(RangeError)
  })
})
