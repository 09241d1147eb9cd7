import {expect, it} from 'vitest'
import type {RetriesClient} from '../../src/workloads/retries/client.ts'
import {retries} from '../../src/workloads/retries/index.ts'
import {runWorkload} from './calls/run-workload.ts'

/** Every third request times out, before or after its message is stored. */
function broker(bug?: string): () => RetriesClient {
  const [logs, ids] = [{} as Record<string, string[]>, new Map()]
  let [sessions, requests] = [0, 0]
  return () => ({
    async create({topic}) {
      logs[topic] ??= []
    },
    openSession: async () => `s${sessions++}`,
    async publish({topic, value}) {
      const turn = ++requests % 6
      if (turn === 0 && bug === 'remembers an id without its message' && !ids.has(value)) ids.set(value, undefined)
      if (turn === 0) throw new Error('timeout')
      if (!ids.has(value)) ids.set(value, logs[topic].push(value) - 1)
      if (turn === 3 && bug === 'forgets ids in a failover') ids.clear()
      if (turn === 3) throw new Error('timeout')
      return {offset: bug === 'acknowledges another offset' ? 0 : ids.get(value)}
    },
    async read({topic, from}) {
      const all = bug === 'invents a message' ? [...logs[topic], 'other'] : logs[topic]
      return {records: all.map((value, offset) => ({offset, value})).slice(from, from + 7), end: all.length}
    },
    close() {},
  })
}

it('passes a broker that stores each id once', async () => {
  expect((await runWorkload(retries, broker())).verdict.result).toBe('pass')
})

it.each([
  ['remembers an id without its message', 'lost'],
  ['forgets ids in a failover', 'duplicate'],
  ['acknowledges another offset', 'moved'],
  ['invents a message', 'unexpected'],
])('fails a broker that %s', async (bug, kind) => {
  const {verdict, findings} = await runWorkload(retries, broker(bug))
  expect(verdict.result).toBe('fail')
  expect(findings().anomalies.map(anomaly => anomaly.kind)).toContain(kind)
})
