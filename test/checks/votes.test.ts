import {describe, expect, it} from 'vitest'
import {runCheck} from '../../src/checks/check.ts'
import {voteKept} from '../../src/checks/definitions/votes.ts'
import type {PushedChange} from '../../src/checks/evidence.ts'
import {contractOf} from '../../src/engines/index.ts'
import {about, change, evidence, fault, METADATA} from './evidence.ts'

const engineWith = (rules = {}) => ({metadataGroup: METADATA, rules: {...contractOf({engine: 'etcd'}).rules, ...rules}})
const POLLED = {...about, engine: engineWith(), lacks: {}}

/** Reports of n1 in term 4, a second apart. */
function reports(...all: object[]) {
  return all.map((parts, at) =>
    change(1, {incarnation: 'first', leader: 0, vote: 2, actedTerm: 0, atMs: 1_000 * at, ...parts}),
  )
}
const resultOf = (changes: PushedChange[], more = {}, of = POLLED) =>
  runCheck(voteKept, evidence({changes, ...more}), of, '').result

const acted = [{}, {actedTerm: 4}]
const restarted = (parts: object) => ({incarnation: 'second', ...parts})

it.each([
  ['keeps it across a restart', [...acted, restarted({})], 'pass'],
  ['has none in the next term', [...acted, restarted({term: 5, vote: 0})], 'pass'],
  ['forgets it at a restart', [...acted, restarted({vote: 0})], 'fail'],
  ['has another after a restart', [...acted, restarted({vote: 3})], 'fail'],
  [
    'reports it only later, and has forgotten it',
    [...acted, restarted({vote: undefined}), restarted({vote: 0})],
    'fail',
  ],
  ['forgets that it has led', [{role: 'leader', vote: 1, actedTerm: 4}, restarted({vote: 0})], 'fail'],
  ['is killed before it has acted on it', [{}, restarted({vote: 3})], 'pass'],
  ['changes it while it runs', [{}, {vote: 3}], 'fail'],
  ['clears it while it runs', [{}, {vote: 0, leader: 2}], 'fail'],
  ['campaigns, and still shows that of the last term', [{role: 'candidate'}, {role: 'candidate', vote: 1}], 'pass'],
  ['is reported late by its former process', [{vote: 0}, restarted({}), {vote: 0}], 'pass'],
])('a node that has voted, and %s: %s', (_, all, result) => {
  expect(resultOf(reports(...all))).toBe(result)
})

it('counts a vote that its leader has counted as acted on', () => {
  const [voted, forgot] = reports({}, restarted({vote: 0}))
  const leader = change(2, {role: 'leader', vote: 2, votes: [1, 2], atMs: 500})
  expect(resultOf([voted, leader, forgot])).toBe('fail')
})

it('keeps the groups of a node apart', () => {
  expect(resultOf(reports({}, {group: 'orders/0', vote: 3}))).toBe('pass')
})

it('names the lack of votes as a limit of the run', () => {
  const verdict = runCheck(voteKept, evidence({changes: reports({vote: undefined})}), POLLED, '')
  expect(verdict).toMatchObject({result: 'not applicable', limit: {id: 'votes'}})
})

describe('a forgotten vote', () => {
  const changes = reports(...acted, restarted({vote: 0}))

  it.each([
    ['wipe', [1], 'pass'],
    ['wipe', [2], 'fail'],
    ['power loss', [1], 'fail'],
  ])('after a %s of %j: %s', (what, nodes, result) => {
    expect(resultOf(changes, {faults: [fault({what, nodes, atMs: 1_500})]})).toBe(result)
  })

  it.each([
    [{leader: 2}, 'pass'],
    [{leader: 0}, 'fail'],
    [{leader: 2, vote: 3}, 'fail'],
  ])('on Kafka, of a node that then reports %j: %s', (then, result) => {
    const kafka = {...POLLED, engine: engineWith({winnerForgetsItsVote: true})}
    expect(resultOf(reports(...acted, restarted({vote: 0, ...then})), {}, kafka)).toBe(result)
  })
})

it.each([
  [{role: 'pre-candidate', vote: 1}, 'pass'],
  [{role: 'leader', vote: 1}, 'fail'],
  [{vote: 3}, 'fail'],
])('where a pre-vote stores a vote, a change to %j: %s', (then, result) => {
  const ra = {...POLLED, engine: engineWith({preVoteStoresOwnVote: true})}
  expect(resultOf(reports({}, then), {}, ra)).toBe(result)
})
