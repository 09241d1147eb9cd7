import {expect, it} from 'vitest'
import {failedNodeReads} from '../../../src/run/engine-check/node-reads.ts'
import type {KvClient} from '../../../src/workloads/kv/client.ts'

const brokers = [1, 2, 3].map(id => ({id, host: '127.0.0.1', port: 0}))
const throws = () => Promise.reject(new Error('HTTP 500'))

/** n1 leads. Returns the nodes that the warning names. */
async function warned(ofFollower: KvClient['get'], withinMs: number, more: Partial<KvClient> = {}) {
  const open = ([{id}]: ReadonlyArray<{id: number}>): KvClient => ({
    get: id === 1 ? async () => null : ofFollower,
    put: async () => undefined,
    close() {},
    ...more,
  })
  return (await failedNodeReads(open, brokers, withinMs))?.match(/\bn\d/g)
}

it('names the followers whose refusal the client throws', async () => {
  expect(await warned(throws, 50)).toEqual(['n2', 'n3'])
})

it('accepts a rejection', async () => {
  expect(await warned(async () => ({rejected: 'not the leader'}), 50)).toBeUndefined()
})

it('accepts followers that need a moment', async () => {
  let calls = 0
  expect(await warned(async () => (++calls <= 2 ? throws() : null), 60_000)).toBeUndefined()
})

it('does not need get() on a follower if the client reads its replica', async () => {
  expect(await warned(throws, 50, {readReplica: async () => ({})})).toBeUndefined()
})
