import {expect, it} from 'vitest'
import type {KvClient} from '../../src/workloads/kv/client.ts'
import {setsInStore} from '../../src/workloads/set/in-store.ts'
import {StoreCopies} from '../../src/workloads/set/store-copies.ts'
import {ValueSets} from '../../src/workloads/set/value-set.ts'

const LOG = {topic: 't', partition: 0}

/** Writes the values v0, v1, …, and reads a copy that lacks v1. */
async function readCopy(writes: number, methods: Partial<KvClient> = {}): ReturnType<StoreCopies['read']> {
  const stored: Array<[key: string, value: string]> = []
  const store: KvClient = {
    get: async () => ({rejected: 'not the leader'}),
    put: async ({key, value}) => void (value !== 'v1' && stored.push([key, value])),
    readReplica: async ({prefix}) => Object.fromEntries(stored.filter(([key]) => key.startsWith(prefix)).slice(0, 500)),
    close() {},
    ...methods,
  }
  const sets = new ValueSets()
  const writer = setsInStore(store, sets)
  for (let n = 0; n < writes; n++) await writer.append(LOG, `v${n}`, new AbortController())
  const brokers = [{id: 1, host: '', port: 0}]
  return new StoreCopies(
    () => store,
    () => brokers,
    sets,
  ).read(1, LOG)
}

it('reads more keys than one response may hold', async () => {
  const records = new Map(Array.from({length: 1_200}, (_, n) => [n, `v${n}`]))
  records.delete(1)
  expect(await readCopy(1_200)).toEqual({records})
})

it('reads nothing without readReplica', async () => {
  expect(await readCopy(3, {readReplica: undefined})).toBeUndefined()
})

it.each<[string, unknown]>([
  ['a rejection', {rejected: 'starting'}],
  ['a node without a replica', null],
  ['an invalid result', ['v0']],
  ['a full response', Object.fromEntries(Array.from({length: 500}, (_, n) => [`other${n}`, 'v']))],
])('does not take %s for missing values', async (_, page) => {
  expect(await readCopy(3, {readReplica: async () => page as null})).toEqual({error: expect.any(String)})
})
