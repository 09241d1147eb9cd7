import {expect, it} from 'vitest'
import {checkKeys} from '../../src/workloads/kv/model.ts'

type Step = [f: 'put' | 'get' | 'delete', node: number, value: string | null, fromMs: number, toMs: number]

function anomalyIn(...steps: Step[]) {
  const calls = steps.map(([f, node, value, invokedAtMs, endedAtMs], at) => ({
    number: at + 1,
    f,
    node,
    request: {key: 'b.p.k', ...(f === 'put' && {value})},
    value: f === 'get' ? value : undefined,
    result: endedAtMs === Infinity ? 'info' : 'ok',
    invokedAtMs,
    endedAtMs,
  }))
  return checkKeys(calls as never, undefined, {lossPeriods: () => []} as never).anomalies[0]
}

it.each<[string, Step[], RegExp]>([
  ['a write', [['put', 3, 'new', 0, 10]], /n2 .* n3 .*"new" 20 ms/],
  [
    'a read of an unacknowledged write',
    [
      ['put', 3, 'new', 0, Infinity],
      ['get', 1, 'new', 5, 10],
    ],
    /n2 .* n1 .*"new" 20 ms/,
  ],
])('a read that finds nothing is shown with %s that it has missed', (_, steps, values) => {
  const {text} = anomalyIn(...steps, ['get', 2, null, 30, 31])
  expect(text).toMatch(values)
  expect(text).toMatchSnapshot()
})

it('a read of an old value is shown with both values', () => {
  const {text} = anomalyIn(['put', 1, 'old', 0, 1], ['put', 3, 'new', 2, 10], ['get', 2, 'old', 30, 31])
  expect(text).toMatch(/n2 .*"old".* n3 .*"new"/)
})

it('the age of a lost write is counted to the read itself, although a replica may lag until then', () => {
  const address = {key: 'b.p.k', prefix: 'b.p.'}
  const calls = [
    {number: 1, f: 'put', request: {...address, value: 'new'}, invokedAtMs: 0, endedAtMs: 10},
    {number: 2, f: 'create', request: {}, final: true, invokedAtMs: 20, endedAtMs: 21},
    {number: 3, f: 'readReplica', request: address, value: {}, final: true, invokedAtMs: 510, endedAtMs: 511},
  ].map(call => ({...call, node: 1, result: 'ok'}))
  const faults = {lossPeriods: () => [], mayStayBehind: () => false}
  const {anomalies} = checkKeys(calls as never, undefined, faults as never)
  expect(anomalies).toMatchObject([{kind: 'lost', text: expect.stringMatching(/"new" 500 ms/)}])
})

it('no write is named if either of two concurrent ones may be the later', () => {
  const writes: Step[] = [
    ['put', 1, 'one', 0, 10],
    ['put', 3, 'two', 0, 10],
  ]
  const {kind, text} = anomalyIn(
    ...writes,
    ['get', 1, 'one', 20, 21],
    ['get', 1, 'two', 22, 40],
    ['get', 2, 'one', 23, 24],
  )
  expect(kind).toBe('nonlinearizable')
  expect(text).toMatchInlineSnapshot(
    `"get on n1 found that b.p.k is "two", although n1 had reported it as "one" 1 ms earlier"`,
  )
})

it.each([
  {f: 'put', result: 'fail'},
  {f: 'compareAndSet', result: 'ok', value: false},
])('a value that only a refused $f has sent is shown with that call', refused => {
  const calls = [
    {number: 1, request: {key: 'b.p.k', expected: 'old', value: 'new'}, invokedAtMs: 0, endedAtMs: 10, ...refused},
    {number: 2, f: 'get', request: {key: 'b.p.k'}, result: 'ok', value: 'new', invokedAtMs: 20, endedAtMs: 21},
  ]
  const {anomalies} = checkKeys(calls as never, undefined, {lossPeriods: () => []} as never)
  expect(anomalies).toMatchObject([{kind: 'unexpected', calls: [{number: 1}, {number: 2}]}])
})
