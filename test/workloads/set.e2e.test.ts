import {describe, expect, it, onTestFinished, vi} from 'vitest'
import {readHistory} from '../../src/checks/history.ts'
import {Appender} from '../../src/workloads/appender.ts'
import {LogClientSource} from '../../src/workloads/clients/checked-client.ts'
import {LogClientDriver} from '../../src/workloads/clients/log-client-driver.ts'
import {drain} from '../../src/workloads/drain.ts'
import type {KvClient} from '../../src/workloads/kv/client.ts'
import {Recorder} from '../../src/workloads/recorder.ts'
import {setsInQueue} from '../../src/workloads/set/in-queue.ts'
import {setsInStore} from '../../src/workloads/set/in-store.ts'
import {StoreReader} from '../../src/workloads/set/store-reader.ts'
import {ValueSets} from '../../src/workloads/set/value-set.ts'
import {fakeTime} from '../helpers/fake-time.ts'

const LOG = {topic: 't', partition: 0}

/** A store and a queue over one list, after a, b and c were written. The value `late` is stored without a response. */
async function written(kind: string) {
  const items: Array<{key?: string; value: string}> = []
  const write = async (item: (typeof items)[number]) => {
    items.push(item)
    if (item.value === 'late') throw new Error('no response')
  }
  const broker = {
    create: async () => ({redeliveryMs: 0, staleReads: false}),
    put: write,
    get: vi.fn(async ({key}) => items.find(item => item.key === key)?.value ?? null),
    publish: write,
    receive: vi.fn(async () => items.splice(0, 2).map(({value}) => ({value, receipt: value}))),
    acknowledge: async () => ({confirmed: true}),
    reject: async () => {},
    status: vi.fn(async () => ({backlog: items.length})),
    close() {},
  }
  const sets = new ValueSets()
  const getMany = ({keys}: {keys: string[]}) => Promise.all(keys.map(key => broker.get({key})))
  const client = kind === 'store with getMany' ? {...broker, getMany} : broker
  const open = () => (kind === 'queue' ? setsInQueue : setsInStore)(client, sets)
  const source = new LogClientSource(open, () => [{id: 1, host: '', port: 0}])
  const clients = new LogClientDriver(source, 1_000)
  const now = () => performance.now()
  const history = new Recorder(now)
  const appender = new Appender(clients, history, {name: 'writer', kind: 'plain', acks: -1, ...LOG})
  await appender.connect()
  for (const value of ['a', 'b', 'c']) await appender.append(value)
  const readBack = async () => {
    const context = {history, clients, now, signal: new AbortController().signal, isTopicMissing: async () => false}
    await drain(context, {...LOG, from: 0}, {withinMs: 20_000})
    const {lost, unread, anomalies} = readHistory([...history.operations])
    return {lost, unread, kinds: anomalies.map(anomaly => anomaly.kind)}
  }
  return {items, broker, sets, source, history, appender, readBack}
}

const INTACT = {lost: 0, unread: 0, kinds: []}

describe.each(['store', 'store with getMany', 'queue'])('the set workload in a %s', kind => {
  it('accepts any order, and a value twice', async () => {
    const {items, readBack} = await written(kind)
    items.reverse().push(items[0])
    expect(await readBack()).toEqual(INTACT)
  })

  it.each([
    [0, 1],
    [2, 1],
    [0, 3],
  ])('finds that the values from %i on, %i of them, are lost', async (from, lost) => {
    const {items, readBack} = await written(kind)
    items.splice(from, lost)
    expect(await readBack()).toMatchObject({lost, unread: 0})
  })

  it('finds a changed value', async () => {
    const {items, readBack} = await written(kind)
    items[2].value = 'x'
    expect(await readBack()).toMatchObject({lost: 1, kinds: expect.arrayContaining(['phantom-read'])})
  })

  it('accepts an indeterminate write that takes effect after a read', async () => {
    const {items, appender, readBack} = await written(kind)
    await appender.append('late')
    const delayed = items.splice(-1)
    await appender.append('d')
    await readBack()
    items.push(...delayed)
    expect(await readBack()).toEqual(INTACT)
  })

  it('asks the broker again after a restore', async () => {
    const {items, sets, history, readBack} = await written(kind)
    const sends = [...history.operations]
    await readBack()
    items.length = 0
    sets.restore(sends)
    expect(await readBack()).toMatchObject({lost: 3})
  })

  it('waits for a value that may still become visible', async () => {
    const {items, sets, source, readBack} = await written(kind)
    sets.of(LOG).visibleWithinMs = 60_000
    const hidden = items.splice(1, 1)
    expect(await source.open().read(LOG, 1)).toHaveProperty('error')
    items.push(...hidden)
    expect(await readBack()).toEqual(INTACT)
  })

  it('names only methods that the client has', async () => {
    const {broker, source} = await written(kind)
    for (const method of [broker.get, broker.receive]) method.mockRejectedValue(new Error('reset'))
    expect(await source.open().read(LOG, 0)).toEqual({error: expect.stringMatching(/^(get|getMany|receive)\(\)/)})
  })

  it('records a result of the wrong type', async () => {
    const {broker, source} = await written(kind)
    for (const method of [broker.get, broker.receive]) method.mockResolvedValue(7 as never)
    await source.open().read(LOG, 0)
    expect(source.violation).toContain('7')
  })
})

