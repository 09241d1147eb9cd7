import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {afterEach, expect, it, onTestFinished, vi} from 'vitest'
import {ChronikError, EXIT} from '../../src/base/errors.ts'
import {given} from '../../src/io/node/given-time.ts'
import {AdaptiveTimeouts} from '../../src/lab/crash-states/adaptive-timeouts.ts'
import {ClusterTimeline} from '../../src/lab/crash-states/cluster-timeline.ts'
import {Session} from '../../src/lab/crash-states/session.ts'
import {startTimeOf} from '../../src/supervisor/processes/process-id.ts'
import {TOPIC_MISSING} from '../../src/workload/clients/checked-client.ts'

const ATTEMPT_MS = 3_000

afterEach(() => void vi.restoreAllMocks())

/** A cluster that has always been quick, and now fails each request with this error. Its whole limit is 12 s. */
function failingWith(error: string, node: object = {state: 'up'}) {
  const append = vi.fn(async () => ({result: 'info', error}))
  vi.spyOn(given, 'now').mockImplementation(() => append.mock.calls.length * ATTEMPT_MS)
  const timeouts = new AdaptiveTimeouts(0)
  for (const wait of ['start', 'request'] as const) timeouts.succeeded(wait, 1)
  const lab = {
    failoverTimeoutMs: 6_000,
    has: () => true,
    snapshot: () => ({nodes: [{id: 1, ...node}]}),
    actUnrecorded: vi.fn(),
  }
  const clients = {open: () => ({append, read: async () => ({error})})}
  const cluster = {lab, timeouts, clients, restore: () => new ClusterTimeline(new Map())}
  const session = (isHurried: boolean) =>
    new Session(cluster as never, undefined, {
      about: {} as never,
      workloads: [],
      signal: new AbortController().signal,
      isHurried,
    })
  return {lab, session}
}

it.each([
  ['cannot open a file', 'up', true, 'unavailable', [3, 3]],
  ['cannot open a file', 'up', false, 'unavailable', [15, 3]],
  ['request timed out', 'up', false, 'unavailable', [15, 15]],
  ['no leader', 'refused', true, 'exit', [15, 3]],
  [TOPIC_MISSING, 'up', true, 'loss', [9, 6]],
])('"%s" on a node that is %s, hurried %s: %s after %j s', async (error, state, isHurried, harm, waits) => {
  const {session} = failingWith(error, {state})
  for (const seconds of waits) {
    const beganMs = given.now()
    await expect(session(isHurried).write(1)).rejects.toMatchObject({violation: {harm}})
    expect(given.now() - beganMs).toBe(seconds * 1_000)
  }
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
  vi.spyOn(given, 'after').mockImplementation((_, late) => {
    queueMicrotask(late)
    return () => {}
  })
  const violation = {harm: 'unavailable', nodes: [1], output: ['waiting']}
  await expect(session(true).start()).rejects.toMatchObject({violation})
})
