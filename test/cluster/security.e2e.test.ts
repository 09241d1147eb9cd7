import {existsSync, readFileSync, statSync} from 'node:fs'
import {join} from 'node:path'
import {Admin} from '@platformatic/kafka'
import type {KafkaConfig} from 'kafkajs'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'
import {topicsSeenBy, UP, type Up} from './security.setup.ts'

describe('a cluster with TLS and SASL', {timeout: 120_000}, () => {
  const home = new Home()
  let up: Up

  beforeAll(async () => {
    up = JSON.parse((await home.ok(...UP, '--security', 'sasl', '-n', '1')).stdout)
    await home.ok('topic', 'create', 'orders')
  }, 120_000)
  afterAll(() => home.remove(), 60_000)

  const as = (mechanism: 'plain' | 'scram-sha-256' | 'scram-sha-512', username: string, password: string) => ({
    ssl: up.security.kafkajs.ssl,
    sasl: {mechanism, username, password} as KafkaConfig['sasl'],
  })

  it('takes the right password with every mechanism, and neither a wrong one nor none', async () => {
    const [, {username, password}] = up.security.users
    for (const mechanism of ['plain', 'scram-sha-256', 'scram-sha-512'] as const) {
      expect(await topicsSeenBy(up, as(mechanism, username, password))).toContain('orders')
      await expect(topicsSeenBy(up, as(mechanism, username, 'wrong'))).rejects.toThrow(/[Aa]uthentication/)
    }
    expect(await topicsSeenBy(up, up.security.kafkajs)).toContain('orders')
    await expect(topicsSeenBy(up, {ssl: up.security.kafkajs.ssl})).rejects.toThrow()
  })

  it('takes @platformatic/kafka', async () => {
    const ca = readFileSync(up.security.ca, 'utf8')
    const [user] = up.security.users
    const listed = async (password: string): Promise<string[]> => {
      const sasl = {mechanism: 'SCRAM-SHA-256' as const, username: user.username, password}
      const admin = new Admin({clientId: 'test', bootstrapBrokers: up.bootstrap, retries: 0, tls: {ca}, sasl})
      try {
        return await admin.listTopics()
      } finally {
        await admin.close()
      }
    }
    expect(await listed(user.password)).toContain('orders')
    await expect(listed('wrong')).rejects.toThrow()
  })

  it('takes no client that does not trust its certificate', async () => {
    const {sasl} = up.security.kafkajs
    await expect(topicsSeenBy(up, {sasl})).rejects.toThrow()
    await expect(topicsSeenBy(up, {ssl: true, sasl})).rejects.toThrow(/certificate/)
    expect(readFileSync(join(up.dir, 'node1.log'), 'utf8')).toMatch(/WARN .*TLS/)
  })

  it('keeps its keys for their owner alone, and its folder goes as a whole', async () => {
    for (const name of ['cluster.json', 'node1.conf', 'client.properties'])
      expect([name, statSync(join(up.dir, name)).mode & 0o077]).toEqual([name, 0])
    await home.ok('cluster', 'purge', '--yes')
    expect(existsSync(up.dir)).toBe(false)
  })
})
