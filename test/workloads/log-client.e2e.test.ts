import {describe, expect, it, vi} from 'vitest'
import type {LogClient, LogClientFactory} from '../../src/base/contracts/log-client.ts'
import {recordCounts} from '../../src/checks/record-counts.ts'
import {BasicWorkload} from '../../src/workloads/basic.ts'
import {LogClientSource} from '../../src/workloads/clients/checked-client.ts'
import {LogClientDriver} from '../../src/workloads/clients/log-client-driver.ts'
import {Recorder} from '../../src/workloads/recorder.ts'
import {Throttle} from '../../src/workloads/throttle.ts'
import {Workloads} from '../../src/workloads/workload.ts'

const LOG = {topic: 't', partition: 0}
const BROKERS = [1, 2].map(id => ({id, host: '127.0.0.1', port: 0}))
const hang = (): Promise<never> => new Promise(() => undefined)

function sourceOf(factory: LogClientFactory): LogClientSource {
  return new LogClientSource(factory, () => BROKERS, {create: 30, append: 30, read: 30, close: 30})
}

/** One partition in memory. A read returns at most three records. */
function clientOf(log: Array<string | undefined> = []): LogClient {
  return {
    create: async () => undefined,
    append: async (_log, value) => ({offset: log.push(value) - 1}),
    read: async (_log, from) => ({
      records: log.flatMap((value, offset) => (offset >= from && value ? [{offset, value}] : [])).slice(0, 3),
      end: log.length,
    }),
    close: () => undefined,
  }
}

describe("a user's log client", () => {
  it.each([
    undefined,
    7,
    {},
    {offset: -1},
    {offset: Number.NaN},
    {offset: 1n},
    {offset: 0, rejected: 'no'},
  ])('breaks its contract if append returns %o', async result => {
    const source = sourceOf(() => ({...clientOf(), append: async () => result as never}))
    expect(await source.open().append(LOG, 'a')).toMatchObject({result: 'info'})
    expect(source.violation).toMatch(/append\(\).*\{offset/)
  })

  it.each([
    null,
    {records: []},
    {records: [null], end: 9},
    {records: [{offset: 5, value: Buffer.from('a')}], end: 9},
    {records: [{offset: 4, value: 'a'}], end: 9},
    {records: [{offset: 9, value: 'a'}], end: 9},
  ])('breaks its contract if a read from offset 5 returns %j', async result => {
    const source = sourceOf(() => ({...clientOf(), read: async () => result as never}))
    expect(await source.open().read(LOG, 5)).toEqual({error: expect.stringMatching(/read\(\)/)})
    expect(source.violation).toBeDefined()
  })

  it('is not retried if it lacks a method', async () => {
    const client = sourceOf(() => ({create: hang}) as never).open()
    expect(await client.create('t', {partitions: 1, replicas: 1}, 600_000)).toContain('append()')
  })

  it('is aborted, closed and replaced, with the next broker first, after it hangs or throws', async () => {
    const append = vi.fn<LogClient['append']>(clientOf().append)
    append.mockImplementationOnce(hang).mockRejectedValueOnce(new Error('reset'))
    const close = vi.fn(hang)
    const factory = vi.fn<LogClientFactory>(() => ({...clientOf(), append, close})).mockImplementationOnce(hang)
    const source = sourceOf(factory)
    const client = source.open()
    for (const error of [/client\(\).* 30 ms/, /append\(\).* 30 ms/, /append\(\).*reset/])
      expect(await client.append(LOG, 'a')).toEqual({result: 'info', error: expect.stringMatching(error)})
    expect(await client.append(LOG, 'b')).toEqual({result: 'ok', offset: 0})
    await client.close()
    expect(append.mock.calls.map(call => call[2].signal.aborted)).toEqual([true, true, false])
    expect(factory.mock.calls.map(([brokers]) => brokers[0].id)).toEqual([1, 2, 1, 2])
    expect([close.mock.calls.length, source.violation]).toEqual([3, undefined])
  })
})

describe('the basic workload over a log client', () => {
  /** Writes some records behind an old one, applies `fault`, and makes the final read. */
  async function countsAfter(fault: (log: Array<string | undefined>, client: LogClient) => unknown) {
    const log = ['old']
    const client = clientOf(log)
    let ms = 0
    const now = (): number => ++ms
    const history = new Recorder(now)
    const clients = new LogClientDriver(
      sourceOf(() => client),
      1_000,
    )
    const world = {history, clients, now, signal: new AbortController().signal, isTopicMissing: async () => true}
    const producers = [{acks: -1, idempotent: false}] as const
    const spec = {topic: 't', partitions: 1, replicas: 1, rate: 1_000, producers, secondClient: false, tag: 'x'}
    const workloads = new Workloads()
    const workload = new BasicWorkload(world, {
      ...spec,
      throttle: new Throttle(),
      progressed: () => log.length > 10 && workloads.close(),
    })
    await workloads.start(workload)
    await expect.poll(() => log.length, {timeout: 20_000}).toBe(11)
    await workloads.stop(workload)
    fault(log, client)
    await workloads.finalRead(30)
    const {acknowledged, duplicated, lost, unread} = recordCounts(history.operations)
    expect(acknowledged).toBe(10)
    return Object.fromEntries(Object.entries({lost, unread, duplicated}).filter(([, n]) => n > 0))
  }

  it.each<[string, Parameters<typeof countsAfter>[0], object]>([
    ['no fault', () => undefined, {}],
    ['offsets without records at the end', log => log.push(undefined), {}],
    ['an end that lags at first', (_, c) => vi.spyOn(c, 'read').mockResolvedValueOnce({records: [], end: 1}), {}],
    ['a lost tail', log => log.splice(-2), {lost: 2}],
    ['a hole', log => log.fill(undefined, 4, 5), {lost: 1}],
    ['a duplicate', log => log.push(log[3]), {duplicated: 1}],
    ['an end without records', log => log.fill(undefined), {lost: 10}],
    ['a missing topic', (_, c) => vi.spyOn(c, 'read').mockResolvedValue({missing: true}), {lost: 10}],
    ['a read that hangs', (_, c) => vi.spyOn(c, 'read').mockImplementation(hang), {unread: 10}],
  ])('accounts for every record with %s', async (_, fault, counts) => {
    expect(await countsAfter(fault)).toEqual(counts)
  })
})
