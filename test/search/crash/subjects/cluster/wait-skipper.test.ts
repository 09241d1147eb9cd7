import {afterEach, beforeEach, expect, it, vi} from 'vitest'
import {monotonicMs} from '../../../../../src/disk/tracer/records.ts'
import {type WaitingSession, WaitSkipper} from '../../../../../src/search/crash/subjects/cluster/wait-skipper.ts'

const LIMIT_MS = 30_000

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** Its cluster is always idle, and so skips at once whatever it may. */
function skipperOf(session: Partial<WaitingSession> = {}) {
  const cluster = {skippedMs: 0, allowedMs: 0}
  const clock = {
    skippedMs: () => cluster.skippedMs,
    allow(ms: number) {
      cluster.allowedMs = Math.max(0, ms)
      cluster.skippedMs += cluster.allowedMs
    },
  }
  const usual = {limitMs: () => LIMIT_MS, lastResponseMs: () => -Infinity, maySkip: () => true}
  const skipper = new WaitSkipper(clock, {...usual, ...session})
  const wait = (ms: number) => skipper.during(vi.advanceTimersByTimeAsync(ms))
  return {cluster, skipper, wait}
}

it('skips an election timeout in less than a second, and nothing after the wait', async () => {
  const {cluster, skipper, wait} = skipperOf()
  await wait(900)
  const {skippedMs} = cluster
  expect(skippedMs).toBeGreaterThan(9_000)
  await vi.advanceTimersByTimeAsync(1_000)
  expect(cluster).toEqual({skippedMs, allowedMs: 0})
  expect(skipper.hasExceededLimit).toBe(false)
})

it.for<[string, Partial<WaitingSession>]>([
  ['the cluster responds', {lastResponseMs: monotonicMs}],
  ['the session forbids it', {maySkip: () => false}],
])('skips nothing while %s', async ([, session]) => {
  const {cluster, skipper, wait} = skipperOf(session)
  await wait(2 * LIMIT_MS)
  expect([cluster.skippedMs, skipper.hasExceededLimit]).toEqual([0, false])
})

it('skips nothing in short waits, or in work that keeps real time', async () => {
  const {cluster, skipper, wait} = skipperOf()
  for (let n = 0; n < 20; n++) await wait(90)
  await skipper.withoutSkipping(() => wait(5_000))
  expect(cluster.skippedMs).toBe(0)
  await wait(200)
  expect(cluster.skippedMs).toBeGreaterThan(0)
})

it("skips half of a limit, and notices a wait that exceeds it only on the cluster's clock", async () => {
  const {cluster, skipper, wait} = skipperOf()
  await wait(LIMIT_MS / 2 - 100)
  expect([cluster.skippedMs, skipper.hasExceededLimit]).toEqual([LIMIT_MS / 2, false])
  await wait(LIMIT_MS / 2 + 100)
  expect(skipper.hasExceededLimit).toBe(true)
})
