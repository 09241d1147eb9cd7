import {expect, it} from 'vitest'
import type {Call, GeneratedCalls, Json} from '../../src/base/contracts/generated-calls.ts'
import type {EngineCalls} from '../../src/workloads/generated/catalogue.ts'
import {generatedCallsOn} from '../../src/workloads/generated/index.ts'
import {runWorkload} from './calls/run-workload.ts'

type Engine = GeneratedCalls<number, number>

const accepted = (name: string, more: Partial<Call<number>> = {}): Call<number> => ({name, async make() {}, ...more})

/** `stateOf` gets the node, and how often that node's state of the scope has been read. */
function run(stateOf: (node: number, reads: number) => Json, engine: Partial<Engine> = {}, options = {}) {
  const reads = new Map<string, number>()
  const calls: Engine = {
    connect: async node => node,
    calls: [accepted('put')],
    async state(node, {name}) {
      const key = `${node} ${name}`
      reads.set(key, (reads.get(key) ?? 0) + 1)
      return stateOf(node, reads.get(key) ?? 0)
    },
    ...engine,
  }
  const running = () => new Map([1, 2, 3].map(node => [node, node]))
  const workload = generatedCallsOn({load: async () => calls as EngineCalls, running})
  return runWorkload(workload, workload.client, {until: made => made.length >= 12, finalReadMs: 1_000, ...options})
}

const differsOnN3 = (node: number) => ({keys: {a: node === 3 ? 'old' : 'new'}})

it('fails if a replica stays different, and names the field and both values', async () => {
  const {verdict} = await run(differsOnN3)
  expect(verdict).toMatchObject({result: 'fail', nodes: [1, 3]})
  expect(verdict.seen).toMatch(/keys\/a .*"new".* n1\b.*"old".* n3/)
})

it('passes if a replica catches up, or differs only in an ignored field', async () => {
  expect((await run((node, reads) => differsOnN3(reads < 3 ? node : 1))).verdict.result).toBe('pass')
  const ignored = [{path: /^keys/, reason: 'a test', across: ['replica' as const]}]
  expect((await run(differsOnN3, {ignored})).verdict.result).toBe('pass')
})

it('is unknown if a state cannot be read, or keeps changing, or if the cluster is not healed', async () => {
  const unreadable = await run(node => {
    if (node === 2) throw new Error('no leader')
    return {}
  })
  expect(unreadable.verdict).toMatchObject({result: 'unknown', because: expect.stringMatching(/n2\W+no leader/)})
  expect((await run((node, reads) => ({time: node + reads}))).verdict.result).toBe('unknown')
  expect((await run(differsOnN3, {}, {isHealed: false})).verdict.result).toBe('unknown')
})

it('is unknown if every call is refused', async () => {
  const {verdict} = await run(() => ({}), {calls: [{name: 'put', make: async () => ({refused: 'no'})}]})
  expect(verdict.result).toBe('unknown')
})

it('makes the calls of the mix and what they need, without known triggers, and goes on after errors', async () => {
  let puts = 0
  const calls = [
    accepted('create', {isFirst: true, weight: 0}),
    accepted('grant'),
    accepted('unlisted'),
    accepted('reconfigure', {serverWide: true}),
    accepted('defragment', {serverWide: true, disturbsOthers: false}),
    accepted('seal'),
    accepted('put', {
      needs: 'grant',
      arguments: {properties: {keep: {enum: [1], probability: 1}, ttl: {enum: [2], probability: 1}}},
      async make() {
        if (++puts <= 2) throw new Error('timeout')
      },
    }),
  ]
  const knownTriggers = [
    {calls: /^seal$/, reason: 'a test'},
    {calls: /^put$/, option: 'keep', reason: 'a test'},
  ]
  const mix = Object.fromEntries(['put', 'reconfigure', 'defragment', 'seal'].map(f => [`generated-calls.${f}`, 1]))
  const result = await run(() => ({}), {calls, knownTriggers}, {mix, until: (made: unknown[]) => made.length >= 40})
  const made = result.calls.filter(({final, process}) => !final && process !== 'setup')
  expect(new Set(made.map(({f}) => f))).toEqual(new Set(['create', 'grant', 'put', 'defragment']))
  expect(new Set(made.map(({node}) => node))).toEqual(new Set([1, 2, 3]))
  const put = made.findLast(({f, result}) => f === 'put' && result === 'ok')
  expect(put?.request).toEqual({scope: put?.process, args: {ttl: 2}})
  expect(result.verdict.result).toBe('pass')
})
