import {beforeEach, describe, expect, it, vi} from 'vitest'
import type {AppendResult, LogClient} from '../../src/base/contracts/log-client.ts'
import {BasicWorkload} from '../../src/workloads/basic.ts'
import {LogClientSource} from '../../src/workloads/clients/checked-client.ts'
import {LogClientDriver} from '../../src/workloads/clients/log-client-driver.ts'
import {ElectionPace, hasLeaderlessGroup} from '../../src/workloads/election-pace.ts'
import {Recorder} from '../../src/workloads/recorder.ts'
import {Throttle} from '../../src/workloads/throttle.ts'
import {useFakeTimers} from './fake-timers.ts'

/** Runs one producer on each of two partitions, at 100 writes a second. */
async function started(append: LogClient['append'], electionPace?: ElectionPace) {
  const now = (): number => performance.now()
  const history = new Recorder(now)
  const client: LogClient = {
    create: async () => undefined,
    append,
    read: async () => ({records: [], end: 0}),
    close() {},
  }
  const clients = new LogClientDriver(
    new LogClientSource(
      () => client,
      () => [{id: 1, host: '127.0.0.1', port: 0}],
    ),
    1_000,
  )
  const stop = new AbortController()
  const load = new BasicWorkload(
    {history, clients, now, signal: stop.signal, isTopicMissing: async () => false},
    {
      topic: 't',
      partitions: 2,
      replicas: 1,
      rate: 200,
      producers: [{acks: -1, idempotent: false}],
      secondClient: false,
      readsOnlyAtEnd: true,
      tag: 'x',
      throttle: Object.assign(new Throttle(), {electionPace}),
      progressed() {},
    },
  )
  await load.setup()
  const running = load.run(stop.signal)
  /** How many writes each partition acknowledges in this time. */
  const writesIn = async (ms: number): Promise<number[]> => {
    const before = [...load.acknowledged]
    await vi.advanceTimersByTimeAsync(ms)
    return load.acknowledged.map((count, partition) => count - before[partition])
  }
  const end = async (): Promise<void> => {
    stop.abort()
    await Promise.all([running, vi.advanceTimersByTimeAsync(3_000)])
  }
  return {load, history, writesIn, end}
}

describe('the basic workload during an election', () => {
  beforeEach(() => useFakeTimers(0))

  it('goes on beside a write that went to the previous leader, and still records its outcome', async () => {
    let respond = (_: AppendResult): void => undefined
    let offset = 0
    const append = vi.fn<LogClient['append']>(async () => ({offset: ++offset}))
    append.mockImplementationOnce(
      () =>
        new Promise(resolve => {
          respond = resolve
        }),
    )
    const {load, history, writesIn, end} = await started(append)
    expect((await writesIn(600))[0]).toBe(0)
    load.leaderElected('t/0')
    expect((await writesIn(200))[0]).toBeGreaterThan(0)
    respond({offset: 0})
    await end()
    const sends = history.operations.filter(({partition}) => partition === 0)
    expect(sends[0]).toMatchObject({result: 'ok', offset: 0})
    expect(sends[1].process).not.toBe(sends[0].process)
    expect(load.acknowledged[0]).toBe(sends.length)
  })

  it.each(['a partition', 'the metadata'])('slows down while %s has no leader, and no longer', async group => {
    let [isDown, offset] = [false, 0]
    const append: LogClient['append'] = async ({partition}) =>
      isDown && group === 'a partition' && partition === 0 ? {rejected: 'no leader'} : {offset: offset++}
    const {load, writesIn, end} = await started(
      append,
      new ElectionPace(() => isDown && group === 'the metadata', 10_000),
    )
    expect((await writesIn(1_000))[1]).toBe(100)
    isDown = true
    expect((await writesIn(400))[1]).toBe(40)
    await writesIn(600)
    expect((await writesIn(1_000))[1]).toBe(5)
    isDown = false
    load.leaderElected(group === 'a partition' ? 't/0' : 'meta/0')
    expect((await writesIn(400))[1]).toBeGreaterThanOrEqual(40)
    await end()
  })
})

describe('the pace during an election', () => {
  beforeEach(() => useFakeTimers(0))

  async function slowPace() {
    let isLeaderless = false
    const pace = new ElectionPace(() => isLeaderless, 10_000)
    expect(pace.isSlow).toBe(false)
    isLeaderless = true
    await vi.advanceTimersByTimeAsync(600)
    expect(pace.isSlow).toBe(true)
    return pace
  }

  it('is not slow for a group that never gets a leader', async () => {
    const pace = await slowPace()
    await vi.advanceTimersByTimeAsync(10_000)
    expect(pace.isSlow).toBe(false)
  })

  it('is not slow for another group while the lab waits for writes', async () => {
    const pace = await slowPace()
    void pace.awaitingWrites(new Promise(() => undefined))
    expect(pace.isSlow).toBe(false)
  })

  it('gives all slowed clients their turn at once', async () => {
    const throttle = Object.assign(new Throttle(), {electionPace: await slowPace()})
    const call = () => throttle.beforeCall(new AbortController().signal).then(() => performance.now())
    const first = call()
    await vi.advanceTimersByTimeAsync(150)
    const second = call()
    await vi.advanceTimersByTimeAsync(500)
    expect([await first, await second]).toEqual([800, 800])
  })

  it.each([
    ['up', false],
    ['killed', true],
  ])('with a leader that is %s, finds a group without one: %s', (state, isLeaderless) => {
    const node = (state: string, role: string) => ({state, live: {groups: [{group: 'queue/0', role}]}})
    const nodes = [node(state, 'leader'), node('up', 'follower')]
    expect(hasLeaderlessGroup({health: 'DEGRADED', nodes} as never)).toBe(isLeaderless)
  })
})
