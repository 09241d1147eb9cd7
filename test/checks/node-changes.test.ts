import {describe, expect, it} from 'vitest'
import {runCheck} from '../../src/checks/check.ts'
import {findCheck} from '../../src/checks/definitions/index.ts'
import {outcomeOf} from '../../src/checks/verdict.ts'
import {about, change, evidence, fault, METADATA} from './evidence.ts'
import {Incident} from './incident.ts'

describe.each(['term-monotonic', 'commit-monotonic'])('%s', name => {
  const EXTERNAL = {...about, engine: {...about.engine, offers: []}}
  it.each([
    ['permits a replica that returns during a removal', 't/0', 1_500, EXTERNAL, 'pass'],
    ['fails after the removal', 't/0', 950, EXTERNAL, 'fail'],
    ['fails for the metadata', METADATA, 1_500, EXTERNAL, 'fail'],
    ['fails on the embedded broker', 't/0', 1_500, about, 'fail'],
  ])('%s', (_, group, doneAtMs, of, result) => {
    const changes = [change(2, {group, atMs: 1_000}), change(2, {group, atMs: 2_000, term: 0, commit: 0})]
    const faults = [fault({what: 'remove', nodes: [4], doneAtMs, ended: undefined})]
    expect(runCheck(findCheck(name)!, evidence({changes, faults}), of, '').result).toBe(result)
  })
})

it.each([
  [2, 'pass'],
  [3, 'fail'],
])('n2 restarts at term 0 while n%i is replaced: %s', (replaced, result) => {
  const changes = [change(2, {atMs: 1_000, incarnation: 'old2'}), change(2, {atMs: 2_000, term: 0})]
  const faults = [fault({what: 'replace', nodes: [replaced], doneAtMs: 3_000})]
  expect(runCheck(findCheck('term-monotonic')!, evidence({changes, faults}), about, '').result).toBe(result)
})

it.each([
  ['its topic was deleted', {}, 'pass'],
  ['an earlier topic of that name was deleted', {invokedAtMs: 900}, 'fail'],
  ['its topic is deleted later', {endedAtMs: 2_100}, 'fail'],
  ['the deletion was rejected', {result: 'fail'}, 'fail'],
  ['another topic was deleted', {request: {topic: 'u'}}, 'fail'],
] as const)('a replica restarts at term 0, and %s', (_, difference, result) => {
  const group = 't/0'
  const changes = [change(2, {group, atMs: 1_000, incarnation: 'old2'}), change(2, {group, atMs: 2_000, term: 0})]
  const deletion = {number: 1, workload: 'administration', process: 't', f: 'delete', request: {topic: 't'}}
  const calls = [{...deletion, invokedAtMs: 1_100, endedAtMs: 1_200, result: 'ok' as const, ...difference}]
  expect(runCheck(findCheck('term-monotonic')!, evidence({changes, calls}), about, '').result).toBe(result)
})

it.each([
  ['deleted', 'pass'],
  ['recreated', 'fail'],
])('a topic was deleted and recreated, and the %s one restarts at term 0', (topicId, result) => {
  const old = {group: 't/0', incarnation: 'old2'}
  const changes = [
    change(2, {...old, topicId: 'deleted', atMs: 1_000}),
    change(2, {...old, topicId: 'recreated', atMs: 1_500}),
    change(2, {group: 't/0', topicId, atMs: 2_000, term: 0}),
  ]
  const deletion = {number: 1, workload: 'administration', process: 't', f: 'delete', request: {topic: 't'}}
  const calls = [{...deletion, invokedAtMs: 1_100, endedAtMs: 1_200, result: 'ok' as const}]
  expect(runCheck(findCheck('term-monotonic')!, evidence({changes, calls}), about, '').result).toBe(result)
})

it.each([
  [[1, 2, 4], 'lost'],
  [[1, 2, 3], 'fail'],
])('after a replica has moved from n3 to n4, a power loss of %j is judged by the new replicas: %s', (nodes, outcome) => {
  const moved = new Incident()
    .fault(1, 'add', [4], {doneAtMs: 3_000})
    .reports(2, 1, {replicas: [1, 2, 4], isr: [1, 2, 4]})
  expect(outcomeOf(moved.send(10, 'a', 0).fault(20, 'power loss', nodes).final(30, []).check('no-lost-write'))).toBe(
    outcome,
  )
})
