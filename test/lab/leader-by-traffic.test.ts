import {expect, it} from 'vitest'
import {leaderBetween, watchForLeader} from '../../src/lab/leader-by-traffic.ts'

/** `{'1 2': 100}`: so many bytes on the connections from n1 to n2. */
const links = (bytes: Record<string, number>) =>
  Object.entries(bytes).map(([pair, bytes]) => ({from: Number(pair[0]), to: Number(pair[2]), bytes}))

it.each([
  ['the leader connects', {'2 1': 90, '2 3': 90}, 2],
  ['the followers connect', {'1 2': 90, '3 2': 90}, 2],
  ['a follower forwards the writes', {'2 1': 900, '1 2': 5_000, '2 3': 900}, 2],
  ['the followers exchange a little', {'2 1': 900, '2 3': 900, '1 3': 100}, 2],
  ['all nodes exchange as much', {'2 1': 900, '2 3': 900, '1 3': 600}, undefined],
  ['one follower gets nothing', {'2 1': 900}, undefined],
  ['nothing is sent', {}, undefined],
])('finds the leader only in a star: %s', (_, bytes, leader) => {
  expect(leaderBetween([], links(bytes), [1, 2, 3])).toBe(leader)
})

it('ignores earlier traffic, and needs three nodes', () => {
  const before = links({'1 2': 9_000, '1 3': 9_000})
  const after = links({'1 2': 9_000, '1 3': 9_000, '3 1': 50, '3 2': 50})
  expect([leaderBetween(before, after, [1, 2, 3]), leaderBetween(before, after, [1, 3])]).toEqual([3, undefined])
})

it('does not take a candidate for the leader', async () => {
  let polls = 0
  // n1 asks for votes once, and then n3 sends heartbeats.
  const traffic = async () => {
    const heartbeats = 100 * Math.max(0, polls - 1)
    const votes = polls++ > 0 ? 100 : 0
    return links({'1 2': votes, '1 3': votes, '3 1': heartbeats, '3 2': heartbeats})
  }
  const options = {nodes: [1, 2, 3], accepts: () => true, withinMs: 60_000, signal: new AbortController().signal}
  expect(await watchForLeader(traffic, options)).toBe(3)
})
