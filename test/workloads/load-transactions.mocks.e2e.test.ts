// It runs every timer, so it needs a worker of its own: kafkajs keeps retrying for a while after other files' tests.
import {expect, it, vi} from 'vitest'
import {LEFT_OPEN_MS} from '../../src/checks/transactions.ts'
import {WaitLimits} from '../../src/lab/wait-limits.ts'
import {Processor, type ProcessorContext} from '../../src/workloads/transactions/processor.ts'
import {type TransactionsContext, TransactionWorkload} from '../../src/workloads/transactions/transactions.ts'
import {fakeTime} from '../helpers/fake-time.ts'
import {useFakeTimers} from './fake-timers.ts'

it('the final reads wait for the timeout of a transaction that was left open while the machine was busy', async () => {
  useFakeTimers(40_000)
  fakeTime(Date.now, 0.25)
  let abortedAtMs = Number.POSITIVE_INFINITY
  const readAtMs: number[] = []
  const clients = {
    transactional: async (_id: string, timeoutMs: number) => {
      abortedAtMs = Date.now() + timeoutMs
      return {transaction: async () => ({send: vi.fn()})}
    },
    reader: async () => ({
      logStart: async () => 0,
      fetch: async () => {
        readAtMs.push(Date.now())
        return {records: [], highWatermark: 0, next: 0, lastStable: 0}
      },
    }),
    drop: vi.fn(),
  }
  const load = new TransactionWorkload({
    clients,
    waits: new WaitLimits(1_000),
    history: {operations: [], invoke: vi.fn(), ended: vi.fn(), read: vi.fn()},
    now: Date.now,
    signal: new AbortController().signal,
    output: {topic: 'moved', partitions: 1},
  } as unknown as TransactionsContext)
  expect(await load.leaveOpen()).toBe(true)
  expect(abortedAtMs).toBe(40_000 + 4 * LEFT_OPEN_MS)
  fakeTime(Date.now)
  await Promise.all([load.finalRead(1_000), vi.runAllTimersAsync()])
  expect(readAtMs).toEqual([abortedAtMs])
})

it.each([
  ['transaction', []],
  ['send', ['fail']],
  ['sendOffsets', ['fail']],
  ['commit', ['info']],
])('a processor goes on with a new producer if %s gets no response', async (hanging, results) => {
  useFakeTimers(0)
  fakeTime(Date.now)
  let producers = 0
  async function transactional() {
    const isFirst = ++producers === 1
    const call = (name: string, result?: unknown) => async () =>
      isFirst && name === hanging ? new Promise(() => {}) : result
    const calls = {send: call('send', [{baseOffset: 0}]), sendOffsets: call('sendOffsets'), commit: call('commit')}
    return {transaction: call('transaction', {...calls, abort: call('abort')})}
  }
  const history = {invoke: () => ({}), ended: vi.fn(), commitAsked() {}, acknowledged() {}, done() {}}
  const commits: boolean[] = []
  const processor = new Processor('id', {
    clients: {transactional, reader: async () => ({fetch: async () => ({records: [{}]})}), drop: vi.fn()},
    history,
    random: {below: () => 1},
    keepOpen: async () => ({mustCommit: true}),
    input: {topic: 'in', partition: 0, from: 0},
    output: {topic: 'out', partitions: 2},
    beforeCall() {},
    fetchOffset() {},
    over(_: Processor, committed: boolean) {
      commits.push(committed)
      if (committed) processor.stop()
    },
  } as unknown as ProcessorContext)
  void processor.run()
  await vi.advanceTimersByTimeAsync(60_000)
  expect(commits).toEqual([false, true])
  expect([...new Set(history.ended.mock.calls.map(([, result]) => result))]).toEqual(results)
})
