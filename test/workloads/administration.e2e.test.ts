import {expect, it} from 'vitest'
import type {Call} from '../../src/checks/evidence.ts'
import type {AdministrationClient, TopicDescription} from '../../src/workloads/administration/client.ts'
import {administration} from '../../src/workloads/administration/index.ts'
import {type Change, expectedAfter, problemOf} from '../../src/workloads/administration/model.ts'
import {runWorkload} from './calls/run-workload.ts'

type Topic = TopicDescription & {records: string[]}

/** With `times out`, every fifth change has no response, and takes effect at once, after the next one, or never. */
function broker(behaviour?: string): () => AdministrationClient {
  const topics = new Map<string, Topic>()
  const deleted = new Map<string, string[]>()
  let [requests, late] = [0, undefined as (() => unknown) | undefined]
  const change =
    <R, T>(apply: (request: R, topic: Topic | undefined) => T) =>
    async (request: R & {topic: string}): Promise<T> => {
      const run = (): T => apply(request, topics.get(request.topic))
      if (behaviour === 'times out' && ++requests % 5 === 0) {
        if (requests % 3 === 0) run()
        if (requests % 3 === 1) late = run
        throw new Error('timeout')
      }
      const result = run()
      late?.()
      late = undefined
      return result
    }
  const missing = {rejected: 'no such topic'}
  const client: AdministrationClient = {
    create: change(({topic: name, settings, replicas}, topic) => {
      if (topic) return {rejected: 'exists'}
      const records = (behaviour === 'keeps old records' && deleted.get(name)) || []
      const outOfSync = behaviour === 'omits a replica of a recreated topic' && deleted.has(name) ? ['n3'] : []
      return void topics.set(name, {settings, replicas, records, outOfSync, consumers: {}})
    }),
    configure: change(({settings}, topic) => {
      if (topic && behaviour === 'drops consumers in an update') topic.consumers = {}
      if (topic && behaviour !== 'ignores an update') topic.settings = settings
      return topic ? undefined : missing
    }),
    delete: change(({topic: name}: {topic: string}, topic) => {
      deleted.set(name, topic?.records ?? [])
      if (behaviour !== 'ignores a deletion') topics.delete(name)
    }),
    putConsumer: change(({consumer, setting}, topic) => {
      if (topic) topic.consumers[consumer] = setting
      return topic ? undefined : missing
    }),
    deleteConsumer: change(({consumer}, topic) => void delete topic?.consumers[consumer]),
    append: change(({value}, topic) => (topic ? {offset: topic.records.push(value) - 1} : missing)),
    describe: async ({topic}) => topics.get(topic) ?? null,
    async read({topic, from}) {
      const values = topics.get(topic)?.records
      if (!values) return {missing: true}
      const records = values.map((value, offset) => ({offset, value})).slice(behaviour === 'loses a record' ? 1 : 0)
      return {records: records.filter(({offset}) => offset >= from), end: values.length}
    },
    close() {},
  }
  return () => client
}

const changes = (calls: Call[]): number => calls.filter(call => call.f !== 'describe').length

it.each(['is correct', 'times out'])('passes a broker that %s', async behaviour => {
  const until = (calls: Call[]): boolean => changes(calls) >= 120
  const {verdict, calls} = await runWorkload(administration, broker(behaviour), {until, failoverTimeoutMs: 50})
  expect(verdict.result).toBe('pass')
  expect(new Set(calls.map(call => call.f))).toEqual(new Set(administration.required))
})

it.each([
  ['keeps old records', 'resurrected'],
  ['ignores a deletion', 'resurrected'],
  ['omits a replica of a recreated topic', 'under-replicated'],
  ['drops consumers in an update', 'missing'],
  ['ignores an update', 'misconfigured'],
  ['loses a record', 'lost'],
])('fails a broker that %s', async (bug, kind) => {
  const until = (calls: Call[]): boolean => changes(calls) >= 16
  const {verdict, findings} = await runWorkload(administration, broker(bug), {until, failoverTimeoutMs: 100})
  expect(verdict.result).toBe('fail')
  expect(findings().anomalies.map(anomaly => anomaly.kind)).toContain(kind)
})

it.each([
  ['info', undefined],
  ['fail', 'missing'],
])('after a deletion that ended as %s, a later topic of that name is %s', (result, kind) => {
  const create = {f: 'create', result: 'ok', request: {replicas: 3, settings: {}}}
  const calls = [create, {f: 'delete', result, request: {}}, {f: 'delete', result: 'ok', request: {}}, create]
  expect(problemOf(expectedAfter(calls as Change[]), null)?.kind).toBe(kind)
})

it('reads the records of a topic whose consumers are gone, which a power loss may permit', async () => {
  const until = (calls: Call[]): boolean => changes(calls) >= 120
  const {findings} = await runWorkload(administration, broker('drops consumers in an update'), {
    until,
    failoverTimeoutMs: 50,
    finalReadMs: 2_000,
  })
  expect(findings().anomalies).not.toEqual([])
  expect(findings().unknown).toBeUndefined()
})
