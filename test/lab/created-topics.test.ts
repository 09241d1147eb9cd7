import {existsSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {CreatedTopics} from '../../src/lab/created-topics.ts'
import type {KafkaClients} from '../../src/workloads/clients/kafkajs.ts'
import {tempDir} from '../helpers/temp-dir.ts'

const SEEDS = ['7f3a91', '1x2y3z']

let dir: string
let topics: Set<string>
let deaf: number
beforeEach(() => {
  dir = tempDir()
  topics = new Set(['orders'])
  deaf = 0
})

/** A cluster that has `topics`, and does not answer the first `deaf` clients. */
const clients = {
  admin: async () => {
    if (deaf-- > 0) throw new Error('no leader yet')
    return {
      listTopics: async () => [...topics],
      deleteTopics: async (o: {topics: string[]}) => {
        for (const name of o.topics) topics.delete(name)
      },
    }
  },
  drop: async () => undefined,
} as unknown as KafkaClients

const written = (): string => readFileSync(join(dir, 'verify-topics'), 'utf8')
const create = (made: CreatedTopics, name: string): void => {
  made.creates(name)
  topics.add(name)
}

describe("topics that a verification makes on somebody's own cluster", () => {
  it('are gone when it is over, with those that were there before untouched', async () => {
    const made = await CreatedTopics.begin(dir, clients, SEEDS)
    for (const name of ['verify-7f3a91-1', 'orders', 'stir-1x2y3z']) create(made, name)
    topics.delete('stir-1x2y3z')
    expect(written()).toBe('verify-7f3a91-1\nstir-1x2y3z\n')
    deaf = 2
    await made.remove()
    expect([...topics]).toEqual(['orders'])
    expect(existsSync(join(dir, 'verify-topics'))).toBe(false)
  })

  it('are taken away by the next one when it was killed', async () => {
    create(await CreatedTopics.begin(dir, clients, SEEDS), 'verify-7f3a91-1')
    const next = await CreatedTopics.begin(dir, clients, SEEDS)
    expect([...topics]).toEqual(['orders'])
    // The name is free again: who creates it now has made it.
    create(next, 'verify-7f3a91-1')
    await next.remove()
    expect([...topics]).toEqual(['orders'])
  })

  it('stay when it was killed, and somebody else may have chosen their name', async () => {
    const killed = await CreatedTopics.begin(dir, clients, SEEDS)
    for (const name of ['invoices', 'invoices-7f3a91b', 'invoices-7f3a91']) create(killed, name)
    await CreatedTopics.begin(dir, clients, SEEDS)
    expect([...topics]).toEqual(['orders', 'invoices', 'invoices-7f3a91b'])
  })
})
