import {describe, expect, it} from 'vitest'
import type {Call} from '../../src/checks/evidence.ts'
import type {MembershipClient, ReplicaSet} from '../../src/workloads/membership/client.ts'
import {prematureCompletions} from '../../src/workloads/membership/completion.ts'
import {membership} from '../../src/workloads/membership/index.ts'
import {runWorkload, verdictOf} from './calls/run-workload.ts'

function broker(behaviour?: string): () => MembershipClient {
  const topics = new Map<string, {replicas: number[]; records: string[]; changes: number}>()
  const of = (name: string) => topics.get(name) ?? expect.unreachable()
  const client: MembershipClient = {
    create: async ({topic}) => void topics.set(topic, {replicas: [1, 2, 3], records: [], changes: 0}),
    append: async ({topic, value}) => ({offset: of(topic).records.push(value) - 1}),
    async assign({topic, nodes}) {
      if (behaviour === 'lets an empty replica lead') of(topic).records.fill('other')
      if (behaviour !== 'forgets a change') of(topic).replicas = nodes
      if (behaviour === 'times out' && of(topic).changes++ % 2 === 1) throw new Error('timeout')
    },
    async describe({topic}) {
      const {replicas} = of(topic)
      const inSync = behaviour === 'never completes a copy' ? replicas.slice(0, 1) : replicas
      return {replicas, inSync, isChanging: behaviour === 'never ends a change'}
    },
    async read({topic, from}) {
      const records = of(topic).records.map((value, offset) => ({offset, value}))
      return {records: records.slice(from), end: records.length}
    },
    close() {},
  }
  return () => client
}

const run = (behaviour: string) =>
  runWorkload(membership, broker(behaviour), {
    until: (calls: Call[]) => calls.filter(call => call.f === 'assign').length >= 5,
    failoverTimeoutMs: 100,
  })

it.each(['is correct', 'times out'])('passes a broker that %s', async behaviour => {
  expect((await run(behaviour)).verdict.result).toBe('pass')
})

it.each([
  ['lets an empty replica lead', 'lost'],
  ['forgets a change', 'misassigned'],
  ['never completes a copy', 'under-replicated'],
  ['never ends a change', 'unfinished'],
])('fails a broker that %s', async (bug, kind) => {
  const {verdict, findings} = await run(bug)
  expect(verdict.result).toBe('fail')
  expect(findings().anomalies.map(anomaly => anomaly.kind)).toContain(kind)
})

describe('the reads of each replica as the leader', () => {
  const options = {
    until: (calls: Call[]) => calls.filter(call => call.f === 'assign').length >= 2,
    failoverTimeoutMs: 100,
  }

  async function* withoutSecond(_: unknown, onUnread?: (node: number) => void) {
    yield 1
    onUnread?.(2)
  }

  it('make the result unknown if an intact replica was left out, but not if a damaged one was', async () => {
    const {verdict, calls} = await runWorkload(membership, broker(), {...options, eachLeader: withoutSecond})
    expect(verdict.result).toBe('unknown')
    const afterWipeOf = (node: number) =>
      verdictOf(membership, {calls, faults: [{what: 'wipe', nodes: [node], atMs: 0, landed: true}]}).result
    expect([afterWipeOf(2), afterWipeOf(3)]).toEqual(['pass', 'unknown'])
  })

  it('need not cover each replica while a fault is in force', async () => {
    const {verdict} = await runWorkload(membership, broker(), {...options, eachLeader: withoutSecond, isHealed: false})
    expect(verdict.result).toBe('pass')
  })

  it('fail for what they show, although another replica was left out', async () => {
    const faulty = broker('lets an empty replica lead')
    const {verdict} = await runWorkload(membership, faulty, {...options, eachLeader: withoutSecond})
    expect(verdict.result).toBe('fail')
  })

  it('fail for a loss that a repeated read no longer shows', async () => {
    const client = broker()()
    const corrupted = new Set<string>()
    const read: MembershipClient['read'] = async (request, more) => {
      const {records, end} = (await client.read(request, more)) as {records: Array<{offset: number}>; end: number}
      return {records: corrupted.has(request.topic) ? records.slice(1) : records, end} as never
    }
    async function* eachLeader({topic}: {topic: string}) {
      corrupted.add(topic)
      yield 1
      corrupted.delete(topic)
      yield 1
    }
    const {verdict} = await runWorkload(membership, () => ({...client, read}), {...options, eachLeader})
    expect(verdict).toMatchObject({result: 'fail', nodes: [1]})
  })
})

it('reports a missing topic as an anomaly, and not also as unread', () => {
  const calls = [{f: 'create'}, {f: 'describe', value: null, final: true}].map((call, number) => {
    return {...call, number, request: {topic: 't', replicas: 3}, result: 'ok'}
  })
  const findings = membership.check(calls as never, {} as never, {} as never)
  expect(findings).toMatchObject({anomalies: [{kind: 'missing'}], unknown: undefined})
})

/** Replicas, in-sync replicas and available nodes, such as `123 13 13`. */
function stateOf(text: string): ReplicaSet {
  const [replicas, inSync, available] = text.split(' ').map(nodes => [...nodes].map(Number))
  return {replicas, inSync, available, isChanging: false}
}

it.each([
  ['keeps a node that is down, and drops a complete copy', ['123 13 13', '12 1 13', '12 1 13'], 1],
  ['adds a node that is down', ['1 1 13', '123 13 13', '123 13 13'], 1],
  ['keeps a node that is down, and as many complete copies', ['12 1 13', '23 3 13', '23 3 13'], 0],
  ['keeps a node that goes down just then', ['123 123 123', '12 1 13', '12 1 13'], 0],
  ['drops a node that goes down just then', ['123 13 13', '12 1 13', '12 1 1'], 0],
  ['adds a node that has just returned', ['1 1 13', '12 1 13', '12 12 123'], 0],
])('a completed change that %s', (_, texts, anomalies) => {
  const [before, ...after] = texts.map(text => ({f: 'describe', value: stateOf(text)}))
  const assign = {f: 'assign', request: {nodes: after[0].value.replicas}}
  const calls = [before, assign, ...after].map((call, n) => ({...call, result: 'ok', invokedAtMs: n, endedAtMs: n}))
  expect(prematureCompletions(calls as never, {endOfLimit: (fromMs, ms) => fromMs + ms})).toHaveLength(anomalies)
})