it('does not call a message lost while its queue has a backlog', async () => {
  const {items, broker, source} = await written('queue')
  items.pop()
  broker.status.mockResolvedValue({backlog: 1})
  expect(await source.open().read(LOG, 2)).toHaveProperty('error')
})

it('reads a slow store through several clients, one call at a time on each', async () => {
  const [stored, sets, options] = [new Map<string, string>(), new ValueSets(), {signal: AbortSignal.any([])}]
  let nowMs = 0
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  onTestFinished(() => clock.mockRestore())
  const clients: Array<{calls: number; most: number; isOpen: boolean}> = []
  const open = async (): Promise<KvClient> => {
    const client = {calls: 0, most: 0, isOpen: true}
    clients.push(client)
    return {
      put: async ({key, value}) => void stored.set(key, value),
      async get({key}) {
        client.most = Math.max(client.most, ++client.calls)
        await Promise.resolve(nowMs++)
        client.calls--
        return stored.get(key) ?? null
      },
      close: () => void Object.assign(client, {isOpen: false}),
    }
  }
  const log = setsInStore(await open(), sets, open)
  const records = Array.from({length: 50}, (_, offset) => ({offset, value: `v${offset}`}))
  for (const {value} of records) await log.append(LOG, value, {signal: AbortSignal.any([])})
  stored.delete([...stored.keys()][45])
  expect(await log.read(LOG, 0, options)).toEqual({records: records.toSpliced(45, 1), next: 50, end: 50})
  await log.close()
  expect(clients).toEqual(Array(4).fill({calls: 0, most: 1, isOpen: false}))
})

it.each([
  ['in parallel', 16, (_: number) => 100],
  ['one at a time', 4, (calls: number) => 100 * calls],
])('reads a store that serves calls %s through %i clients', async (_, wanted, batchMs) => {
  let [nowMs, calls, opened] = [0, 0, 0]
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  onTestFinished(() => clock.mockRestore())
  const open = async (): Promise<KvClient> => {
    opened++
    const get = async ({key}: {key: string}): Promise<string> => {
      await Promise.resolve(calls++)
      if (calls > 0) nowMs += batchMs(calls)
      calls = 0
      return key
    }
    return {get, put: async () => {}, close() {}}
  }
  const reader = new StoreReader(await open(), open)
  for (let batch = 0; batch < 20; batch++) {
    const keys = Array.from({length: reader.batchSize}, (_, at) => `k${at}`)
    expect(await reader.read('b', keys, AbortSignal.any([]))).toEqual(keys)
  }
  expect(opened).toBe(wanted)
})

it('gives all pages of a read one grace period, and the next read another', async () => {
  const set = (await written('store')).sets.of(LOG)
  set.visibleWithinMs = 3_000
  let nowMs = 0
  fakeTime(() => nowMs)
  /** Each look-up takes so long that it fills a page. */
  const page = (from: number, value: string | null) =>
    set.read(from, async () => {
      nowMs += 5_000
      return [value]
    })
  await expect(page(0, null)).rejects.toThrow()
  expect([await page(0, null), await page(1, 'b'), await page(2, null)]).toMatchObject([
    {next: 1},
    {next: 2},
    {next: 3},
  ])
  await page(0, null)
  await expect(page(1, null)).rejects.toThrow()
})
