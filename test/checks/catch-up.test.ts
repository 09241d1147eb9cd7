import {expect, it} from 'vitest'
import {notCaughtUp} from '../../src/checks/catch-up.ts'
import {group, reading} from './evidence.ts'

const at = (node: number, index: number, atMs: number) =>
  reading(node, {groups: [group({synced: index, commit: index, applied: index})]}, atMs)

it.for<[number[], object]>([
  [[368, 368], {index: 368, commit: 900, stuckSince: 'the heal'}],
  [[368, 400], {index: 400, commit: 900, stuckSince: undefined}],
  [[], {}],
])('a node that has reported the indexes %j since the heal', ([indexes, facts]) => {
  const readings = [at(3, 100, 500), ...indexes.map((index, nth) => at(3, index, 2_000 + nth)), at(1, 900, 3_000)]
  const found = notCaughtUp(3, readings, {atMs: 1_000, event: 'the heal'})
  expect(found).toMatchObject({kind: 'not-caught-up', harm: 'timeout', nodes: [3], atMs: 1_000})
  expect(found.facts).toEqual(facts)
})
