import {expect, it} from 'vitest'
import {emptyEvidence} from '../../src/checks/evidence.ts'
import {afterwardsOf} from '../../src/lab/afterwards.ts'
import {exit, group, reading} from '../checks/evidence.ts'

const FAILED_MS = 1_000
const at = (node: number, index: number, atMs: number) =>
  reading(node, {groups: [group({synced: index, commit: index, applied: index})]}, atMs)
const call = (result: string, atMs: number, error?: string) => ({
  node: 2,
  result,
  error,
  invokedAtMs: atMs,
  endedAtMs: atMs,
})
const before = at(1, 50, 900)

it('says what has become of a node, and nothing without evidence', () => {
  const cases = {
    'caught up': {readings: [before, at(2, 10, 1_500), at(2, 50, 4_000)]},
    'still behind': {readings: [before, at(2, 10, 4_000)]},
    'caught up, but refusing': {readings: [before, at(2, 50, 1_500)], calls: [call('fail', 4_000, 'sealed')]},
    'serving without a state': {calls: [call('fail', 1_200, 'sealed'), call('ok', 4_000)]},
    'serving while behind': {readings: [before, at(2, 10, 950)], calls: [call('ok', 4_000)]},
    'crashed again': {exits: [exit(2, {asked: false, atMs: 4_000})]},
    'seen too briefly': {readings: [before, at(2, 10, 1_500)]},
    'seen only before': {readings: [at(2, 50, 900)], calls: [call('ok', 900)]},
  }
  const told = Object.entries(cases).map(([name, parts]) => [
    name,
    afterwardsOf(2, FAILED_MS, {...emptyEvidence(), ...parts} as never),
  ])
  expect(Object.fromEntries(told)).toMatchInlineSnapshot(`
    {
      "caught up": "after 3.0 s, n2 has all that was committed at the failure",
      "caught up, but refusing": "after 3.0 s, n2 still fails every request: sealed",
      "crashed again": "after 3.0 s, n2 exits again",
      "seen only before": undefined,
      "seen too briefly": undefined,
      "serving while behind": "after 3.0 s, n2 serves requests, but was not seen catching up",
      "serving without a state": "after 3.0 s, n2 serves requests",
      "still behind": "after 3.0 s, n2 has still not caught up",
    }
  `)
})
