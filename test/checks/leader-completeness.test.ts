// Leader completeness on an engine whose state is polled.
import {expect, it} from 'vitest'
import {runCheck} from '../../src/checks/check.ts'
import {leaderHasCommitted} from '../../src/checks/definitions/leader-completeness.ts'
import type {PushedChange} from '../../src/checks/evidence.ts'
import {contractOf} from '../../src/engines/index.ts'
import {promiseOf} from '../../src/run/promise.ts'
import {about, change, evidence, fault, METADATA} from './evidence.ts'

const POLLED = {
  ...about,
  engine: {...contractOf({engine: 'etcd'}), metadataGroup: METADATA},
  lacks: {},
}
const leader = {role: 'leader', serving: true} as const
const first = change(1, {...leader, term: 3, commit: 31, lastIndex: 31, atMs: 1_000})
const next = (parts: object) => change(2, {...leader, term: 4, commit: 20, atMs: 3_000, ...parts})
const judged = (changes: PushedChange[], more = {}) =>
  runCheck(leaderHasCommitted, evidence({changes, ...more}), POLLED, '')

it.each([
  ['has every committed entry', [next({lastIndex: 31})], 'pass'],
  ['lacks the last one', [next({lastIndex: 30})], 'fail'],
  ['lacks it, and then appends others', [next({lastIndex: 30}), next({lastIndex: 40})], 'fail'],
  ['reported a lower bound as a candidate', [next({role: 'candidate', lastIndex: 20}), next({lastIndex: 32})], 'pass'],
  ['reported an old index before it served', [next({serving: false, lastIndex: 9}), next({lastIndex: 32})], 'pass'],
  ['has compacted its whole log', [next({commit: 31, lastIndex: 0})], 'pass'],
])('a new leader that %s: %s', (_, changes, result) => {
  expect(judged([first, ...changes]).result).toBe(result)
})

it.each([
  [[2], 'fail'],
  [[1, 2], 'pass'],
])('a leader that lacks entries after a wipe of %j: %s', (nodes, result) => {
  const faults = nodes.map(node => fault({what: 'wipe', nodes: [node], atMs: 2_000, landedAtMs: 2_000}))
  expect(judged([first, next({lastIndex: 0, commit: 0})], {faults}).result).toBe(result)
})

it.each([
  ['3.5.17', [1], 30, 'pass'],
  ['3.5.17', [1], 31, 'fail'],
  ['3.5.17', [1, 2, 3], 30, 'fail'],
  ['3.6.0', [1], 30, 'fail'],
  [undefined, [1], 30, 'fail'],
])('etcd %s on the nodes %j lacks entry 31, and had applied %i: %s', (release, nodes, applied, result) => {
  const {rules} = POLLED.engine
  const promise = promiseOf({name: undefined, lacked: undefined, rules, release, inSyncMin: 1, topicOrders: []})
  const changes = [{...first, applied}, next({node: 1, lastIndex: 30})]
  expect(runCheck(leaderHasCommitted, evidence({changes}), {...POLLED, nodes, promise}, '').result).toBe(result)
})

it('names the lack of a last index as a limit of the run', () => {
  const changes = [first, next({lastIndex: 20})].map(one => ({...one, unreported: ['lastIndex' as const]}))
  expect(judged(changes)).toMatchObject({result: 'not applicable', limit: {id: 'last-index'}})
})
