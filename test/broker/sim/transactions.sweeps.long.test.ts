import {describe, expect, it} from 'vitest'
import {TRANSACTIONS_TOPIC} from '../../../src/base/ids.ts'
import {defaultBrokerParts} from '../../../src/broker/server/parts.ts'
import {runSchedule} from '../../../src/broker/sim/run.ts'
import type {Schedule, Scheduled} from '../../../src/broker/sim/schedule.ts'
import {tornTransactions} from '../../../src/checks/transactions.ts'
import {readBatchHeader} from '../../../src/protocol/kafka/record-batch.ts'
import {sampled} from '../../helpers/sized.ts'

const FAULTS_MS = 5_000

/** Three clients write in transactions while the leaders of the topic and the coordinators die. */
function schedule(seed: number): Schedule {
  const list: Scheduled[] = []
  for (let atMs = 500, n = 0; atMs < FAULTS_MS; atMs += 130, n++)
    list.push({atMs, do: 'transact', client: `t${n % 3}`, topic: 'orders', partitions: [0, 1], commit: n % 4 !== 3})
  const groups = [
    `${TRANSACTIONS_TOPIC}/0`,
    'orders/0',
    `${TRANSACTIONS_TOPIC}/1`,
    'orders/1',
    `${TRANSACTIONS_TOPIC}/2`,
  ]
  for (let atMs = 1_503, n = seed; atMs < FAULTS_MS; atMs += 611, n++)
    list.push({atMs, do: 'kill', who: {leaderOf: groups[n % groups.length]}, downMs: 200})
  const reader = {client: 'reader', topic: 'orders', partitions: [0, 1], forMs: 2_000}
  list.push({atMs: FAULTS_MS + 4_000, do: 'read-committed', ...reader})
  return {
    format: 'chronik-schedule-1',
    seed,
    scenario: 'transactions',
    nodes: 3,
    forMs: FAULTS_MS + 7_000,
    segmentBytes: 32_768,
    snapshotEntries: 10,
    topics: [{topic: 'orders', partitions: 2, replicationFactor: 3}],
    list: list.sort((a, b) => a.atMs - b.atMs),
  }
}

describe('transactions', () => {
  for (const seed of sampled([1, 2]))
    it(`sim: seed ${seed}: committed ones are read as a whole, aborted ones not at all, though coordinators and leaders die`, {
      timeout: 300_000,
    }, async () => {
      const {transactions, violations} = await runSchedule({schedule: schedule(seed)})
      expect(violations).toEqual([])
      const ended = (outcome: string) => transactions.written.filter(t => t.outcome === outcome).length
      expect(ended('committed')).toBeGreaterThan(5)
      expect(ended('aborted')).toBeGreaterThan(3)
      expect(tornTransactions(transactions)).toEqual([])
    })

  it('sim: a broker that does not show readers where an aborted transaction ends is seen', async () => {
    const served = (batches: readonly Uint8Array[]) => batches.filter(batch => !readBatchHeader(batch).control)
    const parts = {...defaultBrokerParts, partition: {...defaultBrokerParts.partition, served}}
    const {transactions} = await runSchedule({schedule: schedule(1), parts})
    expect(tornTransactions(transactions)[0].facts).toMatchObject({
      outcome: 'committed',
      reads: [0, 0],
      partitions: [0, 1],
    })
  }, 300_000)
})
