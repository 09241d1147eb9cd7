import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {expect, it, onTestFinished, vi} from 'vitest'
import {ChronikError, EXIT} from '../../../../../src/base/errors.ts'
import {addClusterClock} from '../../../../../src/base/io/node/shared-clock.ts'
import {timeoutClock} from '../../../../../src/base/io/node/timeout-clock.ts'
import {startTimeOf} from '../../../../../src/cluster/supervisor/processes/process-id.ts'
import {AdaptiveTimeouts} from '../../../../../src/search/crash/subjects/cluster/adaptive-timeouts.ts'
import {ClusterTimeline} from '../../../../../src/search/crash/subjects/cluster/cluster-timeline.ts'
import {writeToSlowDisk} from '../../../../../src/search/crash/subjects/cluster/scenario.ts'
import {Session} from '../../../../../src/search/crash/subjects/cluster/session.ts'
import {TOPIC_MISSING} from '../../../../../src/workloads/clients/checked-client.ts'
import {fakeTime} from '../../../../helpers/fake-time.ts'

const ATTEMPT_MS = 3_000

/** A cluster that has always been quick, and now fails each request with this error. Its whole limit is 12 s. */
function failingWith(error: string, node: object = {state: 'up'}) {
  const append = vi.fn(async () => ({result: 'info', error}))
  fakeTime(() => append.mock.calls.length * ATTEMPT_MS)
  const timeouts = new AdaptiveTimeouts(0)
  for (const wait of ['start', 'request'] as const) timeouts.succeeded(wait, 1)
  const lab = {
    failoverTimeoutMs: 6_000,
    has: () => true,
    snapshot: () => ({nodes: [{id: 1, ...node}]}),
    actUnrecorded: vi.fn(),
  }
  const clients = {open: () => ({append, read: async () => ({error})})}
  const cluster = {lab, clock: addClusterClock(0), timeouts, clients, restore: () => new ClusterTimeline(new Map())}
  const session = (usesShortTimeout: boolean) =>
    new Session(cluster as never, undefined, {
      about: {} as never,
      learned: {} as never,
      workloads: [],
      signal: new AbortController().signal,
      usesShortTimeout,
    })
  return {lab, session}
}

it.each([
  ['cannot open a file', 'up', true, 'unavailable', [3, 3]],
  ['cannot open a file', 'up', false, 'unavailable', [15, 3]],
  ['request timed out', 'up', false, 'unavailable', [15, 15]],
  ['no leader', 'refused', true, 'exit', [15, 3]],
  [TOPIC_MISSING, 'up', true, 'loss', [9, 6]],
])('"%s" on a node that is %s, hurried %s: %s after %j s', async (error, state, usesShortTimeout, harm, waits) => {
  const {session} = failingWith(error, {state})
  for (const seconds of waits) {
    const beganMs = performance.now()
    await expect(session(usesShortTimeout).write(1)).rejects.toMatchObject({violation: {harm}})
    expect(performance.now() - beganMs).toBe(seconds * 1_000)
  }
})

/** Three nodes that note each write: its size, the node that got it, and those whose disks were slow. */
function recording(responds: (write: {through?: number; bytes: number}) => string, options = {}) {
  const slow = new Set<number>()
  const writes: Array<{through?: number; bytes: number; slow: number[]}> = []
  const nodes = [1, 2, 3].map(id => ({
    id,
    control: {setRule: (_: number, rule?: object) => (rule ? slow.add(id) : slow.delete(id))},
  }))
  const open = (through?: number) => ({
    close: vi.fn(),
    async append(_: object, value: string) {
      writes.push({through, bytes: value.length, slow: [...slow].sort()})
      return {result: responds(writes.at(-1)!), offset: writes.length, error: 'refused'}
    },
  })
  const cluster = {
    nodes,
    lab: {brokers: nodes, has: () => false},
    timeouts: new AdaptiveTimeouts(0),
    clock: addClusterClock(0),
    clients: {open},
    collect: () => 0,
    restore: () => new ClusterTimeline(new Map()),
  }
  const signal = new AbortController().signal
  return {writes, session: new Session(cluster as never, undefined, {signal, ...options} as never)}
}

it('writes through the node with the only fast disk, and through any node once that one refuses', async () => {
  const {session, writes} = recording(({through}) => (through === 2 ? 'fail' : 'ok'))
  await writeToSlowDisk(session)
  const targets = (slow: string) => writes.filter(write => `${write.slow}` === slow).map(({through}) => through)
  expect(targets('2,3')).toEqual(Array(6).fill(1))
  expect(targets('1,3')).toEqual([2, ...Array(6).fill(undefined)])
  expect(targets('1,2')).toEqual(Array(6).fill(3))
})

it('notices a stall after a large value, and can do without such values', async () => {
  let isStalled = false
  const stalling = ({bytes}: {bytes: number}) => {
    isStalled ||= bytes > 1_000
    return isStalled ? 'info' : 'ok'
  }
  const small = recording(stalling, {hasSmallValues: true}).session
  expect(await small.append({isLarge: true})).toMatchObject({result: 'ok'})
  const {session} = recording(stalling)
  await session.append({isLarge: true})
  await session.append()
  expect(session.isStalledByLargeValue).toBe(true)
  isStalled = false
  await session.append()
  expect(session.isStalledByLargeValue).toBe(false)
})

it('kills a node whose start hangs, and does not call that an exit', async () => {
  const child = spawn('cat')
  onTestFinished(() => void child.kill())
  const node = {state: 'starting', pid: child.pid, startTime: startTimeOf(child.pid!)}
  const {lab, session} = failingWith('', node)
  lab.actUnrecorded.mockImplementation(async () => {
    await once(child, 'exit')
    Object.assign(node, {state: 'CRASHED', failure: {output: {lines: ['waiting']}}})
    throw new ChronikError('CHRONIK_NODE_FAILED', EXIT.environment, 'n1 has died')
  })
  vi.spyOn(timeoutClock, 'after').mockImplementation((_, late) => {
    queueMicrotask(late)
    return () => {}
  })
  const violation = {harm: 'unavailable', nodes: [1], output: ['waiting']}
  await expect(session(true).start()).rejects.toMatchObject({violation})
})
