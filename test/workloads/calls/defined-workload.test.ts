import {describe, expect, it} from 'vitest'
import * as z from 'zod'
import type {Call} from '../../../src/checks/evidence.ts'
import {outcomeOf} from '../../../src/checks/verdict.ts'
import {callsAt} from '../../../src/workloads/calls/call-history.ts'
import {defineWorkload, type Method, type WorkloadClient} from '../../../src/workloads/calls/definition.ts'
import {runWorkload, verdictOf} from './run-workload.ts'

interface Counter extends WorkloadClient {
  add: Method<object>
  get: Method<object, number>
}

const counter = defineWorkload<Counter>({
  name: 'counter',
  title: 'no increment is lost',
  deadlinesMs: {add: 30},
  results: {get: z.number()},
  async run({process, signal}) {
    while (!signal.aborted) await process('adder').call('add', {})
  },
  finalRead: ({process}) => process('reader').retry('get', {}),
  check(calls) {
    const added = calls.filter(call => call.f === 'add' && call.result === 'ok').length
    const last = calls[calls.length - 1]
    const anomalies =
      Number(last.value) < added ? [{kind: 'lost', text: `${last.value} of ${added}`, calls: [last]}] : []
    return {anomalies, seen: `${added} increments`}
  },
})

function store(change = {}) {
  let value = 0
  return () => ({add: async () => void value++, get: async () => value, close() {}, ...change})
}

const few = {until: (calls: Call[]) => calls.length >= 3}

describe('the outcome of a call', () => {
  it.each([
    ['a result', 'ok', store()],
    ['a rejection', 'fail', store({add: async () => ({rejected: 'full'})})],
    ['a missing method', 'fail', store({add: undefined})],
    ['a client that cannot connect', 'fail', () => Promise.reject(new Error('refused'))],
    ['an exception', 'info', store({add: () => Promise.reject(new Error('reset'))})],
    ['no response', 'info', store({add: () => new Promise(() => undefined)})],
  ])('%s is %s', async (_, result, connect) => {
    const {calls} = await runWorkload(counter, connect, {...few, failoverTimeoutMs: 50})
    expect(calls[0]).toMatchObject({f: 'add', result})
  })
})

it('a paced generator keeps its client after a rejection, and shares it with no other generator', async () => {
  let opened = 0
  const connect = () => {
    opened++
    return store({add: async () => ({rejected: 'not the leader'})})()
  }
  const {workload} = await runWorkload(counter, connect, few)
  const before = opened
  const add = () =>
    workload.runPaced(async ({process}) => {
      await process('adder').call('add', {})
      await process('adder').call('add', {})
    }, new AbortController().signal)
  await Promise.all([add(), add()])
  expect(opened - before).toBe(2)
})

describe('the verdict', () => {
  it('passes a correct broker, and fails one that loses', async () => {
    expect((await runWorkload(counter, store(), few)).verdict).toMatchObject({
      check: 'workload-counter',
      result: 'pass',
    })
    expect((await runWorkload(counter, store({get: async () => 1}), few)).verdict.result).toBe('fail')
  })

  it.each([
    ['an invalid result', counter, store({get: async () => '1'})],
    ['a generator that throws', {...counter, run: () => Promise.reject(new Error('typo'))}, store()],
    ['a final read that does not end', {...counter, finalRead: () => new Promise(() => undefined)}, store()],
    ['a final read without calls', {...counter, finalRead: async () => undefined}, store()],
  ])('is unknown after %s', async (_, definition, connect) => {
    const {verdict} = await runWorkload(definition, connect, {...few, failoverTimeoutMs: 20})
    expect(verdict.result).toBe('unknown')
  })

  it('fails a final read that a healed cluster refuses, if it serves another', async () => {
    const {calls, verdict} = await runWorkload(counter, store({get: async () => ({rejected: 'no leader'})}), few)
    expect(verdict.result).not.toBe('fail')
    expect(verdictOf(counter, {calls, history: [{final: true, result: 'ok'}]}).result).toBe('fail')
  })

  it.each([
    [{kind: 'lost'}, [1, 2, 3], 'lost'],
    [{kind: 'lost'}, [1], 'fail'],
    [{kind: 'lost', isNeverPermitted: true}, [1, 2, 3], 'fail'],
    [{kind: 'stale'}, [1, 2, 3], 'unknown'],
    [{kind: 'stale'}, [1], 'fail'],
    [{kind: 'stale', lost: [{write: {endedAtMs: 10}, missedBy: {endedAtMs: 30}}]}, [1, 2, 3], 'lost'],
    [{kind: 'lost', lost: [{write: {endedAtMs: 25}, missedBy: {endedAtMs: 30}}]}, [1, 2, 3], 'fail'],
  ])('of the anomaly %j after a wipe of %j is %s', (anomaly, nodes, outcome) => {
    const calls = [10, 30].map(ms => ({
      workload: counter.name,
      number: ms,
      endedAtMs: ms,
      result: 'ok',
      final: ms > 20,
    }))
    const check = () => ({anomalies: [{text: '', calls: [], ...anomaly}], seen: ''})
    const faults = [{what: 'wipe', nodes, atMs: 20, landed: true}]
    expect(outcomeOf(verdictOf({...counter, check}, {calls, faults}))).toBe(outcome)
  })
})

it('at a crash, a call in flight has an unknown outcome, and later ones have not happened', () => {
  const call = (invokedAtMs: number, endedAtMs: number) => ({invokedAtMs, endedAtMs, result: 'ok', value: 1}) as Call
  expect(callsAt([call(1, 2), call(4, 6), call(7, 8)], 5).map(c => [c.result, c.value])).toEqual([
    ['ok', 1],
    ['info', undefined],
  ])
})
