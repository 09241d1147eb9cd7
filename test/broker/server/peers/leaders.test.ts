import {expect, it} from 'vitest'
import {Leaders} from '../../../../src/broker/server/peers/leaders.ts'

it('a node is alive to clients at least as long as its followers wait for it, which is longer on a busy machine', () => {
  let now = 0
  let electionMs = 150
  const leaders = new Leaders(
    () => now,
    () => electionMs,
  )
  expect(leaders.alive(2)).toBe(false)
  leaders.observe(2, [['orders/0', 7]])
  now = 1_499
  expect(leaders.alive(2)).toBe(true)
  now = 1_500
  expect(leaders.alive(2)).toBe(false)
  electionMs = 900
  expect(leaders.alive(2)).toBe(true)
  now = 1_800
  expect(leaders.alive(2)).toBe(false)
  expect(leaders.of('orders/0')).toEqual({node: 2, term: 7})
})

it('a dead node leads nothing any more, and the others lead what they led', () => {
  const leaders = new Leaders(
    () => 0,
    () => 150,
  )
  leaders.observe(2, [['orders/0', 7]])
  leaders.observe(3, [['orders/1', 4]])
  leaders.dead(2)
  expect([leaders.of('orders/0'), leaders.of('orders/1')]).toEqual([undefined, {node: 3, term: 4}])
  expect([leaders.alive(2), leaders.alive(3)]).toEqual([false, true])
})
