import {expect, test} from 'vitest'
import {RemovalDetector} from '../../../../src/broker/server/members/removal-detector.ts'

const ELECTION_MS = 150

function outsider({isObserver = false, asleep = false} = {}): {
  at(ms: number, own: number, told: number): number
  received(): void
} {
  let now = 0
  let handed = 0
  const made = new RemovalDetector({
    isObserver,
    now: () => now,
    electionMs: () => ELECTION_MS,
    handOver: () => void handed++,
  })
  return {
    received: () => made.received(),
    at(ms, own, told) {
      now = ms
      made.observe(told, {asleep, leader: own})
      return handed
    },
  }
}

test('members: who hears that another leads the metadata group, and nothing of it there, hands over what it leads', () => {
  const {at} = outsider()
  expect(at(0, 0, 4)).toBe(0)
  expect(at(1_000, 0, 4)).toBe(1)
  // As long as it is so: what it was elected for meanwhile as well.
  expect(at(2_000, 0, 4)).toBe(2)
})

test('members: nothing is handed over during an election, nor by who has just come back, nor by a member', () => {
  const {at} = outsider()
  at(0, 0, 4)
  expect(at(500, 0, 4), 'not long enough').toBe(0)
  expect(at(1_500, 4, 4), 'heard').toBe(0)
  at(2_000, 0, 4)
  expect(at(3_500, 0, 5), 'another leader').toBe(0)
})

test.each([
  ['hands over when its leader sends it nothing any more', {asleep: false, receives: false}, 1],
  ['keeps what it leads while messages arrive', {asleep: false, receives: true}, 0],
  ['keeps what it leads while the metadata group sleeps', {asleep: true, receives: false}, 0],
])('members: an observer %s', (_, {asleep, receives}, handOvers) => {
  const {at, received} = outsider({isObserver: true, asleep})
  at(0, 4, 4)
  if (receives) received()
  expect(at(1_000, 4, 4)).toBe(handOvers)
})
